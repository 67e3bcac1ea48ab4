import firstTests from './first-tests.json';
import type { PlannedTest } from './plan';

/** Consecutive seeds that one worker runs. */
export interface Chunk {
  readonly firstSeed: number;
  readonly seeds: number;
  /** Of all waiting chunks of a grade, one with the lowest number runs first. */
  readonly order: number;
}

/** The order of a seed that failed in the last grade: probably it fails again. */
const FAILED_BEFORE = 0;

/** The order of the largest chunks. All tests have run their first seeds before. */
const LAST = 3;

const MAX_SEEDS = 32;

/**
 * The seeds of a test in chunks, in the order in which they run. The first chunks are small, and those of all tests
 * come before larger ones: most mistakes show in the first seeds of some test. The result of a test does not depend on
 * this order; see `TestRun`.
 */
export function chunksOf({ test, firstSeed, seeds, failedSeed }: PlannedTest): readonly Chunk[] {
  const chunks: Chunk[] = [];
  // An exploration takes as long as many seeds of another test.
  let order = (test.kind === 'simulated' && test.method === 'exploration' ? 2 : 1) + placeOf(test.id);
  let size = 1;
  for (let done = 0; done < seeds; done += size, size = Math.min(MAX_SEEDS, size * 4)) {
    chunks.push({ firstSeed: firstSeed + done, seeds: Math.min(size, seeds - done), order });
    order = Math.min(LAST, Math.floor(order) + 1);
  }
  return failedSeed === undefined ? chunks : beginWith(failedSeed, chunks);
}

/** Ids of tests. Those that find most mistakes in the least time come first. Made by `tools/zoo/order-tests.ts`. */
const FIRST_TESTS: readonly string[] = firstTests;

/**
 * The place of a test among the first seeds of all tests: from 0 to 1. A test that is not in the list comes after the
 * others.
 */
function placeOf(id: string): number {
  const index = FIRST_TESTS.indexOf(id);
  return (index < 0 ? FIRST_TESTS.length : index) / (FIRST_TESTS.length + 1);
}

/** Runs this seed first, if it is in one of the chunks. */
function beginWith(seed: number, chunks: readonly Chunk[]): readonly Chunk[] {
  const at = chunks.findIndex(({ firstSeed, seeds }) => seed >= firstSeed && seed < firstSeed + seeds);
  if (at < 0) return chunks;
  const { firstSeed, seeds, order } = chunks[at]!;
  const before = { firstSeed, seeds: seed - firstSeed, order };
  const after = { firstSeed: seed + 1, seeds: firstSeed + seeds - seed - 1, order };
  const others = [...chunks.slice(0, at), before, after, ...chunks.slice(at + 1)].filter((chunk) => chunk.seeds > 0);
  return [{ firstSeed: seed, seeds: 1, order: FAILED_BEFORE }, ...others];
}
