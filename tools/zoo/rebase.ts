import { existsSync, readFileSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';

import type { Mutant } from '#grader/zoo/mutants';
import {
  type Files,
  PatchRefused,
  applyPatch,
  makeDiff,
  mergeFile,
  pathsOf,
  replaceDiff,
  writeFiles,
} from '#grader/zoo/patch';
import { decodeText } from '#kit/decode-text';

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
  /** The new text of the patch; `undefined` if it stays as it is. */
  readonly patch?: string;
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
 * Rebases one mutant's patch from the reference at the base revision onto the reference in the working tree. It writes
 * nothing.
 */
export function rebaseMutant(mutant: Mutant, edit: ReferenceEdit): Rebased {
  const patch = decodeText(readFileSync(mutant.file));
  const committed = edit.history.before(relative(edit.root, mutant.file).replaceAll('\\', '/'));
  if (committed === undefined || committed === patch) return carry(patch, patch, edit);
  // The patch was changed since the revision, by hand or by `--resolved`. Keep that change if the patch applies.
  const { history } = edit;
  const mutated = tryPatch(patch, (path) => history.now(path));
  if (mutated !== undefined) return { mutated };
  const fitsBefore = tryPatch(patch, (path) => history.before(path)) !== undefined;
  return carry(patch, fitsBefore ? patch : committed, edit);
}

/** @returns the mutated files; `undefined` if the patch does not fit */
function tryPatch(patch: string, read: (path: string) => string | undefined): Files | undefined {
  const files = new Map(pathsOf(patch).map((path) => [path, read(path)]));
  if (!isComplete(files)) return undefined;
  try {
    return applyPatch(patch, files);
  } catch (error) {
    if (error instanceof PatchRefused) return undefined;
    throw error;
  }
}

/**
 * Carries a mutant's change from the reference at the base revision over to the working tree, with a three-way merge.
 * @param committed the version of the patch that applies to the reference at the base revision
 */
function carry(patch: string, committed: string, { history, renames }: ReferenceEdit): Rebased {
  const paths = pathsOf(committed);
  const before = new Map(paths.map((path) => [path, history.before(path)]));
  if (!isComplete(before))
    return { problem: `${missingIn(before)} does not exist at ${history.base}. Name another revision with --base.` };
  const now = new Map(paths.map((path) => [history.pathNow(path), history.now(history.pathNow(path))]));
  if (!isComplete(now)) return { problem: `${missingIn(now)} was removed from the reference.` };
  try {
    const mutated = applyPatch(committed, before);
    if (paths.every((path) => before.get(path) === now.get(path))) return { mutated };
    return merge(patch, { before: renamed(before, renames), mutated: renamed(mutated, renames), now, history });
  } catch (error) {
    if (error instanceof PatchRefused)
      return { problem: `The patch does not apply to the reference at ${history.base}: ${error.message}` };
    throw error;
  }
}

interface ThreeStates {
  readonly before: Files;
  readonly mutated: Files;
  /** The files of the reference as they are now, keyed by their paths in the working tree. */
  readonly now: Files;
  readonly history: ReferenceHistory;
}

function merge(patch: string, { before, mutated, now, history }: ThreeStates): Rebased {
  const merges = [...before].map(([path, text]) => {
    const pathNow = history.pathNow(path);
    return [pathNow, mergeFile(text, now.get(pathNow)!, mutated.get(path)!)] as const;
  });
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
  const carried = replaceDiff(patch, now, merged);
  return {
    patch: carried === patch ? undefined : carried,
    mutated: merged,
    problem: partAbsorbed(makeDiff(before, mutated), carried),
  };
}

/**
 * Returns a message if the edited reference seems to contain part of the mutant's change already. The sign of this is
 * that the rebased patch changes a different number of lines than the old patch.
 */
function partAbsorbed(before: string, carried: string): string | undefined {
  const [old, now] = [linesChanged(before), linesChanged(carried)];
  return old === now
    ? undefined
    : `The mutant changed ${old} lines and now changes ${now}: the reference may contain a part of the mutation.`;
}

function linesChanged(diff: string): number {
  return [...diff.matchAll(/^(?:\+(?!\+\+ )|-(?!-- ))/gm)].length;
}

/**
 * Renames identifiers in files: whole words only, also in comments and strings. All renames happen at once, so that two
 * names can be swapped.
 */
function renamed(files: Files, renames: ReadonlyMap<string, string>): Files {
  if (renames.size === 0) return files;
  const names = [...renames.keys()].map((name) => name.replaceAll('$', '\\$')).join('|');
  const words = new RegExp(`(?<![\\w$])(?:${names})(?![\\w$])`, 'g');
  return new Map([...files].map(([path, text]) => [path, text.replace(words, (name) => renames.get(name)!)]));
}

function isComplete(files: ReadonlyMap<string, string | undefined>): files is Files {
  return missingIn(files) === undefined;
}

function missingIn(files: ReadonlyMap<string, string | undefined>): string | undefined {
  return [...files].find(([, text]) => text === undefined)?.[0];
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

/** A caller's mistake: the edited files cannot become a patch yet. */
export class NotResolved extends Error {}

/**
 * Makes the patch from the files that a person edited in the mutant's folder.
 *
 * @throws NotResolved if there are none, one has conflict markers, or nothing differs from the reference
 */
export function resolveMutant(mutant: Mutant, { root, history }: Pick<ReferenceEdit, 'root' | 'history'>): Rebased {
  const folder = unresolvedFolder(mutant, root);
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
  const paths = names
    .filter((name) => name.endsWith('.ts'))
    .map((name) => name.replaceAll('\\', '/'))
    .sort();
  if (paths.length === 0)
    throw new NotResolved(`${relative(root, folder)} has no edited files. Run without --resolved first.`);
  const mutated = new Map(paths.map((path) => [path, decodeText(readFileSync(join(folder, path)))]));
  const now = new Map(paths.map((path) => [path, history.now(path)]));
  if (!isComplete(now)) throw new NotResolved(`${missingIn(now)} does not exist in the reference.`);
  const unfinished = paths.find((path) => /^(?:<{7}|\|{7}|>{7}) /m.test(mutated.get(path)!));
  if (unfinished !== undefined)
    throw new NotResolved(`${join(relative(root, folder), unfinished)} still has conflict markers. Edit it first.`);
  if (paths.every((path) => mutated.get(path) === now.get(path)))
    throw new NotResolved(`The files in ${relative(root, folder)} do not differ from the reference.`);
  return { patch: replaceDiff(decodeText(readFileSync(mutant.file)), now, mutated), mutated };
}
