import { makeEntry, makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

import { sendEarly, type SendingPeer } from './early-messages';
import { sendExpeditedHeartbeats } from './writes/expedited-heartbeats';
import { mergeAppends } from './writes/merge-appends';
import { sendPipelinedAppends } from './writes/pipelined-appends';

function append(index: number, bytes: number): Message {
  return makeMessage(MessageType.MsgAppend, 12, { index, entries: [makeEntry(2, index + 1, new Uint8Array(bytes))] });
}

test('appends are merged, unless there is a gap between them or they are too large together', () => {
  const merged = mergeAppends([append(1, 4), append(2, 4), append(3, 4), append(8, 1)], 10);
  expect(merged.map(({ index, entries }) => [index, entries.length])).toEqual([
    [1, 2],
    [3, 1],
    [8, 1],
  ]);
});

/**
 * Calls `send` with a leader in term 2. The leader has committed entry 5, but entry 3 is the last one that
 * it has written.
 * @returns the commit indexes of the messages that are sent
 */
function commitsSent(send: (peer: SendingPeer) => void, durableTerm = 2): number[] {
  const messages = [{ ...append(5, 1), commit: 5 }, makeMessage(MessageType.MsgHeartbeat, 12, { commit: 5 })];
  const state = {
    role: 'leader',
    term: 2,
    persisted: { term: durableTerm },
    heartbeatElapsed: 0,
    members: [11, 12],
    log: { stable: 3 },
    config: { maxAppendBytes: 10 },
    messages,
  };
  const raft = {
    inspect: () => state,
    takeAppends: () => messages.slice(0, 1),
    takeMessagesFrom: () => messages.slice(1),
  };
  const commits: number[] = [];
  const record = ({ commit }: Message): void => void commits.push(commit);
  send({ raft, outbox: { send: record, sendEnvelope: record } } as unknown as SendingPeer);
  return commits;
}

test.each<[string, (peer: SendingPeer) => void]>([
  ['a pipelined append', sendPipelinedAppends],
  ['an expedited heartbeat', sendExpeditedHeartbeats],
  ['the heartbeat of a read', (peer) => sendEarly(peer, () => undefined)],
])('%s commits only durable entries, and does not leave before its term is durable', (_, send) => {
  expect(commitsSent(send)).toEqual([3]);
  expect(commitsSent(send, 1)).toEqual([]);
});
