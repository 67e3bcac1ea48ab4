# A group serves a shard until it deletes it, so the writes after the handover are lost.
file: state-machine.ts
find: |
  phase(state, shardOf(key)) !== 'serving'
replace: |
  !(shardOf(key) in state.shards)
