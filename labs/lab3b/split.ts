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
 * Gets a Split command into the log, or refuses it at once if it cannot make
 * two proper regions. The store calls it on a leader, after `checkEpoch`, so
 * the split key is in the region.
 *
 * The rules are in "Proposing a split":
 * `npx typekv docs lab3b#proposing-a-split`.
 */
export function proposeSplit(
  peer: RegionPeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab3b: proposeSplit');
}

/**
 * Applies a Split command, which makes two regions out of `peer.region`. This
 * peer continues in the left half, and the store gets a peer of the right half.
 * After a crash, the store has either the whole region or both halves.
 *
 * Other stores may have split earlier, so this store's peer of the right half
 * can already have a past. The split must not make it forget a vote, nor bring
 * it back if it was removed.
 *
 * The rules are in "Applying a split" and the two sections after it:
 * `npx typekv docs lab3b#applying-a-split`.
 *
 * @returns the response, and in `afterWrite` anything that has to wait until
 *   the batch is written
 */
export function applySplit(
  peer: RegionPeer,
  request: SplitRequest,
  batch: WriteOperation[],
): AppliedAdmin {
  throw new NotImplemented('lab3b: applySplit');
}
