# The clerk numbers its attempts instead of its operations, so a retry looks like a new write.
file: clerk.ts
find: |
  node.send(replica, request);
replace: |
  node.send(replica, { ...request, sequence: ++sequence });
