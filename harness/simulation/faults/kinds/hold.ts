import { actorName } from '#harness/simulation/address';
import type { Window } from '#harness/simulation/faults/conditions';
import { DURING_WINDOW, ON_STORE } from '#harness/simulation/faults/families';
import type { FaultDefinition } from '#harness/simulation/faults/fault-definition';
import type { FaultDraw } from '#harness/simulation/faults/fault-draw';
import { WAIT_KINDS, type WaitChoice, type WaitKind } from '#harness/simulation/held-waits';

/**
 * One wait of a store lasts until the window ends, while everything else continues, as with FoundationDB's BUGGIFY
 * (Zhou et al., 2021, section 4).
 */
export interface HoldFault extends Window, WaitChoice {
  readonly kind: 'hold';
  readonly store: number;
}

const NTH_NAMES = [1, 1, 1, 2, 2, 3];

/** A hold lasts up to this many times as long as other faults, because it does not stop the whole store. */
const DURATION_FACTOR_MAX = 3;

export const hold: FaultDefinition<HoldFault> = {
  kind: 'hold',
  name: 'held wait',
  implies: [],
  isInLabApi: false,
  ...DURING_WINDOW,
  ...ON_STORE,
  countMax: 12,
  isCompound: true,
  draw(draw) {
    const { fromMs, toMs } = draw.window();
    const durationMs = (toMs - fromMs) * draw.amount(1, DURATION_FACTOR_MAX);
    return { kind: 'hold', store: draw.store(), ...drawWait(draw, WAIT_KINDS), fromMs, toMs: fromMs + durationMs };
  },
  describe: (fault) => `one ${WAIT_KINDS[fault.wait]} of ${actorName(fault.store)} is held`,
  onStart: (fault, environment) => environment.store(fault.store)?.waits.hold(fault),
  onEnd: (fault, environment) => environment.store(fault.store)?.waits.release(fault),
};

/**
 * @param kinds each entry has the same probability
 * @param parameter the first of the two parameters that it draws
 */
export function drawWait(draw: FaultDraw, kinds: readonly WaitKind[], parameter = 0): WaitChoice {
  return {
    wait: WAIT_KINDS.indexOf(kinds[draw.parameter(parameter, 0, kinds.length - 1)]!),
    nthName: NTH_NAMES[draw.parameter(parameter + 1, 0, NTH_NAMES.length - 1)]!,
  };
}
