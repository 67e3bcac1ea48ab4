// Part lab3c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3c`. `npx typekv docs lab3c` opens the lesson.
/** Part 3c: balances the regions over the stores, one move at a time. */

import { NotImplemented } from '#kit/errors';
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';

/**
 * Chooses the next move: one peer, from a full store to an emptier one. The
 * scheduler then adds a peer on the target, transfers the leadership if the old
 * peer has it, and removes the old peer. `input` is not modified.
 *
 * A move is possible if both stores are up, the region has exactly
 * `input.maxReplicas` peers and none on the target, and the source is
 * afterwards still at least as full as the target. Among the possible moves,
 * this order decides:
 *
 * - the fullest source, by `size`;
 * - the role of the peer on the source: pending, then follower, then leader;
 *   then the order of `input.regions`;
 * - the emptiest target.
 *
 * Among stores of equal size, the lower id wins.
 *
 * @returns `undefined` if no move is possible
 */
export function balanceRegion(input: BalanceInput): RegionMove | undefined {
  throw new NotImplemented('lab3c: balanceRegion');
}
