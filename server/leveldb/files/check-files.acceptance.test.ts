import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import promises from 'node:fs/promises';
import { join } from 'node:path';

import { folderForTest } from '#harness/testing/fixtures';
import { crc32c } from '#kit/codec/crc32c';
import type { WriteOptions } from '#kit/engine';
import { contents, NO_SYNC, put, SYNC } from '#kit/engines/conformance/engine-helpers';

import { LevelEngine } from '../level-engine';
import { checkFiles } from './check-files';
import { readSynced } from './synced-file';

let directory: string;

beforeEach(() => (directory = folderForTest()));

/** The first write of each database is its format record. */
const check = (): Promise<number> => checkFiles(directory, readSynced(directory));

/**
 * Opens the database, writes `count` entries, and closes it. At the next start, LevelDB moves them from its log to a
 * table.
 */
async function write(count: number, length: number, options = SYNC): Promise<void> {
  const engine = new LevelEngine({ directory });
  await engine.open();
  for (let i = 0; i < count; i++)
    await engine.write([put(`key-${i}`, 'x'.repeat(length)), put(`${i}`, `${Math.sin(i)}`)], options);
  await engine.close();
}

const files = (pattern: RegExp): string[] => readdirSync(directory).filter((name) => pattern.test(name));

/**
 * Flips one bit in each byte of a file in turn, and calls `check`. Returns the offsets at which the damage was not
 * reported.
 */
async function unnoticed(name: string): Promise<number[]> {
  const bytes = readFileSync(join(directory, name));
  const places: number[] = [];
  for (let at = 0; at < bytes.length; at++) {
    const flipped = Buffer.from(bytes);
    flipped[at]! ^= 1 << (at % 8);
    writeFileSync(join(directory, name), flipped);
    const message = await check().then(String, (error: Error) => error.message);
    if (!message.includes(name)) places.push(at);
  }
  writeFileSync(join(directory, name), bytes);
  return places;
}

test('a changed bit is noticed at every place that matters, and the message names the file', async () => {
  await write(3, 30);
  await write(3, 30);
  await expect(check()).resolves.toBe(13);
  const [table, ...more] = files(/\.ldb$/);
  expect(more).toEqual([]);
  for (const name of files(/^CURRENT|^MANIFEST|\.log$/)) expect([name, await unnoticed(name)]).toEqual([name, []]);
  const end = readFileSync(join(directory, table!)).length;
  // The footer has unused padding between its two block handles and the magic number. If the top bit of the byte
  // before it is set, that varint continues with a zero of the padding, and keeps its value.
  const isUnused = (at: number): boolean => (at >= end - 42 && at < end - 8) || (at === end - 43 && at % 8 === 7);
  expect((await unnoticed(table!)).filter((at) => !isUnused(at))).toEqual([]);
});

test('tables with many blocks, compressed or not, and logs of many blocks are accepted', async () => {
  await write(3_000, 2_000, NO_SYNC);
  await write(300, 2_000, NO_SYNC);
  expect(files(/\.ldb$/).length).toBeGreaterThan(1);
  await expect(check()).resolves.toBe(6_601);
});

test.each([/^CURRENT/, /^MANIFEST/, /\.log$/, /\.ldb$/])('a missing file %s is named', async (pattern) => {
  await write(3, 10);
  await write(3, 10);
  const [name] = files(pattern);
  rmSync(join(directory, name!));
  await expect(check()).rejects.toThrow(`${name} is missing`);
});

describe('the end of a log that cannot be read', () => {
  /**
   * Writes 10 operations with a sync and one more without, modifies LevelDB's log file, and verifies the database.
   * @param change returns the modified log. It receives the log's bytes, and the length that the log had after the last
   *   sync
   */
  async function after(change: (bytes: Buffer, synced: number) => Buffer): Promise<number> {
    await write(4, 600);
    const engine = new LevelEngine({ directory });
    await engine.open();
    await engine.write([put('a', 'y'.repeat(2_000))], SYNC);
    const [log] = files(/\.log$/).map((name) => join(directory, name));
    const synced = readFileSync(log!).length;
    await engine.write([put('b', 'z'.repeat(2_000))], NO_SYNC);
    await engine.close();
    writeFileSync(log!, change(readFileSync(log!), synced));
    return check();
  }

  test('is an interrupted write if no synced write is missing', async () => {
    await expect(after((bytes) => bytes.subarray(0, -1))).resolves.toBe(10);
  });

  test('is an interrupted write if a power failure left zeros in it', async () => {
    await expect(after((bytes, synced) => bytes.fill(0, synced + 1_000, synced + 1_800))).resolves.toBe(10);
  });

  test('is damage if a synced write is missing', async () => {
    await expect(after((bytes, synced) => bytes.subarray(0, synced - 1))).rejects.toThrow(
      '.log is damaged: at byte 0, a record is cut off',
    );
  });

  test('is damage if it was written completely', async () => {
    const flip = (bytes: Buffer, synced: number): Buffer => bytes.fill('?', synced + 1_000, synced + 1_001);
    await expect(after(flip)).rejects.toThrow('the checksum of a record does not match');
  });
});

