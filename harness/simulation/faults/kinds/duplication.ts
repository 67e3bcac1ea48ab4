import type { Direction, Window } from '#harness/simulation/faults/conditions';
import { ON_LINK, describeDirection, isOnLink } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';

/**
 * A fault that, with a given probability, delivers a message a second time later. It does not affect the calls of
 * clients and their answers, because a connection never duplicates messages.
 */
export interface DuplicationFault extends Window, Direction {
  readonly kind: 'duplication';
  readonly perMille: number;
  /** Whether the duplicates arrive only when the fault ends. */
  readonly isLate?: boolean;
}

export const duplication: FaultDefinition<DuplicationFault> = {
  kind: 'duplication',
  implies: ['duplicates'],
  isInLabApi: true,
  ...ON_LINK,
  draw: (draw) => ({ kind: 'duplication', ...draw.direction(), ...draw.window(), perMille: draw.amount(10, 400) }),
  describe: (fault) =>
    `duplication of ${fault.perMille / 10} % ${describeDirection(fault)}` +
    (fault.isLate === true ? ', arriving at the end' : ''),
  onEnd: (fault, { network }) => network.release(fault),
  worsenLink(fault, condition, from, to) {
    if (!isOnLink(fault, from, to)) return;
    if (fault.isLate === true) condition.lateDuplicates ??= fault;
    condition.duplicationPerMille = Math.max(condition.duplicationPerMille, fault.perMille);
  },
};
