/**
 * Caches a result together with the state of each file and folder from which it was made. The result is valid as long
 * as all these states are the same.
 */
import { createHash } from 'node:crypto';
import { type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';

import { readCache, writeCache } from '#grader/cache-folder';
import { PROJECT_ROOT } from '#grader/root';
import { listEntries, listNames } from '#server/system/list-files';

/** Every result depends on these files. npm writes the last one whenever it changes the installed packages. */
const COMMON = ['package.json', 'node_modules/.package-lock.json'].map((file) => join(PROJECT_ROOT, file));

const FOLDER = 'builds';
const CHECKSUM_BYTES = 4;

export class BuildInputs {
  private constructor(private readonly states: Map<string, string>) {}

  /** @param paths the first inputs, such as the code that makes the result */
  static of(paths: readonly string[]): BuildInputs {
    const inputs = new BuildInputs(new Map());
    for (const path of [...COMMON, __filename, ...paths]) inputs.add(path);
    return inputs;
  }

  /** The result that was saved under `name`. `undefined` if it is missing or damaged, or if an input has changed. */
  static load<Result>(name: string): { readonly inputs: BuildInputs; readonly result: Result } | undefined {
    const bytes = readEntry(name);
    const content = bytes.subarray(CHECKSUM_BYTES);
    if (content.length === 0 || bytes.readUInt32LE() !== checksum(content)) return undefined;
    const [states, result] = deserialize(content) as [Map<string, string>, Result];
    const isCurrent = [...states].every(([path, state]) => stateOf(path) === state);
    return isCurrent ? { inputs: new BuildInputs(states), result } : undefined;
  }

  /** Call it before the file is read, so that an edit in between is noticed the next time. It need not exist. */
  add(path: string): void {
    if (!this.states.has(path)) this.states.set(path, stateOf(path));
  }

  /** Adds a folder and all folders below it, so that a new or removed file is noticed. */
  addTree(folder: string): void {
    this.add(folder);
    if (statsOf(folder)?.isDirectory() !== true) return;
    for (const entry of listEntries(folder)) if (entry.isDirectory()) this.addTree(join(folder, entry.name));
  }

  /** For inputs that were added after they were read: whether one may have changed since `timeMs`. */
  hasChangedSince(timeMs: number): boolean {
    return [...this.states].some(([path, state]) => {
      const stats = statsOf(path);
      return stats === undefined ? state !== MISSING : stats.ctimeMs >= timeMs;
    });
  }

  save(name: string, result: unknown): void {
    const content = serialize([this.states, result]);
    const head = Buffer.alloc(CHECKSUM_BYTES);
    head.writeUInt32LE(checksum(content));
    writeEntry(name, Buffer.concat([head, content]));
  }
}

function readEntry(name: string): Buffer {
  return readCache(FOLDER, encodeURIComponent(name));
}

function writeEntry(name: string, bytes: Uint8Array): void {
  writeCache(FOLDER, encodeURIComponent(name), bytes);
}

/** An entry is not valid for another version of Node, or in a copy of the checkout. */
function checksum(content: Uint8Array): number {
  return crc32(content, crc32(`${process.version} ${PROJECT_ROOT}`));
}

const MISSING = 'missing';

/** A folder's state is the names in it. A file's state has the time of its last change, which no program can set. */
function stateOf(path: string): string {
  const stats = statsOf(path);
  if (stats === undefined) return MISSING;
  if (!stats.isDirectory()) return `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
  const names = listNames(path).filter((name) => !name.startsWith('.'));
  return createHash('sha256').update(names.join('/')).digest('base64');
}

function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
