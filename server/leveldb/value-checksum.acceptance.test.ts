/**
 * Goal: no read returns bytes that were not written. Method: change a table while the engine is open, and read it in
 * each way that the engine has.
 */
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import type { EngineSnapshot, KeyValue } from '#kit/engine';
import { put, remove, SYNC } from '#kit/engines/conformance/engine-helpers';

import { checkTableFile } from './files/database-files';
import { MEMTABLE_BYTES } from './files/level-log';
import { LevelEngine, type LevelEngineOptions } from './level-engine';
import { withLevel } from './testing/old-database';
import { hasValidChecksum, withChecksum } from './value-checksum';

let folder: string;
let directory: string;
let engine: LevelEngine | undefined;

beforeEach(() => {
  folder = folderForTest();
  directory = join(folder, 'store');
  afterTest(() => engine?.close());
});

async function reopen(options: Partial<LevelEngineOptions> = {}): Promise<LevelEngine> {
  await engine?.close();
  engine = new LevelEngine({ directory, ...options });
  await engine.open();
  return engine;
}

/** Bytes that depend only on the seed, and that LevelDB cannot compress. */
function noise(seed: string, length: number): Buffer {
  return createHash('shake256', { outputLength: length }).update(seed).digest();
}

const newestTable = (): string => readdirSync(directory).findLast((name) => name.endsWith('.ldb'))!;

/** @param change modifies the bytes of the newest table */
function changeTable(change: (bytes: Buffer) => void): void {
  const bytes = readFileSync(join(directory, newestTable()));
  change(bytes);
  writeFileSync(join(directory, newestTable()), bytes, { flag: 'r+' });
}

async function scanAll(snapshot: EngineSnapshot, isDescending = false): Promise<KeyValue[]> {
  const iterator = snapshot.iterator('default', { isDescending });
  const entries: KeyValue[] = [];
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next()) entries.push(entry);
  return entries;
}

test('a value is stored with the CRC-32 of its key and itself, which begins with the length of the key', () => {
  expect(Buffer.from(withChecksum(bytesOf('1234'), bytesOf('56789'))).toString('hex')).toBe('35363738392a681896');
  const stored = withChecksum(bytesOf('1234'), bytesOf('56789'));
  expect(hasValidChecksum(bytesOf('12345'), stored.subarray(1))).toBe(false);
});

test('values of all lengths come back unchanged, even if one batch has them all', async () => {
  const lengths = [0, 1, 4, 65_531, 65_532, 65_533, 200_000];
  const values = [new Uint8Array(new ArrayBuffer(0)), ...lengths.map((length) => new Uint8Array(noise('', length)))];
  const entries = values.map((value, i) => ({ key: Uint8Array.of(i), value }));
  const opened = await reopen();
  await opened.write(
    entries.map((entry) => ({ type: 'put', cf: 'default', ...entry })),
    SYNC,
  );
  const hex = ({ value }: KeyValue): string => Buffer.from(value).toString('hex');
  expect((await scanAll(opened.snapshot())).map(hex)).toEqual(entries.map(hex));
});

const READS = {
  'a get': (snapshot: EngineSnapshot) => snapshot.get('default', bytesOf('alice')),
  'a scan': (snapshot: EngineSnapshot) => scanAll(snapshot),
  'a descending scan': (snapshot: EngineSnapshot) => scanAll(snapshot, true),
};

describe.each([false, true])('with a snapshot that is pinned: %s', (isPinned) => {
  test.each(Object.entries(READS))('%s of a changed value stops the engine', async (_, read) => {
    await (await reopen()).write([put('alice', 'balance=100')], SYNC);
    const damaged = jest.fn();
    const opened = await reopen({ damaged });
    const snapshot = opened.snapshot();
    changeTable((bytes) => bytes.write('9', bytes.indexOf('=100') + 1));
    if (isPinned) for (const value of ['x'.repeat(MEMTABLE_BYTES), '']) await opened.write([put('alice', value)], SYNC);
    const message = `the database in ${directory} cannot be used: a key or its value is damaged`;
    const error = expect.objectContaining({ code: 'DiskError', message: expect.stringContaining(message) });
    await expect(read(snapshot)).rejects.toEqual(error);
    await expect(opened.write([put('bob', '1')], SYNC)).rejects.toEqual(error);
    expect(damaged.mock.calls).toEqual([[error]]);
  });
});

