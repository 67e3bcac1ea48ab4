/** Lengths at which a field of one or two bytes overflows, a varint grows, or a record just fills a page. */
import { gradedTest } from '#grader/catalogue/define-test';
import type { ScenarioContext } from '#harness/scenario/context';

import { noise } from './scenarios/batch-workload';
import { EngineRun } from './scenarios/model/engine-run';
import { type Change, type Key, numberedKeys, sortKeys } from './scenarios/model/shape';
import { ABOUT } from './rounds';

const KIB = 1024;
const MIB = 1024 * KIB;

type Batch = Change[];

interface Case {
  readonly memoryBytes: number;
  readonly batchesPerCrash: number;
  readonly readers?: number;
  makeBatches(): Batch[];
}

const CASES: readonly Case[] = [
  // Values that fill the engine's memory, with lengths that outgrow two bytes.
  {
    memoryBytes: 16 * KIB,
    batchesPerCrash: 4,
    makeBatches: () => putValues([...around(16 * KIB, 32 * KIB, 64 * KIB), 70_000, 140_000, 1], { keyCount: 5 }),
  },
  // A value whose length needs a varint of four bytes, between two short values.
  {
    memoryBytes: MIB,
    batchesPerCrash: 3,
    makeBatches: () => putValues([...around(64 * KIB), 9, 2 * MIB + 1, 9], { keyCount: 6 }),
  },
  // Keys up to the greatest length that the contract allows.
  {
    memoryBytes: 16 * KIB,
    batchesPerCrash: 7,
    makeBatches: () => putAndDeleteKeys([...around(128, 256), 1000, ...around(2 * KIB, 4 * KIB), 8 * KIB]),
  },
  // Values of every short length, which together exceed the memory.
  {
    memoryBytes: 64 * KIB,
    batchesPerCrash: 35,
    makeBatches: () => putValues(range(0, 1100), { keyCount: 128, batchSize: 8 }),
  },
  // Batches of every short length, which all fit into the memory.
  {
    memoryBytes: 4 * MIB,
    batchesPerCrash: 300,
    makeBatches: () => putValues(range(0, 599), { keyCount: 300 }),
  },
  // Values that just fill a page of a usual size.
  {
    memoryBytes: 64 * KIB,
    batchesPerCrash: 25,
    makeBatches: () => putValues([2 * KIB, 4 * KIB, 8 * KIB].flatMap(nearlyFullPage), { keyCount: 10 }),
  },
  // A tree that grows and shrinks by several levels while it is read.
  {
    memoryBytes: 16 * KIB,
    batchesPerCrash: 35,
    readers: 2,
    makeBatches: () => growAndShrink({ keyCount: 1200, batchSize: 30 }),
  },
  // More changes in a batch, and more entries in a page, than one byte can count.
  {
    memoryBytes: MIB,
    batchesPerCrash: 1,
    makeBatches: () => putValues(equalLengths({ count: 1200, bytes: 1 }), { keyCount: 1200, batchSize: 600 }),
  },
  // One batch with more changes than two bytes can count.
  {
    memoryBytes: 16 * MIB,
    batchesPerCrash: 1,
    makeBatches() {
      const count = 2 ** 16 + 9;
      return putValues(equalLengths({ count, bytes: 2 }), { keyCount: 4, batchSize: count });
    },
  },
];

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

function around(...boundaries: number[]): number[] {
  return boundaries.flatMap((boundary) => [boundary - 1, boundary, boundary + 1]);
}

/** A header of unknown size shares the page with the value, so any of these lengths may fill it exactly. */
function nearlyFullPage(pageBytes: number): number[] {
  const headerBytesMax = 48;
  return range(pageBytes - headerBytesMax, pageBytes + 1);
}

function equalLengths({ count, bytes }: { count: number; bytes: number }): number[] {
  return Array<number>(count).fill(bytes);
}

interface Counts {
  readonly keyCount: number;
  /** The number of changes per batch. The default is 1. */
  readonly batchSize?: number;
}

/** Puts one value of each length. The keys take turns. */
function putValues(valueLengths: readonly number[], { keyCount, batchSize }: Counts): Batch[] {
  const keys = numberedKeys(keyCount);
  const puts = valueLengths.map((length, i): Change => [keys[i % keyCount]!, noise(i, length)]);
  return inBatches(puts, batchSize);
}

/** Puts one key of each length, and then deletes every second key. Each key is a prefix of the longer ones. */
function putAndDeleteKeys(keyLengths: readonly number[]): Batch[] {
  const valueBytes = 10;
  const keys = keyLengths.map((length): Key => ({ cf: 'default', bytes: noise(1, length) }));
  const puts = keys.map((key, i): Change => [key, noise(i, valueBytes)]);
  const deletions = keys.filter((_, i) => i % 2 === 1).map(deletion);
  return [...inBatches(puts), deletions];
}

/** Puts long keys in a scattered order, and then deletes all but three of them in another order. */
function growAndShrink({ keyCount, batchSize }: Counts): Batch[] {
  const keyBytes = 120;
  const valueBytes = 60;
  const keys = range(1, keyCount).map((i): Key => ({ cf: 'default', bytes: noise(i, keyBytes) }));
  const puts = keys.map((key, i): Change => [key, noise(-i, valueBytes)]);
  // Steps of 7 reach each key once, as long as `keyCount` is no multiple of 7.
  const reordered = keys.map((_, i) => keys[(7 * i) % keyCount]!);
  const deletions = reordered.slice(3).map(deletion);
  return inBatches([...puts, ...deletions], batchSize);
}

function deletion(key: Key): Change {
  return [key, undefined];
}

function inBatches(changes: readonly Change[], batchSize = 1): Batch[] {
  const batches: Batch[] = [];
  for (let start = 0; start < changes.length; start += batchSize) batches.push(changes.slice(start, start + batchSize));
  return batches;
}

async function runCase(context: ScenarioContext, testCase: Case, number: number): Promise<void> {
  const { memoryBytes, batchesPerCrash, readers = 0 } = testCase;
  const batches = testCase.makeBatches();
  const usedKeys = new Set(batches.flat().map(([key]) => key));
  const shape = {
    memoryBytes,
    keys: sortKeys([...usedKeys]),
    writers: 1,
    syncOneIn: 1,
    readers,
    drawBatch: (_: unknown, step: number) => batches[step - 1]!,
  };
  const run = new EngineRun(context, shape, number);
  await run.recover();
  for (let step = 1; step <= batches.length; step++) {
    run.beginStep(step);
    await run.work();
    const isLast = step === batches.length;
    if (isLast || step % batchesPerCrash === 0) {
      run.losePower();
      await run.recover();
    }
  }
  // After a crash the batches often come from a log, and after a close from files of another format.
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
    for (const [number, testCase] of CASES.entries()) await context.part(() => runCase(context, testCase, number));
  },
});
