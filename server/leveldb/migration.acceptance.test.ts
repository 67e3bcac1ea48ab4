/**
 * Goal: each value of an earlier format gets exactly one checksum, whatever interrupts the migration. Method: write a
 * database without the engine, disturb its migration, and compare all entries afterwards.
 */
import { createHash } from 'node:crypto';
import fs, { existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { bytesOf } from '#kit/bytes';
import { put, SYNC } from '#kit/engines/conformance/engine-helpers';

import { CompactionGuard } from './files/compaction-guard';
import type { Database } from './level-database';
import { LevelEngine } from './level-engine';
import { LevelWriter } from './level-writer';
import { FORMAT_KEY } from './migration';
import { killMigration, migratedEntries, oldEntries, withLevel } from './testing/old-database';
import { withChecksum } from './value-checksum';

const HOOK = require.resolve('#harness/typescript/register');
const FORMAT_2 = 'TypeKV data format 2\n';
const FORMAT_3 = 'TypeKV data format 3\n';
const ALL = [Uint8Array.of(0), Uint8Array.of(255)] as const;

let directory: string;
let formatFile: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'typekv-migration-'));
  formatFile = join(directory, 'FORMAT');
});

afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

/** Bytes that depend only on the seed, and that LevelDB cannot compress. */
function noise(seed: string, length: number): Buffer {
  return createHash('shake256', { outputLength: length }).update(seed).digest();
}

/** Key number `i` of 400, in all four column families. Each key is followed by the next possible one. */
function keyAt(i: number): Uint8Array {
  return Uint8Array.of(1 + Math.floor(i / 100), ...new Uint8Array(i % 100));
}

/** Writes about 5 MB in format 2, with overwritten and deleted keys in a newer table. Returns the entries. */
async function writeOld(): Promise<string[]> {
  await withLevel(directory, async (database) => {
    for (let i = 0; i < 400; i++) await database.put(keyAt(i), noise(`old ${i}`, i % 5 === 0 ? i % 4 : 20_000));
    await database.compactRange(...ALL);
    for (let i = 0; i < 400; i += 7) await database.put(keyAt(i), noise(`new ${i}`, i));
    for (let i = 3; i < 400; i += 11) await database.del(keyAt(i));
  });
  writeFileSync(formatFile, FORMAT_2);
  return oldEntries(directory);
}

const open = (): Promise<string[]> => migratedEntries(directory);

/** Calls `before` with the number of each batch of the migration, before it is written. */
function beforeBatches(before: (number: number, database: Database) => void | Promise<void>): void {
  const { putEntries } = LevelWriter.prototype;
  let count = 0;
  jest.spyOn(LevelWriter.prototype, 'putEntries').mockImplementation(async function (this: LevelWriter, entries) {
    await before(++count, this['database']);
    return putEntries.call(this, entries);
  });
}

async function failAtBatch(failing: number): Promise<void> {
  beforeBatches((number) => {
    if (number === failing) throw new Error('No space left on device');
  });
  await expect(open()).rejects.toMatchObject({ code: 'DiskError', message: expect.stringContaining('No space left') });
  jest.restoreAllMocks();
}

function setFormat(text: string | undefined): void {
  if (text === undefined) rmSync(formatFile);
  else writeFileSync(formatFile, text);
}

const FORMATS = [undefined, '', 'TypeKV data format 1\n', FORMAT_2, FORMAT_3];

test.each(FORMATS)('the values are migrated exactly once, even if FORMAT is %j before each start', async (text) => {
  const entries = await writeOld();
  setFormat(text);
  await failAtBatch(3);
  for (let i = 0; i < 2; i++) {
    setFormat(text);
    expect(await open()).toEqual(entries);
    expect(readFileSync(formatFile, 'latin1')).toBe(FORMAT_3);
  }
});

test('FORMAT has the new format before the first value changes', async () => {
  await writeOld();
  await failAtBatch(1);
  expect(readFileSync(formatFile, 'latin1')).toBe(FORMAT_3);
});

test('if the disk has no space for FORMAT, it keeps its content, and so do the values', async () => {
  const entries = await writeOld();
  jest.spyOn(fs, 'writeFileSync').mockImplementationOnce((file) => {
    fs.closeSync(fs.openSync(file as string, 'w'));
    throw new Error('ENOSPC: no space left on device');
  });
  await expect(open()).rejects.toThrow('ENOSPC');
  expect([readFileSync(formatFile, 'latin1'), await oldEntries(directory)]).toEqual([FORMAT_2, entries]);
  expect(await open()).toEqual(entries);
});

test.each(['a', 'b'])('a migration that is killed again and again loses nothing: seed %s', async (seed) => {
  const entries = await writeOld();
  // The first two kills come before and after FORMAT is replaced.
  const steps = [1, 2, ...[...noise(seed, 30)].map((byte) => 1 + (byte % 2))];
  const kills = steps.findIndex((step) => !killMigration(directory, step, HOOK));
  expect(kills).toBeGreaterThan(4);
  expect(await open()).toEqual(entries);
});

test('a batch of which the disk has only a part is written again', async () => {
  const entries = await writeOld();
  // Step 6 is after the second batch, but before SYNCED records it.
  expect(killMigration(directory, 6, HOOK)).toBe(true);
  const log = join(
    directory,
    readdirSync(directory).find((name) => name.endsWith('.log'))!,
  );
  fs.truncateSync(log, fs.statSync(log).size - 100_000);
  expect(await open()).toEqual(entries);
});

