import type { Peer, PeerDriver } from '#cluster/store/peer';
import type { StorePolicies } from '#cluster/store/policies';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { sendEarly, type SendingPeer, withEarlyMessages } from './early-messages';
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

test.each<[string, (tick: number) => number, number[]]>([
  ['is stuck', () => 0, [11, 21]],
  ['is behind, but advances', (tick) => tick, []],
  ['has the whole log', () => 100, []],
])('during constant reads, only a stuck follower gets repeated appends: one that %s', (_, matchAt, expected) => {
  let tick = 0;
  const inspect = (): object => ({
    term: 2,
    persisted: { term: 2 },
    messages: [],
    progress: new Map([[12, { match: matchAt(tick) }]]),
    log: { stable: 100 },
    config: { electionTicks: 10 },
  });
  const peer = { raft: { inspect, stepExpedited() {}, takeMessagesFrom: () => [] } } as unknown as Peer;
  const ordinary: number[] = [];
  const inner = { receive: () => ordinary.push(tick), tick() {} } as unknown as PeerDriver;
  const policies = { peers: { drive: () => inner } } as unknown as StorePolicies;
  const driver = withEarlyMessages(policies).peers.drive(peer, inner);
  const message = makeMessage(MessageType.MsgHeartbeatResponse, 11, { from: 12, context: Uint8Array.of(1) });
  while (++tick <= 25) {
    driver.tick();
    driver.receive({ message, early: true } as RaftMessage);
  }
  expect(ordinary).toEqual(expected);
});
