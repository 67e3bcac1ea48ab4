# A participant that has voted yes aborts by itself if the outcome is late.
file: participant.ts
find: |
  node.send('coordinator', { type: 'inquiry', id });
replace: |
  void enter(id, 'abort');
