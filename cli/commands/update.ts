import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

import type { Command } from 'commander';
import { structuredPatch } from 'diff';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { installPackages, packageManagerOf, runInstall } from '#cli/package-manager';
import { printOwnLabs } from '#cli/parts/print-own-labs';
import { print, printError, printUnwrapped } from '#cli/print';
import { hideProgress, showInTerminal } from '#cli/progress/progress';
import { canAsk, confirm } from '#cli/question';
import { contentsOf, contentsOfProject, describeLosses, saveContents } from '#cli/project/edition-contents';
import { chooseGuidance, saveGuidance } from '#cli/project/guidance';
import { type FileVersions, mergeFile } from '#cli/project/merge/merge-file';
import type { Conflict } from '#cli/project/merge/merge-result';
import { addOwnPackage, withOwnPackage } from '#cli/project/own-package';
import { bytesToSave, readOwnText } from '#cli/project/own-text';
import { projectFiles, withoutSecondContainer } from '#cli/project/project-files';
import {
  OWN_FOLDER,
  readBase,
  readJsonOfProject,
  saveBase,
  stubsOfLostLabs,
  withoutDeclined,
} from '#cli/project/saved-base';
import {
  RESTART_WATCH,
  type UnmergedFile,
  noSuchFile,
  placesIn,
  stepsAfterUpdate,
  summary,
} from '#cli/project/update-messages';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { pendingInstall } from '#harness/typescript/pending-install';
import { copyFiles, discardFiles, makeTemporaryFolder, overwriteFile, rewriteFile } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';

interface UpdateFlags {
  readonly guided?: boolean;
  readonly install: boolean;
}

export function define(command: Command): Action {
  command
    .argument('[file]', 'a newer TypeKV: typekv.tgz (default: the TypeKV that runs)')
    .option('--guided', 'add the algorithms to the comments of the stubs; .typekv/settings.json remembers the choice')
    .option(
      '--no-guided',
      'write only the contract into the comments of the stubs (default, unless your instructor chose otherwise)',
    )
    .option('--no-install', 'do not install the packages; run npm install later');
  return chooseUpdate;
}

export const optionRules: OptionRules<UpdateFlags> = always('guided', 'install');

async function chooseUpdate(file: string | undefined, flags: UpdateFlags): Promise<ExitCode> {
  // Refuse a damaged project before anything is installed.
  readBase('.');
  readJsonOfProject('.', 'package.json');
  if (file !== undefined) return updateTo(file, flags);
  const pending = pendingInstall(PROJECT_ROOT);
  return pending?.project === realpathSync.native('.') ? catchUp(pending.archive, flags) : update(flags);
}

/** Installs the TypeKV that the project names, and lets it continue. The running one would undo a teammate's update. */
function catchUp(archive: string, flags: UpdateFlags): ExitCode {
  const project = resolve('.');
  const install = `${packageManagerOf(project)} install`;
  const problem = `package.json names ${OWN_FOLDER}/${archive}`;
  if (!existsSync(join(OWN_FOLDER, archive)))
    throw new UsageError(
      `${problem}, which is missing. Nothing was changed. ` +
        'Ask the teammate who updated the project to commit that file, or run update with the file of the new edition.',
    );
  if (!flags.install)
    throw new UsageError(`${problem}, which is not installed. Nothing was changed. Run ${install} first.`);
  installPackages(project);
  if (isInstallPending(project))
    throw new UsageError(`${problem}, which is still not installed. Delete node_modules, and run ${install}.`);
  print(RESTART_WATCH);
  return runUpdateOf(project, flags);
}

function isInstallPending(project: string): boolean {
  const installed = join(project, 'node_modules', 'typekv');
  return existsSync(installed) && pendingInstall(realpathSync(installed)) !== undefined;
}

/**
 * Runs the `update` command of a newer TypeKV, because only that version knows its own files. The newer version is
 * installed in a temporary folder first. So a damaged archive changes nothing, and only the project's own package
 * manager touches the project's packages.
 */
function updateTo(file: string, flags: UpdateFlags): ExitCode {
  if (!existsSync(file)) throw new UsageError(noSuchFile(file, existsSync(join('..', basename(file)))));
  const folder = makeTemporaryFolder('typekv-update-');
  try {
    copyFiles(file, join(folder, 'typekv.tgz'));
    writeFileSync(
      join(folder, 'package.json'),
      JSON.stringify({ private: true, dependencies: { typekv: 'file:typekv.tgz' } }),
    );
    printError(`Unpacking ${file} …`);
    runInstall('npm', folder, ['--ignore-scripts']);
    return runUpdateOf(folder, flags);
  } finally {
    showInTerminal('Removing the unpacked files');
    discardFiles(folder);
  }
}

/** Runs the `update` command of the TypeKV that is installed in `folder`. */
function runUpdateOf(folder: string, { guided, install }: UpdateFlags): ExitCode {
  const words = [join(folder, 'node_modules', 'typekv', 'typekv'), 'update'];
  if (guided !== undefined) words.push(guided ? '--guided' : '--no-guided');
  if (!install) words.push('--no-install');
  hideProgress();
  return (spawnSync(process.execPath, words, { stdio: 'inherit' }).status ?? EXIT.internalError) as ExitCode;
}

