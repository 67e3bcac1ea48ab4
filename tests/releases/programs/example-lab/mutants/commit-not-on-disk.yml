# The coordinator keeps a commit only in memory. After a crash, it presumes that the transaction has aborted.
file: coordinator.ts
remove: |
  await node.disk.put(String(id), outcome);
