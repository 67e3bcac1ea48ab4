# A replica restores the shards of a snapshot, but not its configuration.
file: replica.ts
find: |
  (state = snapshot)
replace: |
  (state = { ...state, shards: snapshot.shards })
