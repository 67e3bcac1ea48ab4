/** Part 3b: splits a region in two. No data moves: each store already has the data of both halves. */
import { proposeCommand } from '#labs/lab2b/propose';
import { equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import { refusal } from '#kit/store/command';
import { type InitialPeer, initialLog, putInitialPeer } from '#kit/store/initial-peer';
import { putRegion, putTombstone } from '#kit/store/records';
import { confVerOf, peerOnStore, versionOf } from '#kit/store/region';
import { adminRefused } from '#kit/store/region-errors';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import type { HardState } from '#kit/wire/raft';
import { AdminCmdType, type RaftCmdRequest, type SplitRequest } from '#kit/wire/raft-command';

/**
 * Proposes a Split command with `proposeCommand` from `#labs/lab2b/propose`. The store calls it on a leader, after
 * `checkEpoch`, so the split key is in the region.
 *
 * In two cases nothing is proposed, and the callback is answered at once with `adminRefused` from
 * `#kit/store/region-errors`:
 *
 * - The split key is the region's start key, so the left half would be empty.
 * - There is not exactly one new peer id per peer.
 */
export function proposeSplit(peer: RegionPeer, command: RaftCmdRequest, callback: Callback): void {
  const reason = refusalOf(peer.region, command.adminRequest!.split!);
  if (reason === undefined) return proposeCommand(peer, command, callback);
  callback.answer(refusal(peer.raft.status().term, adminRefused(reason)));
}

function refusalOf({ id, startKey, peers }: Region, { splitKey, newPeerIds }: SplitRequest): string | undefined {
  if (equalBytes(splitKey, startKey)) return `the split key is the start key of region ${id}: the left half would be empty`;
  if (newPeerIds.length === peers.length) return undefined;
  return `region ${id} has ${peers.length} peers, but the split has ids for ${newPeerIds.length} new peers`;
}

/**
 * Applies a Split command, which makes two regions out of `peer.region`.
 *
 * - The left half keeps the id, the peers and the log, and ends at the split key. On return, it is `peer.region`.
 * - The right half has the rest of the range. The request has its id and its peers' ids: the first new peer is on the
 *   store of the first old peer, and so on. Its log starts as `initialLog` from `#kit/store/initial-peer` says, and
 *   `putInitialPeer` from that module returns its records.
 * - Both halves have the old confVer, and a version that is higher by 1.
 *
 * After a crash, a store has either the whole region or both halves. The new peer starts (`peer.startPeer`) once its
 * records are on disk.
 *
 * Other stores may have split earlier, so this store's peer of the right half can already have a past:
 *
 * - It may have voted (`peer.hardStateOf`). If its stored term is not lower than that of `initialLog`, it keeps that
 *   term and its vote. Otherwise it starts in the term of `initialLog`, without a vote. Its commit index is always that
 *   of `initialLog`.
 * - It may have been removed (`peer.tombstoneOf`). Then it is not created. Instead, the batch gets a tombstone that
 *   lists only that peer, with the right half's range and the old tombstone's epoch. Once the tombstone is on disk,
 *   that region is discarded (`peer.discard`).
 *
 * @returns the response with both halves, the left one first, and in `afterWrite` anything that has to wait until the
 *   batch is written
 *
 * @hint
 * Add the records of both halves to `batch`, with `putRegion` and `putInitialPeer`, or with `putTombstone`. Start or
 * discard in `afterWrite`.
 *
 * If the stored term is not lower than that of `initialLog`, keep the stored term and vote; otherwise use the hard
 * state of `initialLog`. A peer that forgot its vote could vote twice in a term.
 *
 * The old tombstone has no range, so it would leave the keys behind. The new one omits the other peers of the split,
 * because the region may have had others at the epoch of the removal.
 */
export function applySplit(peer: RegionPeer, request: SplitRequest, batch: WriteOperation[]): AppliedAdmin {
  const [left, right] = halves(peer.region, request);
  peer.region = left;
  batch.push(putRegion(left));
  const response = { cmdType: AdminCmdType.Split, split: { regions: [left, right] } };
  const tombstone = peer.tombstoneOf(right);
  return { response, afterWrite: tombstone === undefined ? createRight(peer, right, batch) : discardRight(peer, right, tombstone, batch) };
}

function createRight(peer: RegionPeer, right: Region, batch: WriteOperation[]): () => void {
  const initial = initialPeer(right, peer.hardStateOf(right.id));
  batch.push(...putInitialPeer(initial));
  return () => peer.startPeer(initial);
}

function discardRight(peer: RegionPeer, right: Region, { regionEpoch }: Region, batch: WriteOperation[]): () => void {
  const own = peerOnStore(right, peer.self.storeId)!;
  // The region had other peers by then.
  const removed = { ...right, regionEpoch, peers: [own] };
  batch.push(putTombstone(removed, own));
  return () => peer.discard(removed);
}

function halves(region: Region, { splitKey, newRegionId, newPeerIds }: SplitRequest): [Region, Region] {
  const regionEpoch = { confVer: confVerOf(region), version: versionOf(region) + 1 };
  const peers = region.peers.map(({ storeId }, i) => ({ id: newPeerIds[i]!, storeId }));
  return [
    { ...region, endKey: splitKey, regionEpoch },
    { id: newRegionId, startKey: splitKey, endKey: region.endKey, regionEpoch, peers },
  ];
}

function initialPeer(region: Region, early: HardState): InitialPeer {
  const { raftState, applyState } = initialLog();
  const { term, commit } = raftState.hardState;
  const hardState = early.term >= term ? { ...early, commit } : raftState.hardState;
  return { region, raftState: { ...raftState, hardState }, applyState };
}
