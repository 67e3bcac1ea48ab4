/** Goal: a snapshot that stays open during many writes reads its own state, and does not harm other readers. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';

import { ClassicLevel } from 'classic-level';

import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import type { EngineIterator, EngineSnapshot, IteratorRange } from '#kit/engine';
import { NO_SYNC, put as putText, remove } from '#kit/engines/conformance/engine-helpers';

import { LevelEngine } from './level-engine';

let directory: string;
let engine: LevelEngine;

beforeEach(async () => {
  directory = folderForTest();
  engine = new LevelEngine({ directory });
  await engine.open();
  afterTest(() => engine.close());
  afterTest(() => jest.restoreAllMocks());
});

/** Writes a value that cannot be compressed, and whose first byte is `version`. */
function put(key: string, version: number, bytes: number, cf = 'lock'): Promise<void> {
  const value = randomBytes(bytes).fill(version, 0, 1);
  return engine.write([{ type: 'put', cf, key: bytesOf(key), value }], NO_SYNC);
}

async function rest(iterator: EngineIterator): Promise<string> {
  const entry = await iterator.next();
  return entry === undefined ? '' : `${String.fromCharCode(...entry.key)}${entry.value[0]} ${await rest(iterator)}`;
}

test('compactions keep no versions for an open snapshot, which LevelDB could return in the wrong order', async () => {
  const opened = jest.spyOn(ClassicLevel.prototype, 'open');
  await engine.close();
  await (engine = new LevelEngine({ directory })).open();
  const database = opened.mock.contexts[0] as ClassicLevel<Uint8Array, Uint8Array>;
  const all = [Uint8Array.of(0), Uint8Array.of(255)] as const;
  await put('k', 0, 10);
  const reader = engine.snapshot();
  for (let version = 1; version <= 6; version++) await put('k', version, 1_000_000);
  await database.compactRange(...all);
  await put('k', 7, 10);
  await database.compactRange(...all);
  expect(await database.approximateSize(...all)).toBeLessThan(500_000);
  expect((await reader.get('lock', bytesOf('k')))![0]).toBe(0);
});

test.each([10, 300_000])('a snapshot with values of %d bytes reads the same after large writes', async (bytes) => {
  for (const key of 'bcdefghijklm') await put(key, 1, bytes);
  for (const cf of ['default', 'write']) await put('c', 1, 1, cf);
  const bounds = [undefined, ...['a', 'c', 'cc', 'm', 'z'].map(bytesOf)];
  const ranges = bounds.flatMap((start) =>
    bounds.flatMap((end) => [false, true].map((isDescending) => ({ start, end, isDescending }) as IteratorRange)),
  );
  const readAll = (reader: EngineSnapshot): Promise<unknown[]> =>
    Promise.all([
      ...ranges.map((range) => rest(reader.iterator('lock', range))),
      ...Array.from('abcz').map(async (key) => (await reader.get('lock', bytesOf(key)))?.[0]),
    ]);
  const reader = engine.snapshot();
  const before = await readAll(reader);
  const begun = reader.iterator('lock');
  await begun.next();
  for (const key of 'aclz') await put(key, 2, 1_500_000);
  expect(await readAll(reader)).toEqual(before);
  expect(await rest(begun)).toBe('c1 d1 e1 f1 g1 h1 i1 j1 k1 l1 m1 ');
});

/** Fills the memtable, so that all open snapshots are pinned. */
async function pinSnapshots(): Promise<void> {
  for (let i = 0; i < 2; i++) await put('filler', 0, 4_200_000, 'raft');
}

