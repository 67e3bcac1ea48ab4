/** Turns a `git diff` into a mutant or a variation. */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { editedPaths, makeEdits } from '#grader/mutants/edits';
import { type Files, readFiles } from '#grader/mutants/files';
import { git, gitEnvironment } from '#grader/mutants/git';
import {
  MUTABLE_FOLDERS,
  type Mutant,
  isGivenCode,
  mutantsFolder,
  partWith,
  variationsFolder,
} from '#grader/mutants/mutants';
import { MUTANT_NAME, mutantsFileName, readMutantsFolder, saveMutant } from '#grader/mutants/mutants-file';
import { UsageError } from '#grader/usage-error';
import { readUserText } from '#grader/user-text';

import { PatchRefused, applyPatch, changedPaths, textAboveDiff } from './git-patch';

export interface ImportOptions {
  /** The project's folder. */
  readonly root: string;
  /** The mutant's name or id. */
  readonly name: string;
  /** A file with the output of `git diff`. Default: the changes in the working tree that are not staged. */
  readonly patchFile?: string;
  readonly isVariation?: boolean;
}

interface Diff {
  readonly before: Files;
  readonly after: Files;
  readonly description: string;
}

/**
 * Saves a diff as a mutant of the part that it changes. If that part has a mutant with this name, its edits are
 * replaced. It keeps its label and kill, and its description unless the diff has one.
 *
 * @throws UsageError
 */
export function importMutant({ root, name: given, patchFile, isVariation = false }: ImportOptions): Mutant {
  const { before, after, description } = patchFile === undefined ? readUnstaged(root) : readPatch(root, patchFile);
  const edits = makeEdits(before, after);
  const part = choosePart(editedPaths(edits), isVariation);
  const name = given.startsWith(`${part}/`) ? given.slice(part.length + 1) : given;
  if (!MUTANT_NAME.test(name))
    throw new UsageError(`'${given}' cannot name a mutant of ${part}. Use only a-z, 0-9 and -, as in vote-twice.`);
  const folder = join(root, isVariation ? variationsFolder(part) : mutantsFolder(part));
  const old = readMutantsFolder(folder).find((mutant) => mutant.name === name);
  const mutant = {
    id: `${part}/${name}`,
    part,
    name,
    description: description || (old?.description ?? ''),
    label: old?.label,
    kill: old?.kill,
    edits,
    file: old?.file ?? join(folder, mutantsFileName(edits[0]!.path)),
  };
  return { ...mutant, file: saveMutant(mutant) };
}

function readUnstaged(root: string): Diff {
  const run = (...words: readonly string[]): string => {
    const { status, stdout, stderr } = git(root, gitEnvironment(), ...words);
    if (status !== 0) throw new UsageError(`git ${words[0]} failed: ${stderr.trim().split('\n')[0]}`);
    return stdout;
  };
  const list = (filter: string): string[] =>
    run('diff', '--name-only', '--relative', '--no-renames', '-z', `--diff-filter=${filter}`, '--', ...MUTABLE_FOLDERS)
      .split('\0')
      .filter((path) => path !== '');
  const [removed] = list('D');
  if (removed !== undefined) throw new UsageError(`${removed} was removed. A mutant can only change and add files.`);
  const [untracked] = run('ls-files', '--others', '--exclude-standard', '-z', '--', ...MUTABLE_FOLDERS).split('\0');
  if (untracked)
    throw new UsageError(`${untracked} is new. Run git add -N to include it in the mutant, or git add to omit it.`);
  const before = new Map(list('M').map((path) => [path, run('show', `:./${path}`)]));
  return { before, after: readFiles(root, list('AM')), description: '' };
}

function readPatch(root: string, file: string): Diff {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError(`--import ${file}: there is no such file.`);
  const patch = readUserText(file);
  if (changedPaths(patch).length === 0) throw new UsageError(`${file} contains no diff. Write it with git diff.`);
  const description = textAboveDiff(patch).trim();
  if (/^(?:@|##)/m.test(description))
    throw new UsageError(`${file}: a line of the description begins with @ or ##. Reword it.`);
  const before = readFiles(root, changedPaths(patch));
  try {
    return { before, after: applyPatch(patch, before), description };
  } catch (error) {
    if (!(error instanceof PatchRefused)) throw error;
    throw new UsageError(`${file} does not apply: ${error.message}\nIf the bug is still in your files, undo it first.`);
  }
}

function choosePart(paths: readonly string[], isVariation: boolean): string {
  if (paths.length === 0)
    throw new UsageError(`The diff is empty. Edit a file in ${MUTABLE_FOLDERS.join(', ')}, and do not stage the edit.`);
  const parts = new Set(paths.map((path) => (isGivenCode(path) && !isVariation ? 'production' : partWith(path))));
  const [part] = parts;
  if (parts.size === 1 && part !== undefined) return part;
  throw new UsageError(
    `The diff must change only one part${isVariation ? '' : ', or only given code'}. It changes:\n` +
      `${paths.map((path) => `  ${path}\n`).join('')}Stage your other work with git add, so that git diff omits it.`,
  );
}
