import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { writeDurably } from '#server/system/files';

import { DATA_FORMAT, formatProblem, LAB_DATA_FORMAT } from '../data-format';
import { Damage } from './file-reader';

/**
 * The file in a store's folder that names the version of the data, and the engine unless it is LevelDB. LevelDB ignores
 * files with other names than its own. Releases that know only LevelDB refuse a file that names an engine.
 */
const NAME = 'FORMAT';
const TEXT = /^TypeKV data format (\d+)(?:, engine (lab7a|lab7a-reference))?\r?\n$/;

/** The subfolder with the files of an engine of lab7a. */
export const LAB_FILES = 'engine-files';

/** The engines whose files differ: LevelDB, a student's solution of lab7a, and the reference solution. */
export type EngineName = 'level' | 'lab7a' | 'lab7a-reference';

/** The name of an engine in a sentence. */
export function engineTitle(engine: EngineName): string {
  return { level: 'LevelDB', lab7a: 'your engine of lab7a', 'lab7a-reference': 'the reference engine of lab7a' }[
    engine
  ];
}

/** The engine that has written a directory; `undefined` if there is none, or if the directory cannot be read. */
export function engineOf(directory: string): EngineName | undefined {
  try {
    const [, version, engine = 'level'] = TEXT.exec(read(join(directory, NAME)) ?? '') ?? [];
    if (version !== undefined) return engine as EngineName;
  } catch {
    // `checkFormat` reports this error.
  }
  return existsSync(join(directory, 'CURRENT')) ? 'level' : undefined;
}

/**
 * Checks the format version and the engine of the data in a directory. The file may be missing, because the first
 * releases did not write it. Whether the data need a migration is recorded in the database itself.
 * @throws Damage if the version is unknown, or if the data belong to another engine
 */
export function checkFormat(directory: string, engine: EngineName = 'level'): void {
  const found = engineOf(directory) ?? engine;
  if (found !== engine)
    throw new Damage(
      `it has the data of ${engineTitle(found)}, which ${engineTitle(engine)} cannot read. Nothing was changed`,
    );
  const text = read(join(directory, NAME));
  if (text === undefined && existsSync(join(directory, LAB_FILES)))
    throw new Damage(`${NAME} is missing, which names the engine that has written ${LAB_FILES}`);
  if (text === undefined) return;
  const [, version] = TEXT.exec(text) ?? [];
  const problem = version === undefined ? 'it does not name a data format' : formatProblem(Number(version));
  if (problem !== undefined) throw new Damage(`${NAME} cannot be used: ${problem}`);
}

/** Records this release's version, atomically. Only the process that has the database open may do this. */
export function recordFormat(directory: string, engine: EngineName = 'level'): void {
  const file = join(directory, NAME);
  const format = engine === 'level' ? `${DATA_FORMAT}` : `${LAB_DATA_FORMAT}, engine ${engine}`;
  const text = `TypeKV data format ${format}\n`;
  if (read(file) !== text) writeDurably(file, text);
}

function read(file: string): string | undefined {
  try {
    // Earlier releases wrote the file in place, so a power failure could leave it without its content.
    return readFileSync(file, 'latin1').replaceAll('\0', '') || undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