test('the progress is printed, but not for a new or a migrated database', async () => {
  const printed = async (folder: string): Promise<string[]> => {
    const lines: string[] = [];
    const engine = new LevelEngine({ directory: folder, log: (line) => lines.push(line) });
    await engine.open();
    await engine.close();
    return lines;
  };
  await writeOld();
  const lines = await printed(directory);
  expect([lines[0], lines.at(-1)]).toEqual([
    expect.stringMatching(/^Migrating .* to data format 3: [12]\d %$/),
    `Migrated ${directory} to data format 3.`,
  ]);
  expect([await printed(directory), await printed(join(directory, 'new'))]).toEqual([[], []]);
});

test('an old value that happens to end in a valid checksum keeps it', async () => {
  await withLevel(directory, async (database) => {
    await database.put(keyAt(0), Buffer.from(withChecksum(keyAt(0), bytesOf('value'))));
    await database.put(keyAt(1), bytesOf('other'));
  });
  const entries = await oldEntries(directory);
  expect(await open()).toEqual(entries);
});

describe('damage to the format record never causes a second migration', () => {
  const stored = (): Promise<unknown> =>
    withLevel(directory, (database) => database.iterator({ gte: Uint8Array.of(1) }).all()).then((entries) =>
      entries.map(([, value]) => value.length),
    );

  async function expectRefusal(change: (database: Database) => Promise<void>, message: string): Promise<void> {
    await withLevel(directory, change);
    setFormat(undefined);
    const before = await stored();
    await expect(open()).rejects.toMatchObject({ code: 'DiskError', message: expect.stringContaining(message) });
    expect(await stored()).toEqual(before);
  }

  const hide = (database: Database): Promise<void> => database.del(FORMAT_KEY);

  test('if it is hidden in a database that has always had format 3', async () => {
    const engine = new LevelEngine({ directory });
    await engine.open();
    await engine.write([put('a', '1')], SYNC);
    await engine.close();
    await expectRefusal(hide, 'format record is missing or outdated');
  });

  test('if it is hidden during a migration', async () => {
    await writeOld();
    await failAtBatch(2);
    await expectRefusal(hide, 'format record is missing or outdated');
  });

  test('if an older one comes back', async () => {
    await writeOld();
    await failAtBatch(2);
    const older = await withLevel(directory, (database) => database.get(FORMAT_KEY));
    await open();
    await expectRefusal((database) => database.put(FORMAT_KEY, older!), 'format record is missing or outdated');
  });

  test('if it has changed', async () => {
    await open();
    await expectRefusal((database) => database.put(FORMAT_KEY, Uint8Array.of(2, 0, 0, 0, 0)), 'checksum');
  });

  test('if it names a later format', async () => {
    await open();
    const later = Buffer.from(withChecksum(FORMAT_KEY, Uint8Array.of(4)));
    await expectRefusal((database) => database.put(FORMAT_KEY, later), 'it has data format 4');
    expect(existsSync(formatFile)).toBe(false);
  });
});

describe('a table', () => {
  /** The table with the value of the last key, and the place of that value. */
  function findLastValue(): { table: string; at: number } {
    const tables = readdirSync(directory).filter((name) => name.endsWith('.ldb'));
    const places = tables.map((table) => ({
      table,
      at: readFileSync(join(directory, table)).indexOf(noise('old 398', 100)),
    }));
    return places.find(({ at }) => at >= 0)!;
  }

  function damage({ table, at }: { table: string; at: number }): void {
    const bytes = readFileSync(join(directory, table));
    bytes[at]! ^= 1;
    writeFileSync(join(directory, table), bytes, { flag: 'r+' });
  }

  test('that is damaged before the migration stops it before anything changes', async () => {
    await writeOld();
    const place = findLastValue();
    damage(place);
    await expect(open()).rejects.toThrow(`${place.table} is damaged`);
    expect(readFileSync(formatFile, 'latin1')).toBe(FORMAT_2);
  });

  test.each([false, true])('that is damaged during the migration is refused; compacted: %s', async (isCompacted) => {
    await writeOld();
    const place = findLastValue();
    beforeBatches(async (number, database) => {
      if (number === 1) damage(place);
      if (number === 1 && isCompacted) await database.put(keyAt(398 + 1), Uint8Array.of());
      if (number === 1 && isCompacted) await database.compactRange(...ALL);
    });
    for (let i = 0; i < 2; i++) await expect(open()).rejects.toThrow(`${place.table} is damaged`);
  });

  test('that was compacted during the migration and cannot be verified keeps the engine from opening', async () => {
    await writeOld();
    const held = join(directory, 'held-tables', findLastValue().table);
    beforeBatches(async (number, database) => {
      if (number > 1) return;
      rmSync(held);
      fs.mkdirSync(held);
      await database.put(keyAt(399), Uint8Array.of());
      await database.compactRange(...ALL);
    });
    await expect(open()).rejects.toThrow('EISDIR');
  });

  test('that cannot be opened stops the migration, which brings back no deleted or overwritten value', async () => {
    const entries = await writeOld();
    const newest = join(
      directory,
      readdirSync(directory).findLast((name) => name.endsWith('.ldb'))!,
    );
    // The guard starts after the files have been checked, and before LevelDB has opened a table.
    jest.spyOn(CompactionGuard.prototype, 'start').mockImplementationOnce(async () => {
      renameSync(newest, `${newest}.away`);
    });
    await expect(open()).rejects.toMatchObject({ code: 'DiskError', message: expect.stringContaining('IO error') });
    renameSync(`${newest}.away`, newest);
    expect(await open()).toEqual(entries);
  });
});
