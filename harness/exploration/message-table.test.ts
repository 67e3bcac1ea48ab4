import { MessageTable } from '#harness/exploration/message-table';
import { bytesOf } from '#kit/bytes';
import { Entry, Message, MessageType } from '#kit/wire/raft';

const append = (data: unknown): Message =>
  Message.fromPartial({
    msgType: MessageType.MsgAppend,
    from: 2,
    to: 1,
    entries: [{ ...Entry.fromPartial({ index: 7 }), data: data as Uint8Array }],
  });

test('equal messages have one number', () => {
  const table = new MessageTable();
  expect(
    [append(bytesOf('a')), append(bytesOf('b')), append(bytesOf('a'))].map((message) => table.number(message)),
  ).toEqual([0, 1, 0]);
});

test.each([[undefined], [{ length: 1 }], [7]])(
  'an entry with the data %p is named, with the node that sent it',
  (data) => {
    const message = {
      ...append(bytesOf('a')),
      entries: [{ ...Entry.fromPartial({ index: 7 }), data: data as unknown as Uint8Array }],
    };
    expect(() => new MessageTable().number(message)).toThrow('node 2 sent append with entry 7, whose data are');
  },
);
