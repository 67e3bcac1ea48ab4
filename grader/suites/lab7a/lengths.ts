/** Lengths at which a field of one or two bytes overflows, a varint grows, or a record just fills a page. */
import { gradedTest } from '#grader/catalogue/define-test';
import { noise } from '#grader/scenarios/engine/batch-workload';
import { EngineRun } from '#grader/scenarios/engine/model/engine-run';
import { type Change, type Key, numberedKeys, sortKeys } from '#grader/scenarios/engine/model/shape';
import type { ScenarioContext } from '#harness/scenario/context';

import { ABOUT } from './rounds';

const KIB = 1024;
const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);
const around = (...powers: number[]): number[] => powers.flatMap((power) => range(2 ** power - 1, 2 ** power + 1));
/** A header of unknown size shares the page with the value. */
const below = (pageBytes: number): number[] => range(pageBytes - 48, pageBytes + 1);

/** Each value goes to the next of `keys`, in batches of `size` values. */
function values(lengths: readonly number[], keys: number, size: number): Change[][] {
  const all = numberedKeys(keys);
  return inBatches(
    lengths.map((length, i): Change => [all[i % keys]!, noise(i, length)]),
    size,
  );
}

function inBatches(changes: readonly Change[], size: number): Change[][] {
  return range(0, Math.ceil(changes.length / size) - 1).map((i) => changes.slice(i * size, (i + 1) * size));
}

/** Each key is a prefix of the longer ones. The last one has the greatest length of the contract. */
function keys(lengths: readonly number[]): Change[][] {
  const all = lengths.map((length): Key => ({ cf: 'default', bytes: noise(1, length) }));
  const deletions = all.filter((_, i) => i % 2 === 1).map((key): Change => [key, undefined]);
  return [...all.map((key, i): Change[] => [[key, noise(i, 10)]]), deletions];
}

/** Many long keys come and go in a scattered order, so that a tree grows and shrinks by several levels. */
function growAndShrink(count: number, size: number): Change[][] {
  const all = range(1, count).map((i): Key => ({ cf: 'default', bytes: noise(i, 120) }));
  const puts = all.map((key, i): Change => [key, noise(-i, 60)]);
  const deletions = all.map((_, i): Change => [all[(7 * i) % count]!, undefined]).slice(3);
  return inBatches([...puts, ...deletions], size);
}

interface Case {
  readonly memoryBytes: number;
  /** The engine restarts after so many batches. */
  readonly restartAfter: number;
  readonly readers?: number;
  batches(): Change[][];
}

const CASES: readonly Case[] = [
  { memoryBytes: 16 * KIB, restartAfter: 4, batches: () => values([...around(14, 15, 16), 70_000, 140_000, 1], 5, 1) },
  { memoryBytes: 1024 * KIB, restartAfter: 3, batches: () => values([...around(16), 9, 2 ** 21 + 1, 9], 6, 1) },
  { memoryBytes: 16 * KIB, restartAfter: 7, batches: () => keys([...around(7, 8), 1000, ...around(11, 12), 8 * KIB]) },
  { memoryBytes: 64 * KIB, restartAfter: 35, batches: () => values(range(0, 1100), 128, 8) },
  { memoryBytes: 4096 * KIB, restartAfter: 300, batches: () => values(range(0, 599), 300, 1) },
  { memoryBytes: 64 * KIB, restartAfter: 25, batches: () => values([2048, 4096, 8192].flatMap(below), 10, 1) },
  { memoryBytes: 16 * KIB, restartAfter: 35, readers: 2, batches: () => growAndShrink(1200, 30) },
  // The numbers of changes in a batch, and of entries in a page, are lengths too.
  { memoryBytes: 1024 * KIB, restartAfter: 1, batches: () => values(Array<number>(1200).fill(1), 1200, 600) },
  { memoryBytes: 16_384 * KIB, restartAfter: 1, batches: () => values(Array<number>(2 ** 16 + 9).fill(2), 4, 2 ** 17) },
];

async function runCase(
  context: ScenarioContext,
  { memoryBytes, restartAfter, readers = 0, batches }: Case,
  number: number,
) {
  const all = batches();
  const shape = {
    memoryBytes,
    keys: sortKeys([...new Set(all.flat().map(([key]) => key))]),
    writers: 1,
    syncOneIn: 1,
    readers,
    drawBatch: (_: unknown, step: number) => all[step - 1]!,
  };
  const run = new EngineRun(context, shape, number);
  await run.recover();
  for (let step = 1; step <= all.length; step++) {
    run.beginStep(step);
    await run.work();
    if (step % restartAfter !== 0 && step < all.length) continue;
    // After a crash the batches often come from a log, and after a close from files of another format.
    run.losePower();
    await run.recover();
  }
  await run.close();
  await run.recover();
  await run.checkSnapshot();
}

export const lengths = gradedTest('lab7a', 'lengths', {
  ...ABOUT,
  title: 'Keys, values and batches of all lengths survive, even values of more than 64 KiB',
  points: 5,
  seeds: 1,
  references: 'Petrov, Database Internals (2019), chapter 3',
  docsAnchor: 'the-engine',
  maxMilliseconds: 600_000,
  async run(context) {
    for (const [number, one] of CASES.entries()) await context.part(() => runCase(context, one, number));
  },
});
