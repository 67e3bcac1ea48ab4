/** Databases as earlier releases have written them, and migrations that are killed. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';

import { ClassicLevel } from 'classic-level';

import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import { COLUMN_FAMILIES } from '#kit/column-family';

import type { Database } from '../level-database';
import { LevelEngine } from '../level-engine';

/** Opens a folder without the engine. */
export async function withLevel<Result>(
  directory: string,
  use: (database: Database) => Promise<Result>,
): Promise<Result> {
  const database: Database = new ClassicLevel(directory, { keyEncoding: 'view', valueEncoding: 'view' });
  await database.open();
  return use(database).finally(() => database.close());
}

function describeEntry(key: Uint8Array, value: Uint8Array): string {
  return `${Buffer.from(key).toString('hex')} ${value.length} ${createHash('sha1').update(value).digest('hex')}`;
}

/** One line per entry of a database of format 1 or 2. */
export function oldEntries(directory: string): Promise<string[]> {
  return withLevel(directory, async (database) => {
    const entries = await database.iterator().all();
    return entries.map(([key, value]) => describeEntry(key, value));
  });
}

/** Opens a folder with the engine, and describes its entries as `oldEntries` does. */
export async function migratedEntries(directory: string): Promise<string[]> {
  const engine = new LevelEngine({ directory });
  await engine.open();
  try {
    const snapshot = engine.snapshot();
    const lines: string[] = [];
    for (const cf of COLUMN_FAMILIES) {
      const iterator = snapshot.iterator(cf);
      for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
        lines.push(describeEntry(encodeColumnFamilyKey(cf, entry.key), entry.value));
    }
    return lines.sort();
  } finally {
    await engine.close();
  }
}

const KILLED_PROGRAM = `
  const fs = require('node:fs');
  const { ChainedBatch } = require('classic-level/chained-batch');
  const [, engine, directory, lastStep] = process.argv;
  let steps = 0;
  const step = () => ++steps === Number(lastStep) && process.kill(process.pid, 'SIGKILL');
  const { renameSync } = fs;
  fs.renameSync = (from, to) => {
    if (to.endsWith('FORMAT')) step();
    renameSync(from, to);
    if (to.endsWith('FORMAT')) step();
  };
  const { write } = ChainedBatch.prototype;
  ChainedBatch.prototype.write = async function (options) {
    const written = write.call(this, options);
    step();
    await written;
    step();
  };
  new (require(engine).LevelEngine)({ directory }).open().then(() => console.log('open'));`;

/**
 * Opens a folder in another process, and kills that at a step. The steps count from 1: before and after `FORMAT` is
 * replaced, if that is necessary, and then during and after each batch.
 * @param hook the module that lets Node load TypeScript
 * @returns false if the engine has opened before that step
 */
export function killMigration(directory: string, step: number, hook: string): boolean {
  const engine = require.resolve('../level-engine');
  const words = ['-r', hook, '-e', KILLED_PROGRAM, engine, directory, String(step)];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd: __dirname, encoding: 'utf8' });
  if (stderr !== '') throw new Error(stderr);
  return stdout === '';
}
