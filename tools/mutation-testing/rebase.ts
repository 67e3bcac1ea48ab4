import { existsSync, mkdtempSync, readFileSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';

import { type Edit, EditRefused, applyEdits, editedPaths, makeEdits } from '#grader/mutants/edits';
import { type Files, readFiles } from '#grader/mutants/files';
import { awayFromRepositories, git } from '#grader/mutants/git';
import type { Mutant } from '#grader/mutants/mutants';
import { decodeText } from '#kit/decode-text';
import { writeFiles } from '#server/system/files';

import type { ReferenceHistory } from './reference-history';

/** An edit of the reference, onto which mutants are rebased. */
export interface ReferenceEdit {
  /** The project's folder. */
  readonly root: string;
  readonly history: ReferenceHistory;
  /** Identifiers that were renamed in the reference: new name by old name. */
  readonly renames: ReadonlyMap<string, string>;
}

export interface Rebased {
  /** The new edits; `undefined` if they stay as they are. */
  readonly edits?: readonly Edit[];
  /** The complete mutated files; `undefined` if the mutant could not be rebased. */
  readonly mutated?: Files;
  /**
   * A message about a problem that a person must solve. It names the affected file of the reference, if there is one.
   */
  readonly problem?: string;
  /** The result of the merge, with conflicts, for a person to edit. */
  readonly unresolved?: Files;
}

/**
 * Rebases one mutant from the reference at the base revision onto the reference in the working tree. It follows moved
 * files and renamed identifiers. If the edits still do not apply, it tries a three-way merge. It writes nothing.
 */
export function rebaseMutant({ edits }: Mutant, { root, history, renames }: ReferenceEdit): Rebased {
  const paths = editedPaths(edits);
  const before = new Map(
    paths.flatMap((path) => (history.before(path) === undefined ? [] : [[path, history.before(path)!]])),
  );
  const now = readFiles(
    root,
    paths.map((path) => history.pathNow(path)),
  );
  const mutatedBefore = tryEdits(edits, before);
  if (typeof mutatedBefore === 'string' || paths.every((path) => before.get(path) === now.get(path))) {
    // The mutant was written for the working tree, or its files have not changed.
    const mutated = tryEdits(edits, now);
    if (typeof mutated !== 'string') return { mutated };
    return { problem: `${mutated} It does not apply at ${history.base} either: --base names another revision.` };
  }
  const removed = [...before.keys()].find((path) => !now.has(history.pathNow(path)));
  if (removed !== undefined) return { problem: `${removed} was removed from the reference.` };
  const followed = edits.map(({ path, lines }) => ({
    path: history.pathNow(path),
    lines: lines.map((line) => rename(line, renames)),
  }));
  const mutated = tryEdits(followed, now);
  if (typeof mutated !== 'string') return { mutated, edits: isSame(edits, followed) ? undefined : followed };
  const follow = (files: Files): Files =>
    new Map([...files].map(([path, text]) => [history.pathNow(path), rename(text, renames)]));
  return merge({ before: follow(before), mutated: follow(mutatedBefore), now });
}

/** @returns the mutated files, or why the edits do not apply */
function tryEdits(edits: readonly Edit[], files: Files): Files | string {
  try {
    return applyEdits(edits, files);
  } catch (error) {
    if (error instanceof EditRefused) return error.message;
    throw error;
  }
}

function isSame(edits: readonly Edit[], others: readonly Edit[]): boolean {
  return edits.every(
    ({ path, lines }, i) => path === others[i]!.path && lines.join('\n') === others[i]!.lines.join('\n'),
  );
}

function merge({ before, mutated, now }: Readonly<Record<'before' | 'mutated' | 'now', Files>>): Rebased {
  const merges = [...mutated].map(
    ([path, text]) => [path, mergeFile(before.get(path) ?? '', now.get(path) ?? '', text)] as const,
  );
  const merged = new Map(merges.map(([path, { text }]) => [path, text]));
  const conflicts = merges.filter(([, { hasConflict }]) => hasConflict).map(([path]) => path);
  if (conflicts.length > 0)
    return {
      problem: `${conflicts.join(', ')}: the reference changed the lines that the mutant changes.`,
      unresolved: merged,
    };
  const absorbed = [...merged].filter(([path, text]) => text === now.get(path)).map(([path]) => path);
  if (absorbed.length > 0)
    return { problem: `${absorbed.join(', ')}: the reference now contains the mutation.`, unresolved: merged };
  const edits = makeEdits(now, merged);
  const [old, current] = [countChangedLines(makeEdits(before, mutated)), countChangedLines(edits)];
  if (old === current) return { edits, mutated: merged };
  const problem =
    `The mutant changed ${old} lines and now changes ${current}: ` +
    'the reference may contain a part of the mutation.';
  return { edits, mutated: merged, problem };
}

function countChangedLines(edits: readonly Edit[]): number {
  return edits.flatMap(({ lines }) => lines).filter((line) => !line.startsWith(' ')).length;
}

interface Merge {
  readonly text: string;
  readonly hasConflict: boolean;
}

/** Three-way merge of one file: applies the mutant's changes (from `base` to `mutated`) to the current text `now`. */
function mergeFile(base: string, now: string, mutated: string): Merge {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-merge-'));
  try {
    writeFiles(folder, new Map(Object.entries({ base, now, mutated })));
    const labels = ['the reference now', 'the reference before', 'the mutant'].flatMap((label) => ['-L', label]);
    const { status, stdout, stderr } = git(
      folder,
      awayFromRepositories(),
      'merge-file',
      '-p',
      '--diff3',
      ...labels,
      'now',
      'base',
      'mutated',
    );
    // The exit code is the number of conflicts, at most 127.
    if (status > 127) throw new Error(`git merge-file failed: ${stderr.trim()}`);
    return { text: stdout, hasConflict: status > 0 };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Renames identifiers: whole words only, also in comments and strings. All renames happen at once, so that two names
 * can be swapped.
 */
function rename(text: string, renames: ReadonlyMap<string, string>): string {
  return text.replace(/[\w$]+/g, (word) => renames.get(word) ?? word);
}

/** Where a person edits the merge results of a mutant. */
export function unresolvedFolder(mutant: Mutant, root: string): string {
  return join(root, '.cache', 'rebase', mutant.part, mutant.name);
}

/**
 * Writes merge results for a person to edit. If an earlier run left a different file there, that file is kept under a
 * name with `~`.
 */
export function writeUnresolved(mutant: Mutant, root: string, files: Files): void {
  const folder = unresolvedFolder(mutant, root);
  for (const [path, text] of files) {
    const file = join(folder, path);
    if (existsSync(file) && decodeText(readFileSync(file)) !== text) renameSync(file, `${file}~`);
  }
  writeFiles(folder, files);
}

export function removeUnresolved(mutant: Mutant, root: string): void {
  rmSync(unresolvedFolder(mutant, root), { recursive: true, force: true });
}

/** A caller's mistake: the edited files cannot become a mutant yet. */
export class NotResolved extends Error {}

/**
 * Makes the edits from the files that a person edited in the mutant's folder.
 *
 * @throws NotResolved if there are none, one has conflict markers, or nothing differs from the reference
 */
export function resolveMutant(mutant: Mutant, root: string): Rebased {
  const folder = unresolvedFolder(mutant, root);
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
  const paths = names
    .filter((name) => name.endsWith('.ts'))
    .map((name) => name.replaceAll('\\', '/'))
    .sort();
  if (paths.length === 0)
    throw new NotResolved(`${relative(root, folder)} has no edited files. Run without --resolved first.`);
  const [mutated, now] = [readFiles(folder, paths), readFiles(root, paths)];
  const unfinished = paths.find((path) => /^(?:<{7}|\|{7}|>{7}) /m.test(mutated.get(path)!));
  if (unfinished !== undefined)
    throw new NotResolved(`${join(relative(root, folder), unfinished)} still has conflict markers. Edit it first.`);
  if (paths.every((path) => mutated.get(path) === now.get(path)))
    throw new NotResolved(`The files in ${relative(root, folder)} do not differ from the reference.`);
  return { edits: makeEdits(now, mutated), mutated };
}
