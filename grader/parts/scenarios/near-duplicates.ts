/** Inputs for code that merges, caches or skips what looks equal: exact duplicates, and almost exact ones. */
import { bytesOf } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

/** Four values of one length. Each differs from the one before in no byte, in the last byte, and in a middle byte. */
export function nearValues(length = 2 ** 20 + 1): Uint8Array[] {
  const first = new Uint8Array(length).fill(0x76);
  const third = first.with(-1, 0x77);
  return [first, first.slice(), third, third.with(length >> 1, 0x77)];
}

/** For each usual type, a message twice, and then in turns with messages that differ from it in a single field. */
export function nearMessages(from: number, to: number, otherReceiver: number): Message[] {
  const changes: readonly Partial<Message>[] = [
    {},
    { to: otherReceiver },
    { term: 4 },
    { logTerm: 3 },
    { index: 7 },
    { commit: 6 },
    { reject: true },
    { context: bytesOf('round 1') },
    { context: bytesOf('round 2') },
    { entries: [makeEntry(3, 7, bytesOf('command 1'))] },
    { entries: [makeEntry(3, 7, bytesOf('command 2'))] },
  ];
  return (['MsgHeartbeat', 'MsgAppend', 'MsgRequestVote'] as const)
    .flatMap((name) => [MessageType[name], MessageType[`${name}Response`]])
    .flatMap((type) => {
      const usual = makeMessage(type, to, { from, term: 3, logTerm: 2, index: 6, commit: 5 });
      return changes.flatMap((change) => [{ ...usual }, { ...usual, ...change }]);
    });
}
