// Part lab3c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3c`. `npx typekv docs lab3c` opens the lesson.
/** Part 3c: balances the regions over the stores, one move at a time. */

import { NotImplemented } from '#kit/errors';
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';

/**
 * Chooses the next move of one peer, from a full store (the source) to an
 * emptier one (the target). The scheduler then adds a peer on the target,
 * transfers the leadership if the old peer has it, and removes the old peer. Do
 * not modify `input`.
 *
 * A move is possible if both stores are up, the region has exactly
 * `input.maxReplicas` peers, one on the source and none on the target, and the
 * source is still at least as full as the target afterwards. Choose among the
 * possible moves in this order:
 *
 * - Take the fullest source, by `size`.
 * - Take the region by the role of its peer on the source: pending first, then
 *   follower, then leader. Among equals, take the first in `input.regions`.
 * - Take the emptiest target.
 *
 * Among stores of equal size, the lower id wins. `peerOnStore` comes from
 * `#kit/store/region`, and `isPending` from `#kit/scheduler/region-info`.
 *
 * @returns the move, or `undefined` if no move is possible
 */
export function balanceRegion(input: BalanceInput): RegionMove | undefined {
  throw new NotImplemented('lab3c: balanceRegion');
}
