import { closeSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';

import { DATA_FORMAT, formatProblem } from '#kit/data-format';

import { Damage } from './file-reader';

/**
 * The file beside LevelDB's own that names the version of the data. LevelDB ignores files with other names than its
 * own.
 */
const NAME = 'FORMAT';
const TEXT = /^TypeKV data format (\d+)\r?\n$/;

/**
 * Checks the format version of the data in a directory. The first releases did not record a version; their data is
 * version 1.
 * @throws Damage if the version is unknown
 */
export function checkFormat(directory: string): void {
  const text = read(join(directory, NAME));
  if (text === undefined) return;
  const [, version] = TEXT.exec(text) ?? [];
  const problem = version === undefined ? 'it does not name a data format' : formatProblem(Number(version));
  if (problem !== undefined) throw new Damage(`${NAME} cannot be used: ${problem}`);
}

/** Records the version that this release writes. Only the process that has the database open may do this. */
export function recordFormat(directory: string): void {
  const file = join(directory, NAME);
  const text = `TypeKV data format ${DATA_FORMAT}\n`;
  if (read(file) === text) return;
  const descriptor = openSync(file, 'w');
  try {
    writeSync(descriptor, text);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function read(file: string): string | undefined {
  try {
    // A power failure can leave the file without its content.
    return readFileSync(file, 'latin1').replaceAll('\0', '') || undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
