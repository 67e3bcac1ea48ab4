import type { Direction, Window } from '#harness/simulation/faults/conditions';
import { ON_LINK, describeDirection, isOnLink } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';

/**
 * A **ghost** is a message of the past that arrives now: again, or for the first time if it was lost. It can be from
 * any earlier term or incarnation. It was already on its way, so a later partition does not stop it.
 *
 * Ghosts do most harm if they can be taken for a new message, or for its answer. So they come when a message is sent
 * on their link, in either direction. Calls and answers on a client's connection have no ghosts.
 */
export interface GhostsFault extends Window, Direction {
  readonly kind: 'ghosts';
  /** How many of the new messages bring ghosts, on average. A message of a rare type does so more often. */
  readonly perMille: number;
  /** Whether all ghosts are older than the fault. Then they tell an isolated store no news. */
  readonly areOlder?: boolean;
}

export const ghosts: FaultDefinition<GhostsFault> = {
  kind: 'ghosts',
  implies: [],
  isInLabApi: false,
  ...ON_LINK,
  isCompound: true,
  draw(draw) {
    const [store, ends] = [draw.store(), draw.parameter(0, 0, 1)];
    const direction: Direction = { from: 'any', to: ends === 0 ? 'any' : store };
    const { fromMs, toMs } = draw.window();
    // An election that another fault causes should often fall into the window, so the window is longer than others.
    return { kind: 'ghosts', ...direction, fromMs, toMs: toMs + 2 * (toMs - fromMs), perMille: draw.amount(10, 80) };
  },
  describe: (fault) => `ghosts: old messages ${describeDirection(fault)} arrive, some of them twice`,
  schedule(fault, environment) {
    environment.network.rememberMessages();
    ON_LINK.schedule(fault, environment);
  },
  worsenLink(fault, condition, from, to) {
    if (!isOnLink(fault, from, to)) return;
    condition.ghostsPerMille = Math.max(condition.ghostsPerMille, fault.perMille);
    if (fault.areOlder === true) condition.ghostsBeforeMs = Math.min(condition.ghostsBeforeMs, fault.fromMs);
  },
};
