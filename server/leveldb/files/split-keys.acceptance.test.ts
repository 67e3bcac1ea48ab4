/**
 * Goal: a key whose versions an earlier release has split over two tables keeps its newest value. Method: provoke the
 * bug of LevelDB without the engine, open the engine once, and then read without it again. The keys have no
 * checksums yet, so the engine also migrates them.
 */
import { randomBytes } from 'node:crypto';

import { ClassicLevel } from 'classic-level';

import { folderForTest } from '#harness/testing/fixtures';

import { LevelEngine } from '../level-engine';
import { killMigration } from '../testing/old-database';

const HOOK = require.resolve('#harness/typescript/register');

const TABLE_BYTES = 1024 * 1024;

/** The key is so long that its newer version fills the table that begins with the key `a`. */
const KEY = `k${randomBytes(8_000).toString('hex')}`;

let directory: string;

beforeEach(() => void (directory = folderForTest()));

async function withLevel<Result>(use: (database: ClassicLevel) => Promise<Result>): Promise<Result> {
  const database = new ClassicLevel(directory, { maxFileSize: TABLE_BYTES, compression: false });
  await database.open();
  return use(database).finally(() => database.close());
}

/**
 * Leaves two tables in level 1: one with `a` and the newer version, and one with the older version and `m`. Each of
 * them overlaps another table of level 2, so LevelDB does not compact them together.
 */
async function split(database: ClassicLevel, newer: string | undefined): Promise<void> {
  const flush = (): Promise<void> => database.compactRange('z', 'z');
  for (const key of ['a', 'm']) await database.put(key, '').then(flush);
  await database.put('a', 'x'.repeat(TABLE_BYTES - 4_000));
  await database.put(KEY, 'old');
  await database.put('m', '');
  await flush();
  const snapshot = database.snapshot();
  await (newer === undefined ? database.del(KEY) : database.put(KEY, newer));
  await database.compactRange(KEY, KEY);
  await snapshot.close();
}

/** The value without its checksum. */
async function readKey(database: ClassicLevel): Promise<string | undefined> {
  const stored = await database.get<string, Buffer>(KEY, { valueEncoding: 'buffer' });
  return stored?.subarray(0, -4).toString();
}

async function moveDown(database: ClassicLevel): Promise<void> {
  await database.compactRange('a', 'a');
}

async function readAfterMove(database: ClassicLevel): Promise<string | undefined> {
  await moveDown(database);
  return readKey(database);
}

async function openEngine(): Promise<void> {
  const engine = new LevelEngine({ directory });
  await engine.open();
  await engine.close();
}

test.each(['new', undefined])('the newer version %j stays in effect when its table moves down', async (newer) => {
  await withLevel((database) => split(database, newer));
  await openEngine();
  expect(await withLevel(readAfterMove)).toBe(newer);
});

test('the newer value comes back if its table has already moved down', async () => {
  await withLevel((database) => split(database, 'new'));
  await withLevel(moveDown);
  expect(await withLevel((database) => database.get(KEY))).toBe('old');
  await openEngine();
  expect(await withLevel(readKey)).toBe('new');
});

// The first step is during the repair. The later ones are in the migration.
test.each([1, 2, 4, 6])('a deleted key stays deleted if the first start is killed at step %d', async (step) => {
  await withLevel((database) => split(database, undefined));
  expect(killMigration(directory, step, HOOK)).toBe(true);
  await openEngine();
  expect(await withLevel(readAfterMove)).toBeUndefined();
});
