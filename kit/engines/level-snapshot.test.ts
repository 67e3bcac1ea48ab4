/** Goal: a snapshot that stays open during many writes reads its own state, and does not harm other readers. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { ClassicLevel } from 'classic-level';

import { bytesOf } from '#kit/bytes';
import type { EngineIterator, EngineSnapshot, IteratorRange } from '#kit/engine';

import { NO_SYNC } from './conformance/engine-helpers';
import { LevelEngine } from './level-engine';

let directory: string;
let engine: LevelEngine;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'typekv-snapshot-'));
  engine = new LevelEngine({ directory });
  await engine.open();
});

afterEach(async () => {
  jest.restoreAllMocks();
  await engine.close();
  rmSync(directory, { recursive: true });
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
      ...[...'abcz'].map(async (key) => (await reader.get('lock', bytesOf(key)))?.[0]),
    ]);
  const reader = engine.snapshot();
  const before = await readAll(reader);
  const begun = reader.iterator('lock');
  await begun.next();
  for (const key of 'aclz') await put(key, 2, 1_500_000);
  expect(await readAll(reader)).toEqual(before);
  expect(await rest(begun)).toBe('c1 d1 e1 f1 g1 h1 i1 j1 k1 l1 m1 ');
});
