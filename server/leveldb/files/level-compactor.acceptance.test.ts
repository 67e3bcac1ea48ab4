/** Goal: deleted data leave the disk without further writes. Method: real files, and a short delay. */
import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ClassicLevel } from 'classic-level';

import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import { NO_SYNC } from '#kit/engines/conformance/engine-helpers';

import { LevelEngine } from '../level-engine';
import { LevelCompactor } from './level-compactor';

const MIB = 1024 * 1024;
const VALUE = randomBytes(MIB / 4);

let directory: string;
let engine: LevelEngine;

beforeEach(() => {
  directory = folderForTest();
  afterTest(() => engine.close());
  afterTest(() => jest.restoreAllMocks());
});

async function open(compactsAfterMs: number): Promise<void> {
  engine = new LevelEngine({ directory, compactsAfterMs });
  await engine.open();
}

async function fill(mebibytes: number): Promise<Uint8Array[]> {
  const keys = Array.from({ length: 4 * mebibytes }, (_, i) => bytesOf(`key ${1_000 + i}`));
  for (const key of keys) await engine.write([{ type: 'put', cf: 'default', key, value: VALUE }], NO_SYNC);
  return keys;
}

function remove(keys: readonly Uint8Array[]): Promise<void> {
  return engine.write(
    keys.map((key) => ({ type: 'delete', cf: 'default', key })),
    NO_SYNC,
  );
}

function diskBytes(): number {
  const bytesIn = (name: string): number => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
  return readdirSync(directory).reduce((sum, name) => sum + bytesIn(name), 0);
}

async function shrunk(): Promise<number> {
  while (diskBytes() >= MIB) await sleep(20);
  return diskBytes();
}

test('a large range is compacted in pieces, and its other keys stay', async () => {
  await open(10);
  const compactRange = jest.spyOn(ClassicLevel.prototype, 'compactRange');
  const keys = await fill(44);
  await remove(keys.toSpliced(50, 1));
  expect(await shrunk()).toBeLessThan(MIB);
  expect(compactRange.mock.calls.filter(([start, end]) => start !== end).length).toBeGreaterThan(1);
  expect(Buffer.compare((await engine.snapshot().get('default', keys[50]!))!, VALUE)).toBe(0);
});

test('a compaction that has lasted for an hour does not delay the next one', async () => {
  await open(10);
  const now = performance.now.bind(performance);
  const compactRange = jest.spyOn(ClassicLevel.prototype, 'compactRange');
  jest.spyOn(performance, 'now').mockImplementation(() => now() + compactRange.mock.calls.length * 3_600_000);
  for (let round = 0; round < 2; round++) {
    await remove(await fill(6));
    expect(await shrunk()).toBeLessThan(MIB);
  }
});

test('space that a reader still needs comes back when it closes', async () => {
  await open(10);
  const keys = await fill(6);
  const reader = engine.snapshot();
  await remove(keys);
  await sleep(300);
  reader.close();
  expect(await shrunk()).toBeLessThan(MIB);
});

test('space comes back after a restart that came before the compaction', async () => {
  await open(3_600_000);
  await remove(await fill(6));
  await engine.close();
  await open(10);
  expect(await shrunk()).toBeLessThan(MIB);
});

test('a few deletes do not rewrite the many keys between them', async () => {
  await open(10);
  const compactRange = jest.spyOn(ClassicLevel.prototype, 'compactRange');
  const approximateSize = jest.spyOn(ClassicLevel.prototype, 'approximateSize').mockResolvedValue(1_000 * MIB);
  await remove(await fill(1));
  while (approximateSize.mock.calls.length === 0) await sleep(10);
  await sleep(100);
  expect([approximateSize.mock.calls.length, compactRange.mock.calls.length]).toEqual([1, 0]);
});

test('a truncated Raft log is compacted only when its appends have ended', async () => {
  const pauses: (() => void)[] = [];
  const pause = (): Promise<void> => new Promise((resolve) => pauses.push(resolve));
  const stepped = jest.spyOn(LevelCompactor.prototype as unknown as { pause: typeof pause }, 'pause');
  stepped.mockImplementation(pause);
  const compactRange = jest.spyOn(ClassicLevel.prototype, 'compactRange');
  await open(10);
  const entry = (index: number) => ({ cf: 'raft', key: bytesOf(`entry ${index}`) });
  const append = (index: number) => engine.write([{ type: 'put', ...entry(index), value: VALUE }], NO_SYNC);
  const indexes = [1, 2, 3, 4, 5, 6];
  for (const index of indexes) await append(index);
  await engine.write(
    indexes.map((index) => ({ type: 'delete', ...entry(index) })),
    NO_SYNC,
  );
  for (const index of [7, 8]) {
    await append(index);
    pauses.pop()!();
    while (pauses.length === 0) await sleep(1);
  }
  expect(compactRange).not.toHaveBeenCalled();
  stepped.mockRestore();
  pauses.pop()!();
  while (compactRange.mock.calls.length === 0) await sleep(1);
});