test.each(['', 'abc', 'balance=900????'])(
  'the stored bytes %j in valid files keep the engine from opening again',
  async (stored) => {
    await (await reopen()).close();
    await withLevel(directory, (database) => database.put(bytesOf('\x01alice'), bytesOf(stored)));
    await expect(READS['a get']((await reopen()).snapshot())).rejects.toThrow('checksum does not match');
    await expect(reopen()).rejects.toThrow('damage was found earlier: a key or its value is damaged');
  },
);

test.each(Object.entries(READS))('%s of an entry that LevelDB cannot parse stops the engine', async (_, read) => {
  await (await reopen()).write([put('alice', 'balance=100'), put('bob', '')], SYNC);
  const opened = await reopen();
  // The type of an entry follows its key, and is 0 or 1.
  changeTable((bytes) => bytes.writeUInt8(5, bytes.indexOf('alice') + 5));
  await expect(read(opened.snapshot())).rejects.toThrow('a table is damaged: Corruption');
  await expect(opened.write([put('bob', '1')], SYNC)).rejects.toThrow('a table is damaged');
});

test('after a flipped bit in a key, sequence number, type or value, reads return only written entries', async () => {
  const keys = Array.from({ length: 8 }, (_, i) => Buffer.concat([Uint8Array.of(i), noise(`key ${i}`, 8)]));
  const written = new Set<string>();
  const hex = ({ key, value }: KeyValue): string => Buffer.concat([key, value]).toString('hex');
  for (const round of ['old', 'new']) {
    const entries = keys.map((key, i) => ({ key, value: noise(`${round} ${i}`, 200) }));
    for (const entry of entries) written.add(hex(entry));
    const puts = entries.map((entry) => ({ type: 'put', cf: 'default', ...entry }) as const);
    await (await reopen()).write([...puts, ...(round === 'new' ? [remove(keys[3]!)] : [])], SYNC);
  }
  const intact = (await scanAll((await reopen()).snapshot())).map(hex);
  await engine!.close();
  const original = directory;
  const outcomes = new Set<string>();

  for (let seed = 0; seed < 60; seed++) {
    directory = join(folder, `copy-${seed}`);
    cpSync(original, directory, { recursive: true });
    const snapshot = (await reopen()).snapshot();
    const [which, offset, bit] = noise(`flip ${seed}`, 3);
    const key = keys[which! % keys.length]!;
    // The lengths before the key stay intact, because LevelDB can crash if they are wrong.
    changeTable((bytes) => void (bytes[bytes.indexOf(key) + (offset! % (key.length + 8 + 3))]! ^= 1 << (bit! % 8)));
    const value = await snapshot.get('default', key).catch(() => undefined);
    const scanned = await scanAll(snapshot).then(
      (entries) => entries.map(hex),
      () => undefined,
    );
    const returned = [...(scanned ?? []), ...(value === undefined ? [] : [hex({ key, value })])];
    expect({ seed, changed: returned.filter((entry) => !written.has(entry)) }).toEqual({ seed, changed: [] });
    if (scanned === undefined) outcomes.add('an error');
    else if (scanned.join() !== intact.join()) outcomes.add('a hidden key or an old value');
    // This is the check that the patrol and the guard make.
    const { length } = readFileSync(join(directory, newestTable()));
    await expect(checkTableFile(directory, Number.parseInt(newestTable()), length)).rejects.toThrow('is damaged');
  }
  expect([...outcomes].sort()).toEqual(['a hidden key or an old value', 'an error']);
});
