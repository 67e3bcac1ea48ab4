import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { FaultKind } from '#harness/simulation/faults/kinds';

export const UNRELIABLE: readonly FaultKind[] = ['loss', 'duplication', 'reordering', 'delay', 'clog'];

/** Every fault that a correct store survives. Each seed disables some of them (swarm testing). */
export const ALL_FAULTS: readonly FaultKind[] = [
  ...UNRELIABLE,
  'partition',
  'cut',
  'crash',
  'pause',
  'disk error',
  'slow disk',
  'slow store',
  'clock',
];

/** Faults that aim at one wait or one message. */
const AIMED_FAULTS: readonly FaultKind[] = ['hold', 'ghosts', 'crash after send'];

/** Half of the runs have round trips, the others one of the tactics against consensus protocols. */
const TACTICS: readonly FaultKind[] = (
  ['ambush', 'chase', 'duel', 'handover', 'interruption', 'power cut'] as const
).flatMap((kind) => [kind, 'round trip']);

/** The tactics for a Raft group without stores. They need no clients, because commits count as answers. */
export const RAFT_TACTICS: readonly FaultKind[] = ['shifting majority', 'shifting majority', 'round trip'];

/** The number of seeds of a test, and its further faults: `usual` seeds without them, and then `further` seeds. */
export function withFurtherFaults(
  usual: number,
  further: number,
  tactics = TACTICS,
): Pick<SimulatedTest, 'seeds' | 'furtherFaults'> {
  return {
    seeds: usual + further,
    furtherFaults: { usualSeeds: usual, furtherSeeds: further, kinds: [...AIMED_FAULTS, ...tactics] },
  };
}
