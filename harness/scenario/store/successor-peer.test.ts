/**
 * Goal: the invariants distinguish a removed peer from its successor, the next peer of its region on the same store.
 * Both use the same keys on the disk, and the deletion of the removed peer's hard state is not synced. Method: delay
 * messages to a store of the course, so that it creates the successor before that deletion is durable.
 */
import { without } from '#cluster/store/testing/driven-cluster';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

const PEERS = [1, 2, 3, 4, 5].map((storeId) => ({ id: 10 + storeId, storeId }));
const REMOVED = { id: 13, storeId: 3 };
const SUCCESSOR = { id: 23, storeId: 3 };

interface Replacement {
  readonly cluster: SteppedStores;
  /** The term of the leader. */
  readonly term: number;
  /** Two appends: one with the entry of the removal, and one that also commits it. */
  readonly removal: readonly RaftMessage[];
  /** Asks the removed peer for its vote in the next term. */
  readonly voteRequest: RaftMessage;
  /** The leader's first heartbeat for the successor. */
  readonly heartbeat: RaftMessage;
}

/** Replaces the peer on store 3, and returns the messages that this store has not received yet. */
async function replacePeer(): Promise<Replacement> {
  const cluster = await SteppedStores.started(5, { regions: [sampleRegion({ peers: PEERS })] });
  const { term } = (await cluster.elect(1)).status();
  const delayed: RaftMessage[] = [];
  const find = (type: MessageType, to: number): RaftMessage | undefined =>
    delayed.find(({ message }) => message?.msgType === type && message.to === to);
  cluster.passes = (message) => {
    delayed.push(message);
    return without(3)(message) && without(5)(message);
  };
  await cluster.remove(7, REMOVED);
  await cluster.add(7, SUCCESSOR);
  await cluster.until(() => find(MessageType.MsgHeartbeat, SUCCESSOR.id) !== undefined);
  // Store 5 knows of neither change.
  cluster.peer(5, 7)!.raft.campaign();
  await cluster.tick(5);
  cluster.passes = ({ toPeer }) => toPeer!.storeId === 3;
  // A leader sends this commit index if it repeats the append after the commit, and before it applies the removal.
  const append = find(MessageType.MsgAppend, REMOVED.id)!;
  const commit = append.message!.entries[0]!.index;
  const removal = [append, { ...append, message: { ...append.message!, commit } }];
  const voteRequest = find(MessageType.MsgRequestVote, REMOVED.id)!;
  return { cluster, term, removal, voteRequest, heartbeat: find(MessageType.MsgHeartbeat, SUCCESSOR.id)! };
}

test('a successor may start in a lower term than a peer that has applied its own removal', async () => {
  const { cluster, term, removal, voteRequest, heartbeat } = await replacePeer();
  const removed = cluster.peer(3, 7)!;
  // The commit index and the next term arrive while the store writes the entry, so they share the next batch.
  await cluster.deliver(...removal, voteRequest);
  expect([cluster.peer(3, 7)?.self, removed.raftState.hardState.term]).toEqual([undefined, term + 1]);
  await cluster.deliver(heartbeat);
  const successor = cluster.peer(3, 7)!;
  expect([successor.self, successor.status().term]).toEqual([SUCCESSOR, term]);
});

test('a successor may send the term that it inherits from a peer that a message has removed', async () => {
  const { cluster, term, heartbeat } = await replacePeer();
  // The first heartbeat removes the old peer, and the second one creates the successor.
  await cluster.deliver(heartbeat);
  const writes = cluster.disk(3).batches.length;
  await cluster.deliver(heartbeat);
  const successor = cluster.peer(3, 7)!;
  expect([successor.self, successor.status().term, cluster.disk(3).batches.length]).toEqual([SUCCESSOR, term, writes]);
});
