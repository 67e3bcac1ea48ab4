import { actorName } from '#harness/simulation/address';
import type { Window } from '#harness/simulation/faults/conditions';
import { DURING_WINDOW, ON_STORE } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';

/**
 * A fault that suspends a store for a while, without the store noticing. Its messages and timers wait until it resumes.
 */
export interface PauseFault extends Window {
  readonly kind: 'pause';
  readonly store: number;
  /**
   * Whether the store's clock stands still meanwhile, as that of a suspended machine does. This breaks every lease, so
   * it is never drawn: a scenario must script it.
   */
  readonly stopsClock?: boolean;
}

export const pause: FaultDefinition<PauseFault> = {
  kind: 'pause',
  implies: ['pauses'],
  isInLabApi: true,
  ...DURING_WINDOW,
  ...ON_STORE,
  draw: (draw) => ({ kind: 'pause', store: draw.store(), ...draw.window() }),
  describe: ({ store, stopsClock }) =>
    `${actorName(store)} is paused${stopsClock ? ', and its clock stands still' : ''}`,
  onStart: ({ store, stopsClock }, environment) => environment.store(store)?.pause({ stopsClock }),
  onEnd({ store }, environment) {
    // Pauses can overlap, so the store resumes only when its last pause ends.
    const isPaused = environment.activeOf<PauseFault>('pause').some((other) => other.store === store);
    if (!isPaused) environment.store(store)?.resume();
  },
};
