import { existsSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { stubTexts } from '#cli/pack/stub-texts';
import { installPackages, packageManagerOf } from '#cli/package-manager';
import { printOwnLabs } from '#cli/parts/print-own-labs';
import { print, printError } from '#cli/print';
import { contentsOf, saveContents } from '#cli/project/edition-contents';
import { chooseGuidance, saveGuidance } from '#cli/project/guidance';
import { mergeFile } from '#cli/project/merge/merge-file';
import { addOwnPackage } from '#cli/project/own-package';
import { bytesToSave, readOwnText } from '#cli/project/own-text';
import { projectFiles } from '#cli/project/project-files';
import { OWN_FOLDER, saveBase } from '#cli/project/saved-base';
import { EDITION } from '#grader/catalogue/course';
import { describeFileError, isFileError } from '#grader/file-error';
import { PROJECT_ROOT } from '#grader/root';
import { findSolution } from '#grader/run/plan/solution';
import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';
import { findHelpers } from '#harness/workers/loader/helper-files';
import { copyFiles, discardFiles, overwriteFile } from '#server/system/files';
import { isForeign, listNames } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';

interface InitFlags {
  readonly from?: string;
  readonly guided?: boolean;
  readonly install: boolean;
}

export function define(command: Command): Action {
  command
    .argument('<folder>', 'the new folder; it must have no files')
    .option(
      '--from <PATH>',
      'copy your work from the labs/ of this folder, such as a checkout of TypeKV, and give it the current comments',
    )
    .option('--guided', 'add the algorithms to the comments of the stubs; .typekv/settings.json remembers the choice')
    .option(
      '--no-guided',
      'write only the contract into the comments of the stubs (default, unless your instructor chose otherwise)',
    )
    .option('--no-install', 'do not install the packages; run npm install later');
  return init;
}

export const optionRules: OptionRules<InitFlags> = always('from', 'guided', 'install');

/** Makes a small project: the stubs, settings, and TypeKV as a package. */
async function init(name: string, { from, guided, install }: InitFlags): Promise<ExitCode> {
  const project = resolve(name);
  const existed = existsSync(project);
  if (existed && listNames(project).length > 0) throw new UsageError(whyOccupied(name));
  const work = from === undefined ? undefined : findSolution(resolve(from), EDITION).folder;
  const made = new Set([OWN_FOLDER, 'node_modules', 'package-lock.json', 'pnpm-lock.yaml']);
  try {
    await writeProject(project, work, chooseGuidance(project, guided), made);
    if (install) installPackages(project);
  } catch (error) {
    // The folder must be empty for the next attempt. Files that someone else has saved there meanwhile stay.
    for (const entry of made) discardFiles(join(project, entry));
    if (!existed && existsSync(project) && listNames(project).length === 0) discardFiles(project);
    throw withCure(error);
  }
  printFirstSteps(project, install);
  const warning = warningAboutPath(project);
  if (warning !== undefined) printError(`\n${warning}`);
  return EXIT.pass;
}

function whyOccupied(folder: string): string {
  if (!existsSync(join(folder, OWN_FOLDER)))
    return `${folder} already has files. Nothing was changed. Choose a new folder.`;
  const cure = existsSync(join(folder, 'package.json'))
    ? `run ${packageManagerOf(folder)} install in that folder`
    : `delete its folder ${OWN_FOLDER}, and run this command again`;
  return `${folder} already has a project. Nothing was changed. If init was interrupted, ${cure}.`;
}

/** @param made receives the names of the files and folders that are written directly into `project` */
async function writeProject(
  project: string,
  work: string | undefined,
  guided: boolean | undefined,
  made: Set<string>,
): Promise<void> {
  const dependency = await addOwnPackage(project);
  const files = await projectFiles(packageName(project), dependency, guided);
  for (const [path, text] of files) {
    made.add(path.split('/')[0]!);
    makeFolder(dirname(join(project, path)));
    writeFileSync(join(project, path), text);
  }
  saveBase(project, files);
  saveGuidance(project, guided);
  saveContents(project, contentsOf(PROJECT_ROOT));
  if (work !== undefined) {
    copyWork(work, join(project, 'labs'));
    await updateComments(project, files);
  }
}

/** Adds the next step to an error that the user can correct. */
function withCure(error: unknown): unknown {
  const cure = 'No project was made: correct this problem, and run the same command again.';
  if (isFileError(error)) return new UsageError(`${describeFileError(error)}\n${cure}`);
  return error instanceof UsageError ? new UsageError(`${error.message}\n${cure}`) : error;
}

/** On Windows, npm starts the commands of packages with batch files, which cut their own path at `&`. */
export function warningAboutPath(project: string, system = process.platform): string | undefined {
  if (system !== 'win32' || !project.includes('&')) return undefined;
  return (
    `Warning: on Windows, npm and npx cannot run TypeKV in ${project}, because this path contains "&". ` +
    'Move the project to a path without it, such as C:\\my-kv.'
  );
}

function printFirstSteps(project: string, isInstalled: boolean): void {
  const folder = relative('', project);
  print(`Your project is in ${folder === '' ? 'this folder' : folder}. Your code is in its folder labs/. Begin:\n`);
  if (folder !== '') print(`  ${shellCommand(['cd', folder])}`);
  if (!isInstalled) print(`  ${packageManagerOf(project)} install`);
  print('  npm run docs');
  print('  npx typekv next --watch');
  process.stdout.write(printOwnLabs('next'));
}

/** npm's limit for the length of a package name. */
const NAME_LENGTH_MAX = 214;

/** Derives a valid npm package name from the name of the project. */
function packageName(project: string): string {
  const name = basename(project)
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .slice(0, NAME_LENGTH_MAX);
  return /^[a-z0-9]/.test(name) && name !== 'typekv' && name !== 'node_modules' ? name : 'my-kv';
}

function copyWork(from: string, to: string): void {
  const parts = EDITION.folders.filter((part) => existsSync(join(from, part)));
  const helpers = findHelpers(parts.map((part) => join(from, part))).keys();
  // Everything in labs/ is the student's work. Another folder may also contain unrelated files.
  const names = basename(from) === 'labs' ? listNames(from).filter((name) => !isForeign(name)) : [...parts, ...helpers];
  for (const name of names) copyFiles(join(from, name), join(to, name));
}

/** Gives copied work the comments of this project's stubs. The work may have begun with those of an earlier release. */
async function updateComments(project: string, files: ReadonlyMap<string, string>): Promise<void> {
  for (const [path, base] of await stubTexts(EDITION)) {
    if (!files.has(path)) continue;
    const own = readOwnText(project, path)!;
    const { text = own } = mergeFile(path, { base, own, given: files.get(path)! });
    if (text !== own) overwriteFile(join(project, path), bytesToSave(join(project, path), text, path));
  }
}
