/**
 * Goal: damage is reported even if a compaction has copied it into a table with valid checksums. Method: flip a bit of
 * a table while the database is open, and compact it before the patrol comes.
 */
import { randomBytes } from 'node:crypto';
import fs, { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ClassicLevel } from 'classic-level';

import { bytesOf } from '#kit/bytes';
import { remove, SYNC } from '#kit/engines/conformance/engine-helpers';

import type { Database } from '../level-database';
import { LevelEngine, type LevelEngineOptions } from '../level-engine';
import { currentTables } from './compaction-guard';
import { fileName } from './database-files';

// The patrol would find the damage in these small databases, too.
jest.mock('./table-patrol', () => ({ patrolTables: () => Promise.resolve() }));

const ALL = [Uint8Array.of(0), Uint8Array.of(255)] as const;

let folder: string;
let directory: string;
let engine: LevelEngine;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'typekv-guard-'));
  directory = join(folder, 'store');
});

afterEach(async () => {
  await engine.close();
  rmSync(folder, { recursive: true });
});

async function open(options: Partial<LevelEngineOptions> = {}): Promise<Database> {
  const opened = jest.spyOn(ClassicLevel.prototype, 'open');
  engine = new LevelEngine({ directory, ...options });
  await engine.open();
  return opened.mock.contexts.at(-1) as Database;
}

function put(key: string, bytes: number): Promise<void> {
  return engine.write([{ type: 'put', cf: 'default', key: bytesOf(key), value: randomBytes(bytes) }], SYNC);
}

/** Flips a bit in the first value of the only table, and returns the name of the table. */
function damageTable(): string {
  const table = readdirSync(directory).find((name) => name.endsWith('.ldb'))!;
  const bytes = readFileSync(join(directory, table));
  bytes[100]! ^= 1;
  writeFileSync(join(directory, table), bytes, { flag: 'r+' });
  return table;
}

/** The paths below the engine's folder with this ending. */
function pathsOf(ending: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith(ending));
}

async function openWithTable(): Promise<Database> {
  await open();
  await put('a', 1_000);
  await engine.close();
  return open();
}

/** Writes until the engine refuses, for at most 10 s. */
async function keepWriting(): Promise<void> {
  for (let i = 0; i < 200; i++) {
    await put('other', 1);
    await sleep(50);
  }
}

test('after LevelDB has compacted a damaged table, the engine stops, and never opens again', async () => {
  const database = await openWithTable();
  const table = damageTable();
  await database.compactRange(...ALL);
  await expect(keepWriting()).rejects.toThrow(`${table} is damaged`);
  await engine.close();
  rmSync(join(directory, table), { force: true });
  await expect(open()).rejects.toThrow(`${table} is damaged`);
});

test('the next start finds the damage if the process was killed immediately after the compaction', async () => {
  const database = await openWithTable();
  const table = damageTable();
  await database.compactRange(...ALL);
  const copy = join(folder, 'copy');
  cpSync(directory, copy, { recursive: true, filter: (path) => !/(?:LOCK|DAMAGED)$/.test(path) });
  await expect(new LevelEngine({ directory: copy }).open()).rejects.toThrow(`${table} is damaged`);
});

test('a compaction for deleted data does not hide damage in a table that is brand new', async () => {
  const database = await open({ compactsAfterMs: 1 });
  await put('a', 1_000);
  await put('b', 1_000_000);
  await database.compactRange(ALL[1], ALL[1]);
  const table = damageTable();
  await engine.write([remove('b')], SYNC);
  await expect(keepWriting()).rejects.toThrow(`${table} is damaged`);
});

test('damage is recorded if its table is compacted while the engine closes', async () => {
  const database = await openWithTable();
  const table = damageTable();
  const close = database.close.bind(database);
  jest.spyOn(database, 'close').mockImplementationOnce(() => database.compactRange(...ALL).then(close));
  await engine.close();
  expect(readFileSync(join(directory, 'DAMAGED'), 'utf8')).toContain(`${table} is damaged`);
});

test('an idle engine deletes a replaced table, without a further compaction', async () => {
  const database = await openWithTable();
  const table = readdirSync(directory).find((name) => name.endsWith('.ldb'))!;
  await database.compactRange(...ALL);
  for (let i = 0; i < 400 && pathsOf(table).length > 0; i++) await sleep(50);
  expect(pathsOf(table)).toEqual([]);
});

test('the folder of a closed engine has each table once, even if the engine was killed before', async () => {
  const database = await openWithTable();
  await database.compactRange(...ALL);
  const copy = join(folder, 'copy');
  cpSync(directory, copy, { recursive: true, filter: (path) => !path.endsWith('LOCK') });
  await engine.close();
  directory = copy;
  const tables = currentTables(await open());
  await engine.close();
  expect(pathsOf('.ldb')).toEqual([...tables.keys()].map((number) => fileName(number, 'ldb')));
});

describe('on a file system without hard links', () => {
  let link: jest.SpyInstance;
  beforeEach(() => {
    link = jest.spyOn(fs, 'linkSync').mockImplementation(() => {
      throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
    });
  });
  afterEach(() => link.mockRestore());

  test('the engine stops after LevelDB has compacted a damaged table', async () => {
    const database = await openWithTable();
    const table = damageTable();
    await database.compactRange(...ALL);
    await expect(keepWriting()).rejects.toThrow(`${table} is damaged`);
    expect(link).toHaveBeenCalled();
  });

  test('a later compaction deletes an intact table', async () => {
    const database = await openWithTable();
    const table = readdirSync(directory).find((name) => name.endsWith('.ldb'))!;
    for (let i = 0; i < 400 && pathsOf(table).length > 0; i++) {
      await database.compactRange(...ALL);
      await sleep(50);
    }
    expect(pathsOf(table)).toEqual([]);
  });
});
