# A leader answers a get from its own state, although another leader may have replaced it.
file: replica.ts
find: |
  const result = await replicate(message);
replace: |
  const result = message.method === 'get' && isLeader() ? applyCommand(state, message) : await replicate(message);
