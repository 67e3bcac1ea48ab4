import type { Direction, Window } from '#harness/simulation/faults/conditions';
import { ON_LINK, describeDirection, isOnLink } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';

/** A fault that holds all messages on a link until the window ends, and then delivers them in order. */
export interface StallFault extends Window, Direction {
  readonly kind: 'clog';
}

export const stall: FaultDefinition<StallFault> = {
  kind: 'clog',
  name: 'stall',
  implies: ['delays'],
  isInLabApi: false,
  ...ON_LINK,
  draw: (draw) => ({ kind: 'clog', ...draw.direction(), ...draw.window() }),
  describe: (fault) => `stall: messages ${describeDirection(fault)} are held back`,
  onEnd: (fault, { network }) => network.release(fault),
  worsenLink(fault, condition, from, to) {
    // If several stall faults are active on the link, the oldest one holds the message.
    if (isOnLink(fault, from, to)) condition.stall ??= fault;
  },
};
