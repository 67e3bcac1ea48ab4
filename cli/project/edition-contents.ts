/** What an instructor has put into the edition of a project, so that `update` can say what a new edition lacks. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { type HelpSettings, readEdition } from '#grader/catalogue/course';
import { ExtraTestLoader } from '#grader/catalogue/load-extra-tests';
import { EXTRA_TESTS_FOLDER, type ExtraTestFiles } from '#grader/catalogue/tests-of-edition';
import { UsageError } from '#grader/usage-error';
import { overwriteFile } from '#server/system/files';

import { OWN_FOLDER, readJsonOfProject } from './saved-base';

const RECORD = `${OWN_FOLDER}/edition.json`;

/** A setting for help is missing if it has its default. Only `guesses` is always recorded, as `hasGuesses`. */
export interface EditionContents extends Omit<HelpSettings, 'guesses'> {
  /** The ids of the instructor's tests. */
  readonly tests: readonly string[];
  /** The names of the instructor's own labs; `undefined` if there are none. */
  readonly labs?: readonly string[] | undefined;
  /** The folders of the parts whose reference it has. */
  readonly reference: readonly string[];
  readonly hasGuesses: boolean;
  /** `undefined` if the course uses TypeKV's parts. */
  readonly onlyOwnLabs?: boolean | undefined;
}

/** @param root the folder of a TypeKV */
export function contentsOf(root: string): EditionContents {
  const { files, folders, helpSettings, hasOnlyOwnLabs } = readEdition(root);
  const { guesses: hasGuesses = true, ...otherSettings } = helpSettings;
  return {
    tests: files === undefined ? [] : testsIn(files),
    labs: files?.labs?.map(({ name }) => name),
    reference: folders.filter((folder) => existsSync(join(root, 'reference', folder))),
    hasGuesses,
    ...otherSettings,
    onlyOwnLabs: hasOnlyOwnLabs || undefined,
  };
}

function testsIn(files: ExtraTestFiles): readonly string[] {
  const loader = new ExtraTestLoader(files, EXTRA_TESTS_FOLDER);
  return files.public.flatMap((path) => {
    try {
      return loader.testsIn(path).map(({ id }) => id);
    } catch (error) {
      // The file of an older edition may import a module that is gone. Its path then stands for its tests.
      if (error instanceof UsageError) return path;
      throw error;
    }
  });
}

export function saveContents(project: string, contents: EditionContents): void {
  overwriteFile(join(project, RECORD), `${JSON.stringify(contents, null, 2)}\n`);
}

/** The edition that a project has. If an old version has not recorded it, the installed package is read. */
export function contentsOfProject(project: string): EditionContents | undefined {
  const recorded = readJsonOfProject(project, RECORD, ['tests', 'reference']);
  if (recorded !== undefined) return recorded as EditionContents;
  const installed = join(project, 'node_modules', 'typekv');
  return existsSync(join(installed, 'package.json')) ? contentsOf(installed) : undefined;
}

/** The lines that tell a student what an update has taken away. Empty if it has taken nothing. */
export function describeLosses(before: EditionContents, now: EditionContents): readonly string[] {
  const labs = (before.labs ?? []).filter((name) => now.labs?.includes(name) !== true);
  const tests = before.tests.filter((id) => !now.tests.includes(id) && !labs.includes(id.split('/')[0]!));
  const reference = before.reference.filter((folder) => !now.reference.includes(folder));
  const losses = [
    before.onlyOwnLabs !== true &&
      now.onlyOwnLabs === true &&
      "It has only your instructor's own labs, so you cannot grade the others. Your files in labs/ are kept.",
    ...labs.map((name) => `It lacks the lab ${name}, so you cannot grade it. Your files in labs/${name}/ are kept.`),
    tests.length > 0 && `It lacks these tests of your instructor, which may still count: ${tests.join(', ')}.`,
    reference.length > 0 && `It lacks the reference of ${reference.join(', ')}, which --assume needs.`,
    !before.hasGuesses && now.hasGuesses && 'It makes guesses, which your instructor had switched off.',
    before.help !== undefined &&
      now.help === undefined &&
      'It gives full help, but your instructor had chosen the symptom first.',
    before.algorithmHints === false &&
      now.algorithmHints !== false &&
      'Its hints give the algorithms, which your instructor had left out.',
    before.agentsFile === true &&
      now.agentsFile !== true &&
      'It lacks the AGENTS.md that your instructor had added. Your copy was not changed.',
  ].filter((line) => line !== false);
  if (losses.length === 0) return [];
  return [
    'Warning: this edition of TypeKV differs from the one that your project had.',
    ...losses,
    'Ask your instructor whether this is intended. To go back, update with the earlier file.',
  ];
}
