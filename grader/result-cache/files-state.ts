import { createHash } from 'node:crypto';
import { type Stats, lstatSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

import { isPrivateFileOfPart } from '#grader/catalogue/public-files';
import { folded } from '#harness/workers/loader/find-file';
import { findHelpers } from '#harness/workers/loader/helper-files';
import { decodeText } from '#kit/decode-text';
import { importableFiles, isForeign, listEntries, isOwnTest } from '#server/system/list-files';

/** A fingerprint of a set of files at one moment. */
export interface FilesState {
  /** A hash of the files' names and contents. It is the same for LF and CRLF line endings. */
  readonly hash: string;
  /** Changes with every write, even one that restores the same content. */
  readonly stamp: string;
  /** The time of the most recent write or rename of any of the files, in milliseconds since 1970. */
  readonly changedMs: number;
}

export interface TypekvState extends FilesState {
  /** The reference is a solution, so its author may edit it during a watch. */
  readonly hashWithoutReference: string;
  /** The folders below the root that have files of that hash. */
  readonly folders: readonly string[];
}

/** The maximum number of bytes to read from a file. The loader rejects larger solution files anyway. */
const MAX_BYTES = 1_000_000;

/**
 * Fingerprints the files of a part's folder that a test can load, and the helpers that they import. The student's own
 * tests, of any part, count only if a source file may load them.
 *
 * @returns `undefined` if the folder is a link, or a file cannot be read
 */
export function partState(folder: string): FilesState | undefined {
  return unlessUnreadable(() => {
    if (lstatSync(folder, { throwIfNoEntry: false })?.isSymbolicLink() === true) return undefined;
    const entries = entriesBelow(folder).filter(({ name, isLink }) => isLink || folded(name).endsWith('.ts'));
    const own = findEntries(folder, entries).filter(({ name }) => !isOwnTest(name));
    // A file outside of the part is read as a link, so that the state changes if it becomes one.
    const inSolution = (name: string) => findEntry(dirname(folder), { name, isLink: true });
    const helpers = [...findHelpers([folder]).keys()].flatMap(inSolution);
    const sources = [...own, ...helpers].map(read);
    if (!sources.some(({ text }) => /\.(?:test|spec)\b|\brequire\b/i.test(text))) return stateOf(sources);
    const tests = importableFiles(dirname(folder)).filter(isOwnTest).flatMap(inSolution);
    return stateOf([...sources, ...tests.map(read)]);
  });
}

/** The top folders that are not TypeKV's code. A solution has its own fingerprints: see `partState`. */
const NOT_OWN = ['labs', 'tests'];

/** The entry point, and the settings of npm and of the compiler. Other files at the top may be a user's. */
const TOP_FILES = ['typekv', 'package.json', 'package-lock.json', 'tsconfig.json'];

/**
 * Fingerprints TypeKV's own code, without its tests and the private files of the parts. The hash is the same on all
 * machines with the same files.
 *
 * @param root the folder of TypeKV
 * @param before an earlier state; if no file was written since, no file is read
 */
export function typekvState(root: string, before?: TypekvState): TypekvState | undefined {
  return unlessUnreadable(() => {
    const entries = sourceFolders(root).flatMap((folder) => entriesBelow(root, `${folder}/`, isForeign));
    const code = entries
      .filter(({ name, isLink }) => isLink || /(?<!\.test)\.(?:ts|js|json)$/.test(name))
      .filter(({ name }) => !isPrivateFileOfPart(name));
    const files = findEntries(root, [...code, ...TOP_FILES.map((name) => ({ name, isLink: false }))]);
    if (stampOf(files) === before?.stamp) return before;
    const all = files.map(read);
    const own = all.filter(({ name }) => !name.startsWith('reference/'));
    const folders = [...new Set(own.map(({ name }) => dirname(name)))].filter((folder) => folder !== '.');
    const hashWithoutReference = stateOf(own).hash;
    return { ...stateOf(all), hashWithoutReference, folders };
  });
}

/**
 * The top folders from which code can be imported, as `imports` of `package.json` maps them. Not every top folder is a
 * source: people also keep submissions, results and sites there.
 */
function sourceFolders(root: string): readonly string[] {
  const { imports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { imports: object };
  const folders = new Set(JSON.stringify(imports).match(/(?<="\.\/)[^/"]+(?=\/)/g));
  return [...folders].filter((folder) => !NOT_OWN.includes(folder));
}

/**
 * Hashes a list of strings. Each is prefixed with its length, so that different lists differ. This is much faster than
 * JSON for large texts.
 */
function hashOf(parts: readonly string[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length} `).update(part);
  return hash.digest('hex');
}

interface FoundFile {
  readonly name: string;
  readonly path: string;
  /** The target of a symbolic link, relative to the folder. */
  readonly target: string;
  readonly status: Stats;
}

interface ReadFile extends FoundFile {
  /** The content; empty if this is not a regular file. */
  readonly text: string;
}

function unlessUnreadable<State>(state: () => State | undefined): State | undefined {
  try {
    return state();
  } catch {
    return undefined;
  }
}

function stateOf(files: readonly ReadFile[]): FilesState {
  return {
    hash: hashOf(files.flatMap(({ name, text, target }) => [name, text, target])),
    stamp: stampOf(files),
    changedMs: files.reduce((last, { status }) => Math.max(last, status.ctimeMs), 0),
  };
}

function stampOf(files: readonly FoundFile[]): string {
  return hashOf(
    files.flatMap(({ name, target, status }) => [
      name,
      target,
      [status.ino, status.size, status.mtimeMs, status.ctimeMs].join(),
    ]),
  );
}

/** Looks the entries up, and returns them in a defined order. */
function findEntries(folder: string, entries: readonly Entry[]): readonly FoundFile[] {
  return [...entries]
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .flatMap((entry) => findEntry(folder, entry));
}

interface Entry {
  /** Relative to the folder, with `/` on every system. */
  readonly name: string;
  readonly isLink: boolean;
}

/**
 * The files and links below `folder`/`prefix`. None if there is no such folder.
 * @param prefix empty, or the name of a folder below `folder`, with a final `/`
 */
function entriesBelow(folder: string, prefix = '', isSkipped?: (name: string) => boolean): readonly Entry[] {
  if (statSync(folder + sep + prefix, { throwIfNoEntry: false }) === undefined) return [];
  return listEntries(folder + sep + prefix).flatMap((entry) => {
    if (isSkipped?.(entry.name) === true) return [];
    const name = prefix + entry.name;
    return entry.isDirectory() ? entriesBelow(folder, `${name}/`, isSkipped) : { name, isLink: entry.isSymbolicLink() };
  });
}

/** Reads one directory entry. Dangling links are skipped, because some editors use them to mark open files. */
function findEntry(folder: string, { name, isLink }: Entry): readonly FoundFile[] {
  const path = folder + sep + name;
  const status = statSync(path, { throwIfNoEntry: false });
  if (status === undefined) return [];
  const target = isLink ? relative(realpathSync(folder), realpathSync(path)) : '';
  return [{ name, path, target, status }];
}

function read(file: FoundFile): ReadFile {
  const { path, status } = file;
  // Read only regular files: reading from a pipe could block forever.
  const text =
    status.isFile() && status.size <= MAX_BYTES ? decodeText(readFileSync(path)) : `${status.mode} ${status.size}`;
  return { ...file, text };
}
