import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import promises from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { NO_SYNC, put, SYNC } from '#kit/engines/conformance/engine-helpers';
import { LevelEngine } from '#kit/engines/level-engine';

import { checkFiles } from './check-files';
import { readSynced } from './synced-file';

let directory: string;

beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'typekv-files-'))));
afterEach(() => rmSync(directory, { recursive: true }));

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
  await expect(check()).resolves.toBe(12);
  const [table, ...more] = files(/\.ldb$/);
  expect(more).toEqual([]);
  for (const name of files(/^CURRENT|^MANIFEST|\.log$/)) expect([name, await unnoticed(name)]).toEqual([name, []]);
  const end = readFileSync(join(directory, table!)).length;
  // The footer has unused padding between its two block handles and the magic number.
  expect((await unnoticed(table!)).filter((at) => at < end - 42 || at >= end - 8)).toEqual([]);
});

test('tables with many blocks, compressed or not, and logs of many blocks are accepted', async () => {
  await write(3_000, 2_000, NO_SYNC);
  await write(300, 2_000, NO_SYNC);
  expect(files(/\.ldb$/).length).toBeGreaterThan(1);
  await expect(check()).resolves.toBe(6_600);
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
   * Writes 9 operations with a sync and one more without, modifies LevelDB's log file, and then verifies the database.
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
    await expect(after((bytes) => bytes.subarray(0, -1))).resolves.toBe(9);
  });

  test('is an interrupted write if a power failure left zeros in it', async () => {
    await expect(after((bytes, synced) => bytes.fill(0, synced + 1_000, synced + 1_800))).resolves.toBe(9);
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
  await expect(check()).resolves.toBe(4);
});

test('tables that passed at the last start are not read again, unless somebody has changed them', async () => {
  await write(300, 2_000, NO_SYNC);
  await write(1, 10);
  const [table] = files(/\.ldb$/);
  const path = join(directory, table!);
  // Wait for more than a second, because the file CHECKED does not list tables that have changed within the last
  // second.
  await new Promise((resolve) => setTimeout(resolve, 1_100));
  await check();
  const remembered = readFileSync(join(directory, 'CHECKED'), 'latin1');
  expect(remembered).toContain(table);
  const read = jest.spyOn(promises, 'readFile');
  await check();
  const names = read.mock.calls.map(([name]) => String(name));
  read.mockRestore();
  expect([names.some((name) => name.includes('MANIFEST')), names.includes(path)]).toEqual([true, false]);
  const bytes = readFileSync(path);
  bytes[100]! ^= 1;
  writeFileSync(path, bytes);
  await expect(check()).rejects.toThrow(`${table} is damaged`);
});
