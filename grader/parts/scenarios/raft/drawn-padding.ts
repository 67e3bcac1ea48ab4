/**
 * The padding of the tests with random inputs. Any input of such a test can be large, so that each rule meets each
 * size. These functions draw nothing in a run without padding.
 */
import { type TestCase, testCase } from '#grader/catalogue/test-case';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, hasLargest, padding } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import { makeEntry } from '#kit/raft/message';
import type { Entry } from '#kit/wire/raft';

import { largeData, patternedBytes } from './extremes';

/** The sizes of the data of successive entries. */
const DATA_BYTES = [0, 1, 40, 900, 4_000];

/**
 * A case with random inputs that are often large. It runs only in the seed with the largest padding, and each of its
 * runs is a part.
 */
export function largeRunsCase(
  title: string,
  runs: number,
  run: (context: ScenarioContext, draws: Draws) => Promise<void> | void,
): TestCase {
  const inputs = purpose(`large runs: ${run.name}`);
  const largeRuns = async (context: ScenarioContext): Promise<void> => {
    if (hasLargest(context, PADDING)) await drawnRuns(context, inputs, runs, (draws) => run(context, draws));
  };
  return testCase(title, largeRuns, { isPart: false });
}

/**
 * The number of further entries in one section of a stored log.
 * @param realWeight the weight of the real size, against 9 for the others. It is low by default, because of the time
 */
export function drawLogPadding(context: ScenarioContext, draws: Draws, realWeight = 1): number {
  const all = padding(context, 'more entries');
  if (all === 0) return 0;
  return { none: 0, many: Math.min(all, MANY), all }[draws.weighted({ none: 4, many: 5, all: realWeight })];
}

/**
 * The size of one input: at most `MANY` in one of `oneIn` calls, and otherwise 0.
 * @param name see `padding`
 */
export function drawPadding(context: ScenarioContext, draws: Draws, name: string, oneIn: number): number {
  const amount = padding(context, name, MANY);
  return amount > 0 && draws.oneIn(oneIn) ? amount : 0;
}

/** The data of the one large entry among `count` others. From 1,024 entries on, it has the largest possible size. */
export function largeFiller(count: number): Uint8Array {
  return largeData(count * 16 * 1_024);
}

/**
 * Creates `count` ordinary entries from index `first` on, with a large one in the middle. They share their data, so
 * they cost little.
 */
export function fillerEntries(term: number, first: number, count: number): Entry[] {
  if (count === 0) return [];
  const bytes = patternedBytes(DATA_BYTES.at(-1)!);
  const data = DATA_BYTES.map((size) => bytes.subarray(0, size));
  const entries: Entry[] = [];
  for (let index = first; index < first + count; index++)
    entries.push(makeEntry(term, index, data[index % data.length]));
  entries[count >> 1]!.data = largeFiller(count);
  return entries;
}

/** Puts drawn padding before and behind `entry`, which moves to a later index. All entries have its term. */
export function amongFillers(entry: Entry, drawCount: () => number): { entries: Entry[]; index: number } {
  const before = fillerEntries(entry.term, entry.index, drawCount());
  const index = entry.index + before.length;
  return { entries: before.concat({ ...entry, index }, fillerEntries(entry.term, index + 1, drawCount())), index };
}
