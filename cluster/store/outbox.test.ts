import type { RaftNode } from '#cluster/raft-node';
import { mergeAppends } from '#cluster/raft/merge-appends';
import { bytesOf } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import type { Transport } from '#kit/transport';
import type { StorePeer } from '#kit/store/store-peer';
import { type Message, MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { envelope, Outbox } from './outbox';
import { sampleRegion } from './testing/sample-region';

const region = sampleRegion({ startKey: bytesOf('a'), endKey: bytesOf('m'), regionEpoch: { confVer: 2, version: 3 } });
const peer = { region, self: region.peers[0] } as StorePeer;

test('a message leaves with both peers, and with the region as its sender knows it', () => {
  const message = makeMessage(MessageType.MsgHeartbeat, 13);
  const [fromPeer, , toPeer] = region.peers;
  const { startKey, endKey, regionEpoch } = region;
  expect(envelope(peer, message)).toEqual({
    regionId: 7,
    fromPeer,
    toPeer,
    message,
    regionEpoch,
    startKey,
    endKey,
    isTombstone: false,
  });
});

test('a message to a node that is not a peer of the region is dropped', () => {
  expect(envelope(peer, makeMessage(MessageType.MsgHeartbeat, 3))).toBeUndefined();
});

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
 * Calls `send` on the outbox of a leader in term 2. The leader has committed entry 5, but entry 3 is the last one that
 * it has written and applied.
 * @returns the commit indexes of the messages that are sent
 */
function commitsSent(send: (outbox: Outbox) => void, durableTerm = 2): number[] {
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
    takeMessages: () => messages,
    takeAppends: () => messages.slice(0, 1),
    takeMessagesFrom: () => messages.slice(1),
  } as unknown as RaftNode;
  const commits: number[] = [];
  const transport = { send: ({ message }: RaftMessage) => void commits.push(message!.commit) } as unknown as Transport;
  const leader = { ...peer, raft, applyState: { appliedIndex: 3, truncatedIndex: 0, truncatedTerm: 0 } };
  send(new Outbox(leader, { transport, snapshots: { send: () => undefined }, announcesHibernation: () => false }));
  return commits;
}

test.each<[string, (outbox: Outbox) => void]>([
  ['a pipelined append', (outbox) => outbox.sendPipelinedAppends()],
  ['an expedited heartbeat', (outbox) => outbox.sendExpeditedHeartbeats()],
  ['the heartbeat of a read', (outbox) => outbox.sendMessagesOf(() => undefined)],
])('%s commits only durable entries, and does not leave before its term is durable', (_, send) => {
  expect(commitsSent(send)).toEqual([3]);
  expect(commitsSent(send, 1)).toEqual([]);
});

test('the last heartbeat of a removed leader commits only applied entries', () => {
  expect(commitsSent((outbox) => outbox.sendLastHeartbeats())).toEqual([3]);
});
