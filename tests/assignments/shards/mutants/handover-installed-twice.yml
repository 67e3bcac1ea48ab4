# A repeated handover overwrites the writes that the new owner has applied since the first one.
file: state-machine.ts
remove: |
  && phase(state, shard) === 'arriving'
