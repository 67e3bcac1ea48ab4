import type { Direction, Window } from '#harness/simulation/faults/conditions';
import { ON_LINK, describeDirection, isOnLink } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';

/** A fault that drops each message with a given probability. */
export interface LossFault extends Window, Direction {
  readonly kind: 'loss';
  readonly perMille: number;
  /** If set, every message of this type is lost, too. */
  readonly type?: string;
}

export const loss: FaultDefinition<LossFault> = {
  kind: 'loss',
  implies: ['lost messages'],
  isInLabApi: true,
  ...ON_LINK,
  draw: (draw) => ({ kind: 'loss', ...draw.direction(), ...draw.window(), perMille: draw.amount(10, 400) }),
  describe(fault) {
    const what = fault.type === undefined ? `${fault.perMille / 10} %` : `each ${fault.type}`;
    return `loss of ${what} ${describeDirection(fault)}`;
  },
  worsenLink(fault, condition, from, to) {
    if (!isOnLink(fault, from, to)) return;
    condition.lossPerMille = Math.max(condition.lossPerMille, fault.perMille);
    condition.lostType ??= fault.type;
  },
};
