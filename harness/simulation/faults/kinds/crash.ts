import { actorName } from '#harness/simulation/address';
import { ON_STORE } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';

/** A power failure of a store. The store restarts later from the data on its disk. */
export interface CrashFault {
  readonly kind: 'crash';
  readonly store: number;
  readonly atMs: number;
  /**
   * If 0, the store crashes at `atMs`. If n > 0, it crashes during its n-th call of a simulated interface (such as the
   * engine) after `atMs`.
   */
  readonly afterCalls: number;
  readonly downMs: number;
}

export const crash: FaultDefinition<CrashFault> = {
  kind: 'crash',
  implies: ['crashes'],
  isInLabApi: true,
  ...ON_STORE,
  draw: (draw) => ({
    kind: 'crash',
    store: draw.store(),
    atMs: draw.atMs(),
    afterCalls: draw.amount(0, 12),
    downMs: draw.downMs(),
  }),
  describe({ store, afterCalls, downMs }) {
    const moment = afterCalls === 0 ? '' : `, at its interface call ${afterCalls} after that`;
    return `${actorName(store)} crashes${moment}; ${downMs === Infinity ? 'stays down' : `down for ${downMs} ms`}`;
  },
  time: ({ atMs, downMs }) => ({ fromMs: atMs, toMs: atMs + downMs }),
  schedule(fault, environment) {
    const store = environment.store(fault.store);
    environment.at(fault.atMs, () => store?.crashAfterCalls(fault.afterCalls));
    environment.at(fault.atMs + fault.downMs, () => {
      // If the store has not yet made the `afterCalls` calls that trigger its crash, crash it now, so that each crash
      // fault causes exactly one crash.
      store?.crash();
      store?.restart();
    });
  },
};