describe('a pinned snapshot with 1,000 tombstones between the keys a and z', () => {
  const deleted = Array.from({ length: 1_000 }, (_, i) => `k${1_000 + i}`);
  let reader: EngineSnapshot;
  /** The targets of the seeks, which run on the event loop. */
  let seeks: string[];

  const seeksOverTombstones = (): string[] => seeks.filter((key) => key > 'a' && key < 'z');

  beforeEach(async () => {
    const keys = ['a', ...deleted, 'z'];
    await engine.write(
      keys.map((key) => putText(key, 'old')),
      NO_SYNC,
    );
    await engine.write(
      deleted.map((key) => remove(key)),
      NO_SYNC,
    );
    reader = engine.snapshot();
    const iterators = jest.spyOn(ClassicLevel.prototype, 'iterator');
    await pinSnapshots();
    seeks = [];
    const prototype = Object.getPrototypeOf(iterators.mock.results[0]!.value) as { seek(key: Uint8Array): void };
    const { seek } = prototype;
    jest.spyOn(prototype, 'seek').mockImplementation(function (this: object, key) {
      seeks.push(String.fromCharCode(...key.subarray(1)));
      seek.call(this, key);
    });
  });

  test('does not seek for the get of a key that was not written since', async () => {
    for (const key of deleted) assert.equal(await reader.get('default', bytesOf(key)), undefined);
    expect(await reader.get('default', bytesOf('a'))).toEqual(bytesOf('old'));
    expect(seeks).toEqual([]);
  });

  test('steps over them only once for the gets of keys that were written since', async () => {
    await engine.write(
      deleted.map((key) => putText(key, 'new')),
      NO_SYNC,
    );
    for (const key of deleted.toReversed()) assert.equal(await reader.get('default', bytesOf(key)), undefined);
    expect(seeksOverTombstones()).toHaveLength(1);
  });

  test('steps over them only once for the scans that begin among them', async () => {
    for (const key of deleted.slice(0, 20).map(bytesOf)) {
      expect((await reader.iterator('default', { start: key }).next())?.key).toEqual(bytesOf('z'));
      expect((await reader.iterator('default', { end: key, isDescending: true }).next())?.key).toEqual(bytesOf('a'));
    }
    expect(seeksOverTombstones()).toHaveLength(1);
  });

  test('does not seek over them when a scan continues', async () => {
    const iterator = reader.iterator('default', { start: bytesOf('a'), expected: 1 });
    await iterator.next();
    await reader.iterator('default', { start: bytesOf('z') }).next();
    expect((await iterator.next())?.key).toEqual(bytesOf('z'));
    expect(seeksOverTombstones()).toEqual([]);
  });
});

test.each([0, 1, 2, 3])(
  'pinned snapshots read their own state among concurrent writes and reads (%d)',
  async (seed) => {
    let state = seed + 1;
    const draw = (count: number): number => (state = (state * 48_271) % 2_147_483_647) % count;
    const keys = Array.from('abcdefghijklmnop');
    const model = new Map<string, number>();
    const write = (): Promise<void> => {
      const [key, version] = [keys[draw(keys.length)]!, draw(200)];
      if (version % 2 === 0) model.set(key, version);
      else model.delete(key);
      return model.has(key)
        ? put(key, version, 1)
        : engine.write([{ type: 'delete', cf: 'lock', key: bytesOf(key) }], NO_SYNC);
    };
    const readers: [EngineSnapshot, Map<string, number>][] = [];
    for (let i = 0; i < 8; i++) {
      readers.push([engine.snapshot(), new Map(model)]);
      await Promise.all([write(), write(), write()]);
    }
    await pinSnapshots();
    const read = async (): Promise<void> => {
      const [reader, values] = readers[draw(readers.length)]!;
      const [start, end, isDescending] = [keys[draw(keys.length)]!, keys[draw(keys.length)]!, draw(2) === 0];
      const inRange = keys.filter((key) => values.has(key) && key >= start && key < end);
      const expected = (isDescending ? inRange.toReversed() : inRange).map((key) => `${key}${values.get(key)} `);
      const range = { start: bytesOf(start), end: bytesOf(end), isDescending, expected: 1 };
      assert.equal(await rest(reader.iterator('lock', range)), expected.join(''));
      assert.equal((await reader.get('lock', bytesOf(start)))?.[0], values.get(start));
    };
    for (let i = 0; i < 30; i++) await Promise.all([write(), ...Array.from({ length: 10 }, read)]);
  },
);
