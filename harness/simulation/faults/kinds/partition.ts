import { type Address, actorName } from '#harness/simulation/address';
import type { Window } from '#harness/simulation/faults/conditions';
import { DURING_WINDOW } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';

/** Every message between `side` and all others is lost, in both directions. */
export interface PartitionFault extends Window {
  readonly kind: 'partition';
  readonly side: readonly Address[];
  /** If set, `side` is separated only from these. */
  readonly from?: readonly Address[];
}

export const partition: FaultDefinition<PartitionFault> = {
  kind: 'partition',
  ...DURING_WINDOW,
  draw: (draw) => ({ kind: 'partition', side: draw.side(), ...draw.window() }),
  describe: ({ side, from }) =>
    `${side.map(actorName).join(', ')} partitioned from ${from?.map(actorName).join(', ') ?? 'all others'}`,
  addresses: ({ side }) => side,
  worsenLink({ side, from: others }, condition, from, to) {
    if (side.includes(from) === side.includes(to)) return;
    if (others === undefined || others.includes(from) || others.includes(to)) condition.cut = true;
  },
};