test('a log of an earlier version, which recorded no synced writes, is accepted if it ends mid-write', async () => {
  await write(3, 10);
  rmSync(join(directory, 'SYNCED'));
  const [log] = files(/\.log$/).map((name) => join(directory, name));
  writeFileSync(log!, readFileSync(log!).subarray(0, -1));
  await expect(check()).resolves.toBe(5);
});

test('a start finds damage that has changed neither the size nor the time of a table', async () => {
  await write(3, 10);
  await write(3, 10);
  const [table] = files(/\.ldb$/);
  // Earlier releases skipped a table that had passed a check when it was more than a second old.
  jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 2_000);
  await check();
  const { readFile } = promises;
  jest.spyOn(promises, 'readFile').mockImplementation(async (path) => {
    const bytes = await readFile(path);
    if (path === join(directory, table!)) bytes[10]! ^= 1;
    return bytes;
  });
  await expect(check()).rejects.toThrow(`${table} is damaged`);
});

describe('after a power failure', () => {
  const reopened = async (): Promise<string[]> => {
    const engine = new LevelEngine({ directory });
    await engine.open();
    const keys = (await contents(engine)).map((entry) => entry.split('=')[0]!);
    await engine.close();
    return keys;
  };

  /** Writes the keys 0 to 7, so that the log has several blocks. Returns the log, and its length after each write. */
  async function writeLog(options: (i: number) => WriteOptions): Promise<{ log: string; ends: number[] }> {
    const engine = new LevelEngine({ directory });
    await engine.open();
    const log = join(directory, files(/\.log$/)[0]!);
    const ends: number[] = [];
    for (let i = 0; i < 8; i++) {
      await engine.write([put(`${i}`, 'x'.repeat(10_000))], options(i));
      ends.push(readFileSync(log).length);
    }
    await engine.close();
    return { log, ends };
  }

  const zero = (file: string, start: number, end: number): void =>
    writeFileSync(file, readFileSync(file).fill(0, start, end));

  test.each([
    ['a whole page', () => [24_576, 28_672] as const],
    ['the rest of a sector', (ends: number[]) => [ends[1]!, 20_480] as const],
  ])('the unsynced writes after a hole are dropped, although the disk has them: %s', async (_, hole) => {
    const { log, ends } = await writeLog((i) => (i < 2 ? SYNC : NO_SYNC));
    const [start, end] = hole(ends);
    zero(log, start, end);
    expect(await reopened()).toEqual(['"0"', '"1"']);
  });

  test('a hole in the first unsynced writes of a new database is no damage', async () => {
    const { log } = await writeLog(() => NO_SYNC);
    zero(log, 12_288, 16_384);
    expect(await reopened()).toEqual(['"0"']);
  });

  test.each([0, 24_576])('a hole at byte %d of synced writes is damage, and the log is not changed', async (start) => {
    const { log, ends } = await writeLog(() => SYNC);
    zero(log, start, start + 4_096);
    await expect(reopened()).rejects.toThrow('.log is damaged');
    expect(readFileSync(log)).toHaveLength(ends[7]!);
  });

  test('a hole in synced writes is damage even if the manifest has counted them, as after a compaction', async () => {
    const { log } = await writeLog(() => SYNC);
    // A complete record of two bytes, which sets the last sequence number to 9.
    const record = Buffer.from([0, 0, 0, 0, 2, 0, 1, 4, 9]);
    const checksum = crc32c(record, 6);
    record.writeUInt32LE((((checksum >>> 15) | (checksum << 17)) + 0xa282ead8) >>> 0);
    appendFileSync(join(directory, files(/^MANIFEST/)[0]!), record);
    await expect(check()).resolves.toBe(9);
    zero(log, 24_576, 28_672);
    await expect(check()).rejects.toThrow('.log is damaged');
  });

  test('a record of the manifest that was only partly written is dropped', async () => {
    await write(1, 1);
    const manifest = join(directory, files(/^MANIFEST/)[0]!);
    const { length } = readFileSync(manifest);
    const record = Buffer.alloc(2_000, 1).fill(0, 1_024 - length, 1_536 - length);
    record.writeUInt16LE(record.length - 7, 4);
    appendFileSync(manifest, record);
    expect(await reopened()).toEqual(['"0"', '"key-0"']);
  });

  test.each([0, 41])('a database opens whose first manifest has only %d zeros', async (length) => {
    writeFileSync(join(directory, 'CURRENT'), 'MANIFEST-000001\n');
    writeFileSync(join(directory, 'MANIFEST-000001'), Buffer.alloc(length));
    writeFileSync(join(directory, '000003.log'), '');
    expect(await reopened()).toEqual([]);
  });

  test('an empty first manifest is damage if there are data', async () => {
    await write(1, 1);
    writeFileSync(join(directory, 'CURRENT'), 'MANIFEST-000001\n');
    writeFileSync(join(directory, 'MANIFEST-000001'), '');
    await expect(reopened()).rejects.toMatchObject({ code: 'DiskError' });
  });
});
