import { createHash } from 'node:crypto';
import { type Stats, lstatSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

import { folded } from '#harness/workers/loader/find-file';
import { findHelpers } from '#harness/workers/loader/helper-files';
import { decodeText } from '#kit/decode-text';
import { listEntries } from '#server/system/list-files';

/** A fingerprint of a set of files at one moment. */
export interface FilesState {
  /** A hash of the files' names and contents. It is the same for LF and CRLF line endings. */
  readonly hash: string;
  /** Changes with every write, even one that restores the same content. */
  readonly stamp: string;
  /** The time of the most recent write or rename of any of the files, in milliseconds since 1970. */
  readonly changedMs: number;
}

/** The maximum number of bytes to read from a file. The loader rejects larger solution files anyway. */
const MAX_BYTES = 1_000_000;

/**
 * Fingerprints the files of a part's folder that a test can load, and the helpers that they import. The student's own
 * tests count only if a source file may load them.
 *
 * @returns `undefined` if the folder is a link, or a file cannot be read
 */
export function partState(folder: string): FilesState | undefined {
  return unlessUnreadable(() => {
    if (lstatSync(folder, { throwIfNoEntry: false })?.isSymbolicLink() === true) return undefined;
    const files = filesBelow(folder, (name) => folded(name).endsWith('.ts')).map(read);
    const sources = files.filter(({ name }) => !/\.test\.ts$/i.test(name));
    // A helper is read as a link, so that the state changes if it becomes one.
    const helpers = [...findHelpers([folder]).keys()].flatMap((name) =>
      findEntry(dirname(folder), { name, isLink: true }),
    );
    const loaded = sources.some(({ text }) => /\.test\b|\brequire\b/.test(text)) ? files : sources;
    return stateOf([...loaded, ...helpers.map(read)]);
  });
}

/** Folders of TypeKV whose files a test can load, or that decide its verdict. `--assume` loads the reference. */
const OWN_FOLDERS = ['kit', 'reference', 'cluster', 'server', 'sql', 'releases', 'harness', 'grader', 'teach'];

/**
 * Files that record package versions and compiler settings. npm writes the second one, which lists the installed
 * packages.
 */
const OWN_FILES = ['package-lock.json', 'node_modules/.package-lock.json', 'package.json', 'tsconfig.json', 'typekv'];

/** Matches TypeKV's own tests and the mutants, which graded tests never load. */
const IS_TEST = /\.test\.ts$|^zoo[\\/]/;

/**
 * Fingerprints the files and packages of TypeKV that a test can load or that decide its verdict.
 *
 * @param root the folder of TypeKV
 * @param before an earlier state; if no file was written since, no file is read
 */
export function typekvState(root: string, before?: FilesState): FilesState | undefined {
  return unlessUnreadable(() => {
    const files = [
      ...OWN_FOLDERS.flatMap((folder) =>
        filesBelow(join(root, folder), (name) => /\.(?:ts|js|json)$/.test(name) && !IS_TEST.test(name)),
      ),
      ...OWN_FILES.flatMap((name) => findEntry(root, { name, isLink: false })),
    ];
    return stampOf(files) === before?.stamp ? before : stateOf(files.map(read));
  });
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

function unlessUnreadable(state: () => FilesState | undefined): FilesState | undefined {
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

/**
 * The files below `folder` with an accepted name, and all links, in a defined order. None if there is no such folder.
 */
function filesBelow(folder: string, accepts: (name: string) => boolean): readonly FoundFile[] {
  if (statSync(folder, { throwIfNoEntry: false }) === undefined) return [];
  return entriesBelow(folder, '')
    .filter(({ name, isLink }) => isLink || accepts(name))
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .flatMap((entry) => findEntry(folder, entry));
}

interface Entry {
  /** Relative to the folder. */
  readonly name: string;
  readonly isLink: boolean;
}

/** @param prefix empty, or the name of a folder below `folder`, with a separator */
function entriesBelow(folder: string, prefix: string): readonly Entry[] {
  return listEntries(folder + sep + prefix).flatMap((entry) => {
    const name = prefix + entry.name;
    return entry.isDirectory() ? entriesBelow(folder, name + sep) : [{ name, isLink: entry.isSymbolicLink() }];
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
