/**
 * Goal: while LevelDB cannot open a table, a read gives the right result or an error, and never the older entries
 * behind that table. Method: rename a table that LevelDB has not opened yet, and compare all reads with a model.
 */
import assert from 'node:assert/strict';
import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';

import { ClassicLevel } from 'classic-level';

import { afterTest, folderForTest } from '#harness/testing/fixtures';

import type { Database, LevelEntries, LevelRange } from './level-database';
import { LevelSnapshot } from './level-snapshot';

const KEY_COUNT = 40;
const KEYS = Array.from({ length: KEY_COUNT }, (_, key) => key);
const ALL = { gte: Uint8Array.of(0), lt: Uint8Array.of(KEY_COUNT) };

let directory: string;
let database: Database;
/** Describes the value of each key. */
let model: Map<number, string>;

beforeEach(async () => {
  directory = folderForTest();
  model = new Map();
  await open();
  afterTest(() => database.close());
  afterTest(() => jest.restoreAllMocks());
});

async function open(): Promise<void> {
  database = new ClassicLevel(directory, { keyEncoding: 'view', valueEncoding: 'view', writeBufferSize: 2 ** 26 });
  await database.open();
}

function describeValue(value: Uint8Array | undefined): string | undefined {
  return value && `${value.length} times ${value[0]}`;
}

/** Writes one table. Each key gets a value of `bytesOf(key)` bytes, or is deleted if that is 0. */
async function writeTable(version: number, keys: readonly number[], bytesOf: (key: number) => number): Promise<void> {
  for (const key of keys) {
    const value = new Uint8Array(bytesOf(key)).fill(version);
    if (value.length === 0) {
      model.delete(key);
      await database.del(Uint8Array.of(key));
    } else {
      model.set(key, describeValue(value)!);
      await database.put(Uint8Array.of(key), value);
    }
  }
  // An empty range only flushes the memtable.
  await database.compactRange(Uint8Array.of(255), Uint8Array.of(255));
}

/** Opens the database again, so that no table is open, and hides one. @returns a function that brings it back */
async function hideTable(choose: (oldestFirst: string[]) => string): Promise<() => void> {
  await database.close();
  await open();
  const tables = readdirSync(directory).filter((name) => name.endsWith('.ldb'));
  const table = join(directory, choose(tables.sort()));
  renameSync(table, `${table}.hidden`);
  return () => renameSync(`${table}.hidden`, table);
}

function snapshotOf({ isPinned }: { readonly isPinned: boolean }): LevelSnapshot {
  const snapshot = new LevelSnapshot(database);
  if (isPinned) snapshot.pin();
  return snapshot;
}

function expectedEntries({ gte, lt, reverse }: LevelRange): string[] {
  const keys = KEYS.filter((key) => model.has(key) && key >= gte[0]! && key < lt[0]!);
  return (reverse ? keys.toReversed() : keys).map((key) => `${key}: ${model.get(key)}`);
}

/** Adds the entries to `found` as soon as they are returned, so that a later error does not hide them. */
async function readInto(found: string[], entries: LevelEntries, size: number): Promise<string[]> {
  for (let part = await entries.nextv(size); part.length > 0; part = await entries.nextv(size))
    found.push(...part.map(([key, value]) => `${key[0]}: ${describeValue(value)}`));
  return found;
}

const CASES = [10, 100_000, 600_000].flatMap((bytes) =>
  [false, true].flatMap((reverse) => [false, true].map((isPinned) => ({ bytes, reverse, isPinned }))),
);

test.each(CASES)('a scan fails instead of returning old values (%j)', async ({ bytes, reverse, isPinned }) => {
  await writeTable(1, KEYS.slice(0, 12), () => bytes);
  await writeTable(2, KEYS.slice(0, 12), (key) => key % 2);
  await hideTable((tables) => tables.at(-1)!);
  for (const size of [1, 2, 8, 12, 1_000]) {
    const entries = snapshotOf({ isPinned }).entries({ ...ALL, reverse });
    await expect(entries.nextv(size)).rejects.toThrow('IO error');
    await expect(entries.nextv(size)).rejects.toThrow('IO error');
  }
});

