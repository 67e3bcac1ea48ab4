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
  /** With `loss`, the messages in flight still arrive. With `stall`, all others do so at the end. Default: `cut`. */
  readonly border?: 'cut' | 'loss' | 'stall';
}

export const partition: FaultDefinition<PartitionFault> = {
  kind: 'partition',
  implies: ['lost messages', 'cut links'],
  isInLabApi: true,
  ...DURING_WINDOW,
  draw: (draw) => ({ kind: 'partition', side: draw.side(), ...draw.window() }),
  describe: ({ side, from, border }) =>
    `${side.map(actorName).join(', ')} partitioned from ${from?.map(actorName).join(', ') ?? 'all others'}` +
    (border === 'stall' ? '; their messages arrive at the end' : ''),
  addresses: ({ side }) => side,
  onEnd: (fault, { network }) => network.release(fault),
  worsenLink(fault, condition, from, to) {
    const { side, from: others, border = 'cut' } = fault;
    if (side.includes(from) === side.includes(to)) return;
    if (others !== undefined && !others.includes(from) && !others.includes(to)) return;
    if (border === 'cut') condition.cut = true;
    else if (border === 'loss') condition.lossPerMille = 1_000;
    else condition.stall ??= fault;
  },
};
