import { makeEntry, makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';
import { BatchRaftMessage, RaftMessage } from '#kit/wire/raft-server';

import { detachEntries } from './raft-stream';

test('a small entry that arrived together with a large one does not keep it in memory', () => {
  const appends = [3, 500_000].map((bytes) => {
    const entries = [makeEntry(1, 1, new Uint8Array(bytes).fill(7))];
    return { ...RaftMessage.create(), message: makeMessage(MessageType.MsgAppend, 2, { entries }) };
  });
  const { messages } = BatchRaftMessage.decode(BatchRaftMessage.encode({ messages: appends }).finish());
  const small = messages[0]!.message!.entries[0]!;
  expect(small.data.buffer.byteLength).toBeGreaterThan(500_000);
  detachEntries(messages);
  expect([...new Uint8Array(small.data.buffer)]).toEqual([7, 7, 7]);
});
