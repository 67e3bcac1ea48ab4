// One round of a store: persist, send, apply, advance.
import type { Engine, WriteOperation } from '#kit/engine';
import type { Ready } from '#kit/raft/ready';
import type { StorePeer } from '#kit/store/store-peer';
import { applyInBatch } from './apply';
import { persistReady } from '#labs/lab2b/peer-storage';

export async function handleReadies(engine: Engine, peers: readonly StorePeer[]): Promise<void> {
  const round = peers.map((peer) => ({ peer, ready: peer.raft.ready() }));
  const synced: WriteOperation[] = [];
  const unsynced: WriteOperation[] = [];
  for (const { peer, ready } of round) {
    if (ready.snapshot) await peer.installSnapshot(ready.snapshot, synced);
    // Choice: a hard state in which only the commit index is new "may go into batch 2". It does.
    persistReady(peer, ready, needsSync(peer, ready) ? synced : unsynced);
  }
  if (synced.length > 0) await engine.write(synced, { sync: true });

  // Choice: only the messages of one ready have an order. The last peer sends and advances first.
  const backwards = round.toReversed();
  for (const { peer, ready } of backwards) for (const message of ready.messages) peer.send(message);
  const work = round.map(({ peer, ready }) => ({ peer, entries: ready.committedEntries }));
  await applyInBatch(engine, work, unsynced);
  for (const { peer, ready } of backwards) peer.raft.advance(ready);
}

function needsSync({ raftState }: StorePeer, { snapshot, entries, hardState = raftState.hardState }: Ready): boolean {
  const { term, vote } = raftState.hardState;
  return snapshot !== undefined || entries.length > 0 || hardState.term !== term || hardState.vote !== vote;
}
