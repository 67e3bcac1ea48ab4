// Part lab3b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3b`. `npx typekv docs lab3b` opens the lesson.
/**
 * Part 3b: splits a region in two. No data moves: each store already has the
 * data of both halves.
 */

import { NotImplemented } from '#kit/errors';
import type { WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { RaftCmdRequest, SplitRequest } from '#kit/wire/raft-command';

/**
 * Proposes a Split command with `proposeCommand` from `#labs/lab2b/propose`.
 * The store calls it on a leader, after `checkEpoch`, so the split key is in
 * the region.
 *
 * In two cases nothing is proposed, and the callback is answered at once with
 * `adminRefused` from `#kit/store/region-errors`:
 *
 * - The split key is the region's start key, so the left half would be empty.
 * - There is not exactly one new peer id per peer.
 */
export function proposeSplit(
  peer: RegionPeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab3b: proposeSplit');
}

/**
 * Applies a Split command, which makes two regions out of `peer.region`.
 *
 * - The left half keeps the id, the peers and the log, and ends at the split
 *   key. On return, it is `peer.region`.
 * - The right half has the rest of the range. The request has its id and its
 *   peers' ids: the first new peer is on the store of the first old peer, and
 *   so on. Its log starts as `initialLog` from `#kit/store/initial-peer` says,
 *   and `putInitialPeer` from that module returns its records.
 * - Both halves have the old confVer, and a version that is higher by 1.
 *
 * After a crash, a store has either the whole region or both halves. The new
 * peer starts (`peer.startPeer`) once its records are on disk.
 *
 * Other stores may have split earlier, so this store's peer of the right half
 * can already have a past:
 *
 * - It may have voted (`peer.hardStateOf`). If its stored term is not lower
 *   than that of `initialLog`, it keeps that term and its vote. Otherwise it
 *   starts in the term of `initialLog`, without a vote. Its commit index is
 *   always that of `initialLog`.
 * - It may have been removed (`peer.tombstoneOf`). Then it is not created.
 *   Instead, the batch gets a tombstone that lists only that peer, with the
 *   right half's range and the old tombstone's epoch. Once the tombstone is on
 *   disk, that region is discarded (`peer.discard`).
 *
 * @returns the response with both halves, the left one first, and in
 *   `afterWrite` anything that has to wait until the batch is written
 */
export function applySplit(
  peer: RegionPeer,
  request: SplitRequest,
  batch: WriteOperation[],
): AppliedAdmin {
  throw new NotImplemented('lab3b: applySplit');
}
