# A shard moves without its sessions, so the new owner applies a retried append again.
file: state-machine.ts
find: |
  = { values, sessions };
replace: |
  = { values, sessions: {} };
