import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { Damage } from './file-reader';
import { readLog, type UnreadableRest } from './log-file';
import { type Manifest, readManifest } from './manifest';
import { checkTable } from './table-file';

/** A file that the database needs does not exist. */
export class MissingFile extends Damage {}

/** LevelDB names its files `000005.log`. */
export function fileName(number: number, ending: 'log' | 'ldb' | 'sst'): string {
  return `${String(number).padStart(6, '0')}.${ending}`;
}

/** Reads a file of a database. @throws Damage that names the file, also if `parse` throws one */
export async function readDatabaseFile<Result>(
  directory: string,
  name: string,
  parse: (bytes: Uint8Array) => Result,
): Promise<Result> {
  try {
    return parse(await readFile(join(directory, name)));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (error instanceof Damage) throw new Damage(`${name} is damaged: ${message}`);
    if (code === 'ENOENT') throw new MissingFile(`${name} is missing`);
    throw code === 'EIO' ? new Damage(`${name} cannot be read: ${message}`) : error;
  }
}

export interface ManifestFile extends Manifest {
  readonly name: string;
  readonly rest: UnreadableRest | undefined;
}

const CURRENT = 'CURRENT';

/** The manifest with which LevelDB creates a database: its comparator, no log, no writes and no tables. */
const FIRST_MANIFEST = {
  name: 'MANIFEST-000001',
  bytes: Buffer.from('957cb9c5220001011a6c6576656c64622e4279746577697365436f6d70617261746f72020003020400', 'hex'),
};

/**
 * Repairs a database whose creation was interrupted. LevelDB does not sync its first manifest, so a power failure can
 * leave it empty. LevelDB replaces that manifest before it accepts a write, so such a database has no data.
 */
export function restoreFirstManifest(directory: string): void {
  const names = readdirSync(directory);
  const hasData = (name: string): boolean =>
    /^SYNCED$|\.(?:log|ldb|sst)$/.test(name) && statSync(join(directory, name), { throwIfNoEntry: false })?.size !== 0;
  if (names.includes(FIRST_MANIFEST.name) && !names.some(hasData))
    writeFileSync(join(directory, FIRST_MANIFEST.name), FIRST_MANIFEST.bytes, { flag: 'r+' });
}

/** The manifest in use; `undefined` if there is no database. @throws Damage */
export async function currentManifest(directory: string): Promise<ManifestFile | undefined> {
  if (!existsSync(join(directory, CURRENT))) {
    const left = readdirSync(directory).find((name) => /\.(?:log|ldb|sst)$/.test(name));
    if (left === undefined) return undefined;
    throw new MissingFile(`${CURRENT} is missing, but ${left} is there`);
  }
  const name = await readDatabaseFile(directory, CURRENT, (bytes) => {
    const [, manifest] = /^(MANIFEST-\d+)\n$/.exec(Buffer.from(bytes).toString('latin1')) ?? [];
    if (manifest === undefined) throw new Damage('it names no manifest');
    return manifest;
  });
  if (!existsSync(join(directory, name)))
    throw new MissingFile(`${name} is missing, or ${CURRENT} is damaged, which names it`);
  return readDatabaseFile(directory, name, (bytes) => {
    const { records, rest } = readLog(bytes);
    return { name, rest, ...readManifest(records) };
  });
}

/**
 * The file name of the table with this number. Early versions of LevelDB used another extension, which it still reads.
 */
export function tableName(directory: string, number: number): string {
  const old = fileName(number, 'sst');
  return existsSync(join(directory, old)) ? old : fileName(number, 'ldb');
}

/**
 * Verifies the table with this number.
 * @param length the size in bytes according to the manifest
 * @throws Damage
 */
export function checkTableFile(directory: string, number: number, length: number): Promise<void> {
  return readDatabaseFile(directory, tableName(directory, number), (bytes) => {
    if (bytes.length !== length) throw new Damage(`it has ${bytes.length} bytes instead of ${length}`);
    checkTable(bytes);
  });
}
