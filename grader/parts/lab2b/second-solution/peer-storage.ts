// Turns the entries and the hard state of a ready into records.
import { equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import type { Ready } from '#kit/raft/ready';
import { deleteEntry, putEntry, putRaftState } from '#kit/store/records';
import type { StorePeer } from '#kit/store/store-peer';

export function persistReady(peer: StorePeer, ready: Ready, batch: WriteOperation[]): void {
  const { regionId, raftState: before } = peer;
  const last = ready.entries.at(-1);
  if (!last && !ready.hardState) return;
  peer.raftState = {
    hardState: ready.hardState ?? before.hardState,
    lastIndex: last?.index ?? before.lastIndex,
    lastTerm: last?.term ?? before.lastTerm,
  };
  // Choice: a batch is atomic, so its order is free. The state comes first, then the log from its end backwards.
  const record = putRaftState(regionId, peer.raftState);
  if (!equalBytes(record.value, putRaftState(regionId, before).value)) batch.push(record);
  for (let index = before.lastIndex; index > peer.raftState.lastIndex; index--)
    batch.push(deleteEntry(regionId, index));
  for (const entry of ready.entries.toReversed()) batch.push(putEntry(regionId, entry));
}
