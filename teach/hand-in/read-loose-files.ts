/**
 * Reads **loose files**: files that belong to a part, but are not in its folder. They occur if a student uploads single
 * files instead of a project, or adds a corrected file to an archive.
 */
import { posix } from 'node:path';

import { findName, folded } from '#harness/workers/loader/find-file';
import { isHelperPath } from '#harness/workers/loader/helper-files';

import { type Origin, addCandidate, renamingNote } from './add-candidate';
import { type TreeFile, type TreeFolder, filesOf, foldersOf } from './file-tree';
import type { Candidate, HandInFindings } from './findings';
import { standardFiles, standsFor } from './part-files';
import { type NamedFiles, readHelperImports, readImports, readText } from './read-source';

/** Makes a candidate of each standard file of a part in `folder`, together with the files that it imports. */
export async function readLooseFiles(folder: TreeFolder, origin: Origin, findings: HandInFindings): Promise<void> {
  const { part } = origin;
  const standardNames = standardFiles(part, findings.course);
  for (const file of filesOf(folder)) {
    const name = standardNames.find((wanted) => standsFor(file.name, wanted));
    if (name === undefined) continue;
    // A project can have other programs with a name such as `get.ts`.
    if (origin.shadowedBy !== undefined && !(await importsKit(file, findings))) continue;

    const sources = await followImports({ file, name }, folder, origin, findings);
    const notes = [`The files of ${part} are not in a folder ${part}/.`];
    if (folded(file.name) !== name) notes.push(renamingNote(file, name));
    await addCandidate({ ...origin, path: file.path, isLoose: true, notes, sources, place: folder }, findings);
  }
}

async function importsKit(file: TreeFile, findings: HandInFindings): Promise<boolean> {
  return /(?:#|typekv\/)kit\//.test(await readText(file, findings));
}

/**
 * Returns `start` with the files that it imports, directly or not, except for standard files. If several files fit an
 * import, the first one is returned, and each of the others becomes a candidate of its own.
 */
async function followImports(
  start: { readonly file: TreeFile; readonly name: string },
  folder: TreeFolder,
  origin: Origin,
  findings: HandInFindings,
): Promise<NamedFiles> {
  const standardNames = standardFiles(origin.part, findings.course);
  const reached = new Map([[start.file, start.name]]);
  // The loop also visits the files that it adds.
  for (const [importer, name] of reached) {
    for (const path of await readImports(importer, name, findings)) {
      if (standardNames.includes(folded(path))) continue;
      const [first, ...others] = findSimilarFiles(folder, path.split('/'), findings);
      if (first !== undefined) reached.set(first, path);
      for (const other of others) {
        const sources = new Map([[other, path]]);
        await addCandidate({ ...origin, path: other.path, isLoose: true, notes: [], sources, place: folder }, findings);
      }
    }
  }
  return reached;
}

/** Finds the files that stand for the file at a path below `folder`. */
function findSimilarFiles(
  folder: TreeFolder,
  [name, ...rest]: readonly string[],
  findings: HandInFindings,
): readonly TreeFile[] {
  findings.allowances.comparisons.spend(folder.children().length);
  findings.searched.add(folder);
  if (rest.length === 0) return filesOf(folder).filter((file) => standsFor(file.name, name!));
  const inner = findName(foldersOf(folder), name!);
  return inner === undefined ? [] : findSimilarFiles(inner, rest, findings);
}

/**
 * Reads the loose files that a part imports: the student has corrected them, or had forgotten them. Call it after all
 * folders have been read.
 */
export async function readLooseHelpers(looseFiles: readonly TreeFile[], findings: HandInFindings): Promise<void> {
  // A helper such as `labs/log.ts` has been read as a loose version of `lab2a/log.ts`. Now we know that it is none.
  const helpers = helpersInUse(findings);
  const isHelper = ({ isLoose, files }: Candidate): boolean => isLoose && helpers.has(files[0]!.file);
  const remaining = findings.candidates.filter((candidate) => !isHelper(candidate));
  findings.candidates.splice(0, Infinity, ...remaining);

  const otherFiles = looseFiles.filter((file) => !helpers.has(file));
  await matchImportsInParts(otherFiles, findings);
  await matchImportsOfHelpers(otherFiles, findings);
}

/** The helpers that were found for the folders of the parts. */
function helpersInUse({ candidates, course }: HandInFindings): ReadonlySet<TreeFile> {
  const sources = candidates.filter(({ isLoose }) => !isLoose).flatMap(({ files }) => files);
  const helpers = sources.filter(({ name }) => isHelperPath(name, course.folders));
  return new Set(helpers.map(({ file }) => file));
}

/** Makes a candidate of each loose file that the folder of a part imports from within that folder, as `./util`. */
async function matchImportsInParts(looseFiles: readonly TreeFile[], findings: HandInFindings): Promise<void> {
  if (looseFiles.length === 0) return;
  const folders = findings.candidates.filter(({ isLoose, shadowedBy }) => !isLoose && shadowedBy === undefined);
  for (const { part, files: sources } of folders) {
    const standardNames = standardFiles(part, findings.course);
    const imports = await Promise.all(sources.map(({ file, name }) => readImports(file, name, findings)));
    const paths = [...new Set(imports.flat())].filter(
      (path) => !path.startsWith('../') && !standardNames.includes(path),
    );

    findings.allowances.comparisons.spend(looseFiles.length * paths.length);
    for (const file of looseFiles) {
      const path = paths.find((each) => standsFor(file.name, posix.basename(each)));
      if (path === undefined) continue;
      // Every import can mean an `index.ts`, so that name counts only if the folder has such a file.
      if (path.endsWith('/index.ts') && !sources.some(({ name }) => name === path)) continue;
      await addLooseFile(file, { part, name: path }, findings);
    }
  }
}

/** Makes a candidate of each unused loose file that a part imports as a helper, as `../util`. */
async function matchImportsOfHelpers(looseFiles: readonly TreeFile[], findings: HandInFindings): Promise<void> {
  const sources = findings.candidates.flatMap(({ files }) => files);
  const used = new Set(sources.map(({ file }) => file));
  const unused = looseFiles.filter((file) => !used.has(file));
  if (unused.length === 0) return;

  const seen = new Set<string>();
  // The loop also visits the candidates that it adds, so it finds the helpers of helpers.
  for (const { part, files, shadowedBy } of findings.candidates) {
    if (shadowedBy !== undefined) continue;
    const imports = await Promise.all(files.map(({ file, name }) => readHelperImports(file, name, findings)));
    for (const path of imports.flat()) {
      const key = `${part}/${path}`;
      if (seen.has(key)) continue;
      seen.add(key);
      findings.allowances.comparisons.spend(unused.length);
      const fitting = unused.filter((file) => fitsHelperPath(file, path));
      for (const file of fitting) await addLooseFile(file, { part, name: path }, findings);
    }
  }
}

/** Only the file's name must fit, because a student who uploads single files cannot upload their folders. */
function fitsHelperPath(file: TreeFile, path: string): boolean {
  // Every import can mean an `index.ts`, so for that name the folders must fit, too.
  if (path.endsWith('/index.ts')) return `/${file.path}`.endsWith(path.slice('..'.length));
  return standsFor(file.name, posix.basename(path));
}

function addLooseFile(
  file: TreeFile,
  { part, name }: { readonly part: string; readonly name: string },
  findings: HandInFindings,
): Promise<void> {
  const origin: Origin = { part, shadowedBy: undefined, repository: undefined };
  const sources = new Map([[file, name]]);
  return addCandidate({ ...origin, path: file.path, isLoose: true, notes: [], sources, place: file }, findings);
}