test.each([false, true])('a get fails instead of returning an old value or none (pinned: %j)', async (isPinned) => {
  await writeTable(1, [1, 2, 5], () => 1);
  await writeTable(2, [1, 2, 3], (key) => key % 2);
  await hideTable((tables) => tables.at(-1)!);
  const snapshot = snapshotOf({ isPinned });
  const get = async (key: number): Promise<unknown> => snapshot.get(Uint8Array.of(key));
  for (const key of [3, 3, 2, 1]) await expect(get(key)).rejects.toThrow('IO error');
});

test('a scan that has failed continues without a gap once the table can be opened', async () => {
  await writeTable(1, KEYS.slice(0, 20), () => 1);
  await writeTable(2, KEYS.slice(20), () => 1);
  const restore = await hideTable((tables) => tables.at(-1)!);
  const range = { ...ALL, reverse: false };
  const entries = snapshotOf({ isPinned: false }).entries(range);
  const found: string[] = [];
  await expect(readInto(found, entries, 8)).rejects.toThrow('IO error');
  expect(found).toEqual(expectedEntries(range).slice(0, 16));
  restore();
  expect(await readInto(found, entries, 8)).toEqual(expectedEntries(range));
});

test('a scan of large values repeats only its first fetch', async () => {
  await writeTable(1, KEYS, () => 100_000);
  const iterators = jest.spyOn(database, 'iterator');
  const range = { ...ALL, reverse: false };
  expect(await readInto([], snapshotOf({ isPinned: false }).entries(range), 1_000)).toEqual(expectedEntries(range));
  const counts = iterators.mock.results.map(({ value }) => (value as { count: number }).count);
  expect(counts.slice(1).reduce((sum, count) => sum + count)).toBe(KEY_COUNT);
});

test('a scan of a closed snapshot fails', async () => {
  await writeTable(1, KEYS, () => 1);
  const snapshot = snapshotOf({ isPinned: false });
  const entries = snapshot.entries({ ...ALL, reverse: false });
  await entries.nextv(8);
  snapshot.close();
  await expect(entries.nextv(8)).rejects.toMatchObject({ code: 'ReaderClosed' });
});

test.each(KEYS.slice(0, 20))('with a random table hidden, each read is right or fails (seed %d)', async (seed) => {
  let state = 7_919 * (seed + 1);
  const draw = (count: number): number => (state = (state * 48_271) % 2_147_483_647) % count;
  const sizes = seed % 2 === 0 ? [0, 1, 100] : [0, 0, 0, 1, 1, 100, 100, 100, 90_000, 600_000];
  for (let version = 1; version <= 5; version++) {
    const first = draw(KEY_COUNT);
    await writeTable(version, KEYS.slice(first, first + 1 + draw(25)), () => sizes[draw(sizes.length)]!);
  }
  const restore = await hideTable((tables) => tables[draw(tables.length)]!);

  const get = async (snapshot: LevelSnapshot): Promise<void> => {
    const key = draw(KEY_COUNT);
    assert.equal(describeValue(await snapshot.get(Uint8Array.of(key))), model.get(key), `the value of ${key}`);
  };
  const scan = async (snapshot: LevelSnapshot): Promise<void> => {
    const start = draw(KEY_COUNT);
    const range = { gte: Uint8Array.of(start), lt: Uint8Array.of(start + draw(KEY_COUNT)), reverse: draw(2) === 0 };
    const expected = expectedEntries(range);
    const found: string[] = [];
    const reading = readInto(found, snapshot.entries(range), [1, 2, 3, 8, 1_000][draw(5)]!);
    // Some snapshots are pinned while their first fetch is in flight.
    if (draw(4) === 0) snapshot.pin();
    await reading.finally(() => assert.deepEqual(found, expected.slice(0, found.length)));
    assert.deepEqual(found, expected);
  };
  const readAtRandom = async (failed: (error: Error) => void): Promise<void> => {
    for (let i = 0; i < 15; i++) {
      const snapshot = snapshotOf({ isPinned: draw(2) === 0 });
      for (let j = 0; j < 3; j++) await (draw(2) === 0 ? get : scan)(snapshot).catch(failed);
      snapshot.close();
    }
  };

  await readAtRandom((error) => assert.match(error.message, /^IO error/));
  restore();
  await readAtRandom(assert.ifError);
});
