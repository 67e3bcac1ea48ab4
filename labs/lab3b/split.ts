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
 * Proposes a Split command with `proposeCommand`. The host calls it on a
 * leader, after `checkEpoch`, so the split key is in the region.
 *
 * The callback is answered at once with `adminRefused`, and nothing is
 * proposed, if the split cannot be applied: the split key is the start key, so
 * the left half would be empty; or there is not exactly one new peer id per
 * peer.
 */
export function proposeSplit(
  peer: RegionPeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab3b: proposeSplit');
}

/**
 * Applies a Split command.
 *
 * - The left half keeps the id, the peers and the log, and ends at the split
 *   key. On return, it is `peer.region`.
 * - The right half has the rest of the range. Its id and the ids of its peers
 *   are in the request: the new peer at a position is on the store of the old
 *   peer at that position. Its log starts as `initialLog` says.
 * - Both halves have a version that is higher by 1, and the old confVer.
 *
 * After a crash, a store has the whole region or both halves. The new peer
 * starts (`peer.startPeer`) once its records are on disk.
 *
 * Other stores may have split earlier, so this store's peer of the right half
 * can already have a past:
 *
 * - It may have voted (`peer.hardStateOf`). Its term is the higher of that term
 *   and the term of `initialLog`, and its vote is the one that it cast in that
 *   very term, if any. Its commit index is that of `initialLog`.
 * - It may have been removed (`peer.tombstoneOf`). Then it is not created. Its
 *   record is a tombstone that lists only this peer, with the right half's
 *   range and the old tombstone's epoch. That region is discarded once the
 *   tombstone is on disk.
 *
 * @returns the response with both halves, the left one first
 */
export function applySplit(
  peer: RegionPeer,
  request: SplitRequest,
  batch: WriteOperation[],
): AppliedAdmin {
  throw new NotImplemented('lab3b: applySplit');
}
