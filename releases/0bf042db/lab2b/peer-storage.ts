/**
 * Part 2b: persists the entries and the hard state of a ready. `putEntry`, `deleteEntry` and `putRaftState`, from
 * `#kit/store/records`, build the operations for you.
 */
import type { WriteOperation } from '#kit/engine';
import type { Ready } from '#kit/raft/ready';
import { deleteEntry, putEntry, putRaftState } from '#kit/store/records';
import type { StorePeer } from '#kit/store/store-peer';

/**
 * Adds to `batch` the operations that store the entries and the hard state of `ready`, and updates `peer.raftState`.
 *
 * Once the batch is written, the disk has exactly the log and the hard state that Raft had when it made the ready, and
 * the stored `lastIndex` and `lastTerm` are those of the last entry. If the ready's `hardState` is `undefined`, the stored hard
 * state stays as it is. If the ready has neither entries nor a hard state, nothing is added.
 *
 * @hint
 * The entries of `ready` replace everything on disk from the first one's index on, so delete the old entries after the
 * last new one (Raft, section 5.3). The old `lastIndex` says how far they reach. One record holds both the hard state
 * and the end of the log: keep the part that the ready does not change.
 */
export function persistReady(peer: StorePeer, ready: Ready, batch: WriteOperation[]): void {
  const { entries, hardState } = ready;
  if (entries.length === 0 && hardState === undefined) return;
  for (const entry of entries) batch.push(putEntry(peer.regionId, entry));
  const last = entries.at(-1);
  if (last !== undefined) {
    for (let index = last.index + 1; index <= peer.raftState.lastIndex; index++) batch.push(deleteEntry(peer.regionId, index));
    peer.raftState = { ...peer.raftState, lastIndex: last.index, lastTerm: last.term };
  }
  if (hardState !== undefined) peer.raftState = { ...peer.raftState, hardState };
  batch.push(putRaftState(peer.regionId, peer.raftState));
}
