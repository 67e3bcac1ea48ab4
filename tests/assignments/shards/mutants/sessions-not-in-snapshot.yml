# A snapshot has only the values, so a retried append is applied again after a restart.
file: replica.ts
find: |
  save: () => state,
replace: |
  save: () => {
    const shards = Object.entries(state.shards).map(([shard, { values }]) => [shard, { values, sessions: {} }]);
    return { ...state, shards: Object.fromEntries(shards) };
  },
