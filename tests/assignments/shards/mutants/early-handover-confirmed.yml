# A group ignores a handover of a future configuration, but confirms it. The only copy of the shard is deleted.
file: state-machine.ts
remove: |
  if (configuration > state.configuration.number) return { status: 'wrong group' };
