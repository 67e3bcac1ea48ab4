/** The steps of the tactic in [shifting-majority.ts](shifting-majority.ts), as data. */
import { chooseWeighted } from '#harness/simulation/choices/choices';
import type { FaultDraw } from '#harness/simulation/faults/fault-draw';

export type StoreSet = 'nobody' | 'pivot' | 'outsiders' | 'all';

export interface MajorityStep {
  /** Selects stores and clients. Any whole number. */
  readonly choice: number;
  /**
   * The store whose action has ended the previous step, the receiver of its message, or the previous pivot. After an
   * update, the actor is the busiest store, and the receiver is any other one of the majority. A bystander is not the
   * actor, and if possible not the store that served before the tactic.
   */
  readonly pivot: 'actor' | 'receiver' | 'same' | 'bystander';
  /**
   * - `swap`: the new majority shares only the pivot with the old one.
   * - `any`: it is any majority with the pivot.
   * - `bridge`: the pivot reaches all stores, but the others form two sides.
   * - `whole`: all stores are connected.
   */
  readonly shape: 'swap' | 'any' | 'bridge' | 'whole';
  /** See `PartitionFault.border`. */
  readonly border: 'cut' | 'loss' | 'stall';
  /** Which stores the writing clients reach: all, only one side, or some the majority and some the outsiders. */
  readonly writers: 'free' | 'majority' | 'outsiders' | 'split';
  readonly restarts: StoreSet;
  readonly slowDisks: StoreSet;
  /** Who gets ghosts, and among whom new messages are duplicated. */
  readonly ghosts: StoreSet;
  readonly duplicates: Exclude<StoreSet, 'pivot'>;
  /** Whether all links lose and reorder some messages, so that stores get requests with gaps. */
  readonly isLossy: boolean;
  /** The wait of each outsider that is held until it is part of the majority again, and `delayMs` longer. */
  readonly holds: 'nothing' | 'timer' | 'disk write';
  /** Whether the messages among the outsiders arrive only after the next step. */
  readonly delaysOutsiders: boolean;
  /**
   * What ends the step, when it happens for the `count`-th time:
   * - `phase`: a store sends a type of message that it has not sent in this step.
   * - `write`: a store begins a write. The write is held for `delayMs`, or until an update is acknowledged without it.
   *   Then the store loses its power, and is the next pivot.
   * - `update`: an update is acknowledged. With `linger`, the step lasts `delayMs` longer.
   * - `routine`: a store of the majority sends to an outsider, and the majority only repeats itself. The writers are
   *   kept outside, so a store takes over, but has nothing to do.
   */
  readonly until: 'phase' | 'write' | 'update' | 'linger' | 'routine';
  readonly count: number;
  /** The time of a few round trips. */
  readonly delayMs: number;
}

const CALM = {
  border: 'cut',
  writers: 'majority',
  ghosts: 'nobody',
  duplicates: 'nobody',
  slowDisks: 'nobody',
  isLossy: false,
} as const;

const LONG = { ...CALM, shape: 'swap', delaysOutsiders: false, until: 'update' } as const;

/** An opening fixes some choices of the first steps. It leads to a situation that the walk would rarely reach. */
const OPENINGS: readonly (readonly Partial<MajorityStep>[])[] = [
  // The outsiders fall behind a compacted log.
  [{ ...LONG, count: 90 }],
  // They also catch up, are needed for some updates, and must then keep these although old snapshots arrive.
  ...[3, 45].map(
    (count) =>
      [
        { ...LONG, count: 45 },
        { ...LONG, pivot: 'actor', restarts: 'nobody', count },
        { pivot: 'receiver', shape: 'swap', ghosts: 'pivot', until: 'linger' },
      ] as const,
  ),
  // A store takes over with some helpers, and completes its first update with others. One of these is the next pivot.
  ...[true, true, false].map(
    (delaysOutsiders) =>
      [
        {
          ...CALM,
          pivot: 'receiver',
          shape: 'swap',
          writers: 'outsiders',
          delaysOutsiders,
          until: 'routine',
          count: 1,
        },
        { ...CALM, pivot: 'actor', shape: 'swap', writers: 'split', restarts: 'nobody', until: 'update', count: 1 },
        { pivot: 'bystander', shape: 'swap', border: 'loss', restarts: 'nobody', until: 'linger' },
      ] as const,
  ),
  // A store has asked a question. The answers and its timeout come only after the others have moved on.
  ...Array.from(
    { length: 2 },
    () =>
      [
        { shape: 'any', pivot: 'actor', restarts: 'nobody', writers: 'free', until: 'phase' },
        {
          ...CALM,
          pivot: 'receiver',
          shape: 'swap',
          border: 'stall',
          holds: 'timer',
          restarts: 'nobody',
          until: 'linger',
        },
      ] as const,
  ),
  // The store that serves is replaced without its knowledge.
  ...Array.from({ length: 6 }, () => [{ pivot: 'receiver', shape: 'swap' }] as const),
  ...Array.from({ length: 3 }, () => []),
];

/**
 * Most bugs need the same choice in several steps in a row. So each choice is either made once for the whole tactic,
 * or for each step (swarm testing).
 */
export function drawSteps(draw: FaultDraw): MajorityStep[] {
  const opening = OPENINGS[draw.parameter(0, 0, OPENINGS.length - 1)]!;
  return Array.from({ length: draw.amount(3, 7) }, (_, step) => ({
    ...drawStep(draw.part(0), draw.part(step + 1)),
    ...opening[step],
  }));
}

function drawStep(tactic: FaultDraw, step: FaultDraw): MajorityStep {
  let parameter = 0;
  const between = (min: number, max: number): number => step.parameter(parameter++, min, max);
  const pick = <Option extends string>(weights: Record<Option, number>, draw?: FaultDraw): Option => {
    const isFixed = tactic.parameter(parameter++, 0, 1) === 0;
    return chooseWeighted(weights, (bound) => (draw ?? (isFixed ? tactic : step)).parameter(parameter++, 0, bound - 1));
  };
  const until = pick({ phase: 6, write: 4, update: 4, linger: 3, routine: 2 }, step);
  const countMax = { phase: between(3, 9), write: between(2, 8), update: 1, linger: between(1, 4), routine: 1 }[until];
  const writers = pick({ free: 1, majority: 3, split: 2 });
  return {
    choice: between(0, 9_999),
    pivot: pick({ actor: 2, receiver: 2, same: 1 }),
    shape: pick({ swap: 14, any: 3, bridge: 1, whole: 2 }, step),
    border: pick({ cut: 2, loss: 3, stall: 3 }),
    writers: until === 'routine' ? 'outsiders' : writers,
    restarts: pick({ nobody: 14, pivot: 6, outsiders: 1, all: 1 }, step),
    slowDisks: pick({ nobody: 4, pivot: 1, all: 1 }),
    ghosts: pick({ nobody: 4, pivot: 1, outsiders: 2, all: 2 }),
    duplicates: pick({ nobody: 3, outsiders: 3, all: 1 }),
    holds: pick({ nothing: 4, timer: 5, 'disk write': 1 }),
    delaysOutsiders: between(0, 4) === 0,
    until,
    count: between(1, countMax),
    delayMs: between(25, 100),
    isLossy: between(0, 5) === 0,
  };
}