/** Updates the student's project in the current folder with the files of the running version of TypeKV. */
async function update({ guided: flag, install }: UpdateFlags): Promise<ExitCode> {
  const project = resolve('.');
  const base = readBase(project);
  const { name } = JSON.parse(base.get('package.json')!) as { name: string };
  const guided = chooseGuidance(project, flag);
  const contents = contentsOf(PROJECT_ROOT);
  const earlier = contentsOfProject(project) ?? contents;
  const losses = describeLosses(earlier, contents);
  const archives = listNames(join(project, OWN_FOLDER));
  const dependency = await addOwnPackage(project);
  const files = withoutSecondContainer(await projectFiles(name, dependency, guided), project);
  let changes: readonly FileChange[];
  try {
    // Merge all files before the first is written, so that a refusal leaves the project as it was.
    changes = [...files].flatMap(
      ([path, given]) => changeOf(project, path, { base: base.get(path), given }, dependency) ?? [],
    );
  } catch (error) {
    if (!archives.includes(basename(dependency))) discardFiles(join(project, OWN_FOLDER, basename(dependency)));
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`${error.message}\nNothing was changed: correct this file, and run the same command again.`);
  }
  // Write all files before the first question, because the student may edit them while a question is open.
  for (const { path, bytes } of changes) if (bytes !== undefined) write(path, bytes);
  const unmerged: UnmergedFile[] = [];
  for (const { path, conflicts } of changes)
    if (conflicts.length > 0) unmerged.push(await offer(path, conflicts, files.get(path)!));
  const declined = unmerged.filter(({ beside }) => beside === undefined).map(({ path }) => path);
  saveBase(project, new Map([...stubsOfLostLabs(base, EDITION), ...withoutDeclined(files, base, declined)]));
  saveGuidance(project, guided);
  removeOtherPackages(project, dependency);
  const wasPending = isInstallPending(project);
  if (install) installUpdate(project);
  print(changes.length === 0 ? 'Your project is up to date.' : summary(unmerged));
  if (wasPending || !archives.includes(basename(dependency)))
    print(`\n${stepsAfterUpdate(packageManagerOf(project), install)}`);
  const added = EDITION.ownParts.filter(({ name: lab }) => earlier.labs?.includes(lab) !== true);
  process.stdout.write(printOwnLabs('next', undefined, added));
  if (losses.length > 0) print(`\n${losses.join('\n')}`);
  saveContents(project, contents);
  return EXIT.pass;
}

/** A failure names the steps that are left. */
function installUpdate(project: string): void {
  try {
    installPackages(project);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const steps = stepsAfterUpdate(packageManagerOf(project), false);
    throw new UsageError(`${error.message}\nYour files were updated: correct this problem first.\n${steps}`);
  }
}

interface FileChange {
  readonly path: string;
  /** The new content; `undefined` if the file stays as it is. */
  readonly bytes: Uint8Array | undefined;
  readonly conflicts: readonly Conflict[];
}

/** @throws UsageError if the file cannot be changed without losing some of the student's text */
function changeOf(
  project: string,
  path: string,
  { base, given }: Omit<FileVersions, 'own'>,
  dependency: string,
): FileChange | undefined {
  const before = readOwnText(project, path);
  // The older TypeKV archive is about to be removed. So always point the dependency at the new archive, whatever else
  // the student has changed in package.json.
  const [older, own] = [base, before].map((text) =>
    path === 'package.json' ? withOwnPackage(text, dependency) : text,
  );
  const { text, conflicts } = mergeFile(path, { base: older, own, given });
  const bytes = text === undefined || text === before ? undefined : bytesToSave(join(project, path), text, path);
  return bytes === undefined && conflicts.length === 0 ? undefined : { path, bytes, conflicts };
}

function write(path: string, bytes: Uint8Array): void {
  makeFolder(dirname(resolve(path)));
  if (existsSync(path)) rewriteFile(path, bytes);
  else overwriteFile(path, bytes);
  print(`updated: ${path}`);
}

/**
 * Handles merge conflicts in a file. It keeps the student's version, and asks whether to write the new version beside
 * it. Without a terminal, there is no prompt.
 */
async function offer(path: string, conflicts: readonly Conflict[], given: string): Promise<UnmergedFile> {
  const beside = `${path}.new`;
  const places = placesIn(conflicts);
  const about = `${path}: you and the newer TypeKV changed ${places}. Yours stays.`;
  if (canAsk()) {
    print(`\n${about} This changed in the given file:`);
    printUnwrapped(conflicts.map(differenceOf).join('\n'));
  }
  if (!(await confirm(`Write the new file beside yours, as ${beside}?`, { canLoseData: false })))
    return { path, places, beside: undefined };
  overwriteFile(beside, given);
  print(`${about} The new file is ${beside}: compare, then delete it.`);
  return { path, places, beside };
}

/** The diff of a conflict, without the file and hunk headers. */
function differenceOf({ before, now }: Conflict): string {
  const { hunks } = structuredPatch('', '', before, now);
  return hunks
    .flatMap(({ lines }) => lines)
    .filter((line) => !line.startsWith('\\'))
    .join('\n');
}

function removeOtherPackages(project: string, dependency: string): void {
  const others = listNames(join(project, OWN_FOLDER)).filter(
    (name) => name.endsWith('.tgz') && !dependency.endsWith(`/${name}`),
  );
  for (const name of others) discardFiles(join(project, OWN_FOLDER, name));
}
