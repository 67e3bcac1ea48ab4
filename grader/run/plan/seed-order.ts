import { FIRST_TESTS } from '#grader/catalogue/suites';

import type { PlannedTest } from './plan';

/** Consecutive seeds that one worker runs. */
export interface Chunk {
  readonly firstSeed: number;
  readonly seeds: number;
  /** The chunk's priority. Of all waiting chunks of a grade, the one with the lowest number runs first. */
  readonly order: number;
}

/** The priority of a seed that failed in the last grade. It runs first, because it will probably fail again. */
const FAILED_BEFORE = 0;

/** The priority of the largest chunks. They run after the first seeds of all tests. */
const LAST = 3;

const MAX_SEEDS = 32;

/**
 * Splits a test's seeds into chunks, in the order in which they run. The small first chunks of all tests run before
 * larger ones, because most mistakes show in the first seeds of some test. The result does not depend on this order;
 * see `TestRun`.
 */
export function chunksOf({ test, firstSeed, seeds, failedSeed }: PlannedTest): readonly Chunk[] {
  const chunks: Chunk[] = [];
  // An exhaustive exploration starts later than other tests, because its one run takes as long as many of their seeds.
  const isExploration = test.kind === 'simulated' && test.method === 'exploration';
  let order = (isExploration ? 2 : 1) + placeOf(test.id);
  let size = 1;
  let done = 0;
  while (done < seeds) {
    chunks.push({ firstSeed: firstSeed + done, seeds: Math.min(size, seeds - done), order });
    done += size;
    size = Math.min(MAX_SEEDS, size * 4);
    order = Math.min(LAST, Math.floor(order) + 1);
  }
  return failedSeed === undefined ? chunks : beginWith(failedSeed, chunks);
}

/** Returns a test's rank in `FIRST_TESTS`, scaled to the range from 0 to 1. Unlisted tests come last. */
function placeOf(id: string): number {
  const index = FIRST_TESTS.indexOf(id);
  return (index < 0 ? FIRST_TESTS.length : index) / (FIRST_TESTS.length + 1);
}

/** Rearranges the chunks so that `seed` runs first. They stay unchanged if none contains it. */
function beginWith(seed: number, chunks: readonly Chunk[]): readonly Chunk[] {
  const at = chunks.findIndex(({ firstSeed, seeds }) => seed >= firstSeed && seed < firstSeed + seeds);
  if (at < 0) return chunks;
  const { firstSeed, seeds, order } = chunks[at]!;
  const before = { firstSeed, seeds: seed - firstSeed, order };
  const after = { firstSeed: seed + 1, seeds: firstSeed + seeds - seed - 1, order };
  const others = [...chunks.slice(0, at), before, after, ...chunks.slice(at + 1)].filter((chunk) => chunk.seeds > 0);
  return [{ firstSeed: seed, seeds: 1, order: FAILED_BEFORE }, ...others];
}
