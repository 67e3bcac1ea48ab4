/** Reads the versions of a part in one folder: the folder of the part, or a folder with loose files. */
import { posix } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { isStub } from '#grader/next/find-stub';
import { findName, folded } from '#harness/workers/loader/find-file';
import { importedPaths, isHelperPath } from '#harness/workers/loader/helper-files';
import { tryDecode } from '#kit/decode-text';
import { isForeign } from '#server/system/list-files';

import { type TreeFile, type TreeFolder, type TreeNode, below, filesOf, foldersOf } from './file-tree';
import type { Candidate, HandInFindings, SourceFile } from './findings';
import { FILE_BYTES_MAX, isSource, standardFiles, standsFor, decodeSource } from './part-files';
import { Unreadable, reasonOf } from './unreadable';

/** The limits of a part. For comparison, the four labs of the reference have 33 files with 130 KB. */
const FILES_MAX = 500;
const BYTES_MAX = 2_000_000;

type Origin = Pick<Candidate, 'part' | 'shadowedBy' | 'repository'>;

export function hasStandardFile(folder: TreeFolder, part: string, course: Course): boolean {
  return filesOf(folder).some(({ name }) => standardFiles(part, course).some((wanted) => standsFor(name, wanted)));
}

/**
 * Reads the TypeScript files below the folder of a part, and the helpers that they import.
 * @param home the folder that contains `folder`
 */
export async function readPartFolder(
  folder: TreeFolder,
  home: TreeFolder,
  origin: Origin,
  findings: HandInFindings,
): Promise<void> {
  const sources = new Map(sourcesBelow(folder, '', findings));
  for (const [file, name] of sources)
    if (/\.test\.ts$/i.test(name) && sources.delete(file)) findings.mark(file, 'ignored', 'No grade runs this test.');
  const rivals: [TreeFile, string, string | undefined][] = [];
  const notes =
    folded(folder.name) === origin.part ? [] : [`The folder '${folder.name}' was taken for ${origin.part}/.`];
  for (const wanted of standardFiles(origin.part, findings.course)) {
    const similar = filesOf(folder).filter(({ name }) => standsFor(name, wanted));
    const exact = findName(similar, wanted);
    const taken = exact ?? similar[0];
    if (taken === undefined) continue;
    sources.set(taken, wanted);
    if (exact === undefined) notes.push(renamed(taken, wanted));
    const copies = exact === undefined ? [] : await renamedCopies(exact, folder, origin.part, findings.course);
    for (const other of new Set([...similar.filter((file) => file !== taken), ...copies])) {
      // `raw-api-2.ts` beside `raw-api.ts` can be a module that the student imports.
      if (exact !== undefined && isSource(other.name) && (await isImported(other.name, sources))) continue;
      sources.delete(other);
      rivals.push([other, wanted, exact === undefined || other.name === exact.name ? undefined : exact.path]);
    }
  }
  // The loop also visits the helpers that it adds.
  for (const [importer, name] of sources)
    for (const path of await helpersImported(importer, name, findings.course))
      for (const [file, found] of filesAt(home, path.split('/').slice(1))) sources.set(file, `../${found}`);
  const seen = new Set<string>();
  for (const [file, name] of sources) {
    if (seen.has(name) && sources.delete(file)) rivals.push([file, name, undefined]);
    seen.add(name);
  }
  await add({ ...origin, path: folder.path, isLoose: false, notes }, sources, folder, findings);
  for (const [file, name, shadow] of rivals) {
    const about = { ...origin, shadowedBy: origin.shadowedBy ?? shadow, path: file.path, isLoose: true };
    await add({ ...about, notes: [renamed(file, name)] }, new Map([[file, name]]), folder, findings);
  }
}

/** The files that extend the name of a file and export one of its names: `raw-api-final.ts` for `raw-api.ts`. */
async function renamedCopies(
  file: TreeFile,
  folder: TreeFolder,
  part: string,
  course: Course,
): Promise<readonly TreeFile[]> {
  const stem = folded(file.name).replace(/\.ts$/, '');
  const exportsOf = async (each: TreeFile): Promise<readonly string[]> =>
    Array.from((await textIn(each)).matchAll(/^export (?:async )?(?:function|class) (\w+)/gm), ([, name]) => name!);
  const copies: TreeFile[] = [];
  for (const other of filesOf(folder)) {
    if (
      !isSource(other.name) ||
      !folded(other.name).includes(stem) ||
      standardFiles(part, course).includes(folded(other.name))
    )
      continue;
    const [names, otherNames] = [await exportsOf(file), await exportsOf(other)];
    if (otherNames.some((name) => names.includes(name))) copies.push(other);
  }
  return copies;
}

/** Reads the standard files of a part that are not in a folder of the part, each with the files that it imports. */
export async function readLooseFiles(folder: TreeFolder, origin: Origin, findings: HandInFindings): Promise<void> {
  const { part } = origin;
  for (const file of filesOf(folder)) {
    const wanted = standardFiles(part, findings.course).find((name) => standsFor(file.name, name));
    if (wanted === undefined) continue;
    // A project can have other programs with a name such as `get.ts`.
    if (origin.shadowedBy !== undefined && !/(?:#|typekv\/)kit\//.test(await textIn(file))) continue;
    const sources = new Map([[file, wanted]]);
    for (const [importer, name] of sources)
      for (const path of await importsOf(importer, name)) {
        if (standardFiles(part, findings.course).includes(folded(path))) continue;
        const [found, ...others] = imported(folder, path, findings);
        if (found !== undefined) sources.set(found, path);
        for (const other of others)
          await add(
            { ...origin, path: other.path, isLoose: true, notes: [] },
            new Map([[other, path]]),
            folder,
            findings,
          );
      }
    const notes = [`The files of ${part} are not in a folder ${part}/.`];
    if (folded(file.name) !== wanted) notes.push(renamed(file, wanted));
    await add({ ...origin, path: file.path, isLoose: true, notes }, sources, folder, findings);
  }
}

/** Reads the loose files that a part imports: the student has corrected them, or had forgotten them. */
export async function readLooseHelpers(looseFiles: readonly TreeFile[], findings: HandInFindings): Promise<void> {
  const { candidates } = findings;
  const inFolders = candidates.filter(({ isLoose }) => !isLoose).flatMap(({ files }) => files);
  const helpers = new Set(
    inFolders.filter(({ name }) => isHelperPath(name, findings.course.folders)).map(({ file }) => file),
  );
  // A helper such as `labs/log.ts` is no version of `lab2a/log.ts`.
  const others = candidates.filter(({ isLoose, files }) => !isLoose || !helpers.has(files[0]!.file));
  candidates.splice(0, Infinity, ...others);
  const files = looseFiles.filter((file) => !helpers.has(file));
  await readLooseFilesOfFolders(files, findings);
  await readLooseSharedHelpers(files, findings);
}

/** Finds helpers by their file names, because a student who uploads single files cannot upload their folders. */
async function readLooseSharedHelpers(looseFiles: readonly TreeFile[], findings: HandInFindings): Promise<void> {
  const taken = new Set(findings.candidates.flatMap(({ files }) => files.map(({ file }) => file)));
  const free = looseFiles.filter((file) => !taken.has(file));
  const seen = new Set<string>();
  // The loop also visits the candidates that it adds.
  for (const { part, files, shadowedBy } of free.length === 0 ? [] : findings.candidates) {
    if (shadowedBy !== undefined) continue;
    for (const path of (
      await Promise.all(files.map(({ file, name }) => helpersImported(file, name, findings.course)))
    ).flat()) {
      if (seen.has(`${part}/${path}`)) continue;
      seen.add(`${part}/${path}`);
      // Every import can mean an `index.ts`, so that name alone proves nothing.
      const isMeant = (file: TreeFile): boolean =>
        path.endsWith('/index.ts')
          ? `/${file.path}`.endsWith(path.slice(2))
          : standsFor(file.name, posix.basename(path));
      for (const file of free.filter(isMeant)) await addLoose(part, file, path, findings);
    }
  }
}

async function readLooseFilesOfFolders(files: readonly TreeFile[], findings: HandInFindings): Promise<void> {
  const folders = findings.candidates.filter(({ isLoose, shadowedBy }) => !isLoose && shadowedBy === undefined);
  for (const { part, files: sources } of files.length === 0 ? [] : folders) {
    const imports = new Set((await Promise.all(sources.map(({ file, name }) => importsOf(file, name)))).flat());
    const helpers = [...imports].filter(
      (path) => !path.startsWith('../') && !standardFiles(part, findings.course).includes(path),
    );
    for (const file of files) {
      const path = helpers.find((each) => standsFor(file.name, posix.basename(each)));
      // Every import can mean an `index.ts`, so that name alone proves nothing.
      if (path === undefined || (path.endsWith('/index.ts') && !sources.some(({ name }) => name === path))) continue;
      await addLoose(part, file, path, findings);
    }
  }
}

function addLoose(part: string, file: TreeFile, name: string, findings: HandInFindings): Promise<void> {
  const about = { part, path: file.path, isLoose: true, shadowedBy: undefined, repository: undefined, notes: [] };
  return add(about, new Map([[file, name]]), file, findings);
}

function renamed(file: TreeFile, name: string): string {
  return `The file '${posix.basename(file.path)}' was taken for ${name}.`;
}

function sourcesBelow(folder: TreeFolder, path: string, findings: HandInFindings): [TreeFile, string][] {
  findings.searched.add(folder);
  return folder.children().flatMap((node): [TreeFile, string][] => {
    if (isForeign(node.name)) return [];
    if (node.kind === 'folder') return sourcesBelow(node, below(path, node.name), findings);
    return isSource(node.name) || node.kind === 'submodule' ? [[node, below(path, node.name)]] : [];
  });
}

/** The paths that the imports of a file can mean, if the file has the path `name`. */
async function importsOf(file: TreeFile, name: string): Promise<readonly string[]> {
  return importedPaths(name, await textIn(file));
}

/** The paths of helpers that the imports of a file can mean. */
async function helpersImported(file: TreeFile, name: string, { folders }: Course): Promise<readonly string[]> {
  return (await importsOf(file, name)).filter((path) => isHelperPath(path, folders));
}

/** The files that the loader would find at a path, each with its own spelling of it. An archive can have several. */
function filesAt(folder: TreeFolder, [name, ...rest]: readonly string[]): (readonly [TreeFile, string])[] {
  const found = findName<TreeNode>(rest.length === 0 ? filesOf(folder) : foldersOf(folder), name!);
  if (found?.kind === 'folder') return filesAt(found, rest).map(([file, path]) => [file, below(found.name, path)]);
  return filesOf(folder).flatMap((file) => (file.name === found?.name ? [[file, file.name] as const] : []));
}

/** Whether one of the files imports the file `name`, or something in the folder `name`. */
async function isImported(name: string, importers: ReadonlyMap<TreeFile, string>): Promise<boolean> {
  for (const [file, importer] of importers)
    if ((await importsOf(file, importer)).some((path) => folded(`${path}/`).startsWith(folded(`${name}/`))))
      return true;
  return false;
}

/** The files below a folder that an import of `path` can mean. */
function imported(folder: TreeFolder, path: string, findings: HandInFindings): readonly TreeFile[] {
  const [name, ...rest] = path.split('/') as [string, ...string[]];
  findings.searched.add(folder);
  if (rest.length === 0) return filesOf(folder).filter((file) => standsFor(file.name, name));
  const inner = findName(foldersOf(folder), name);
  return inner === undefined ? [] : imported(inner, rest.join('/'), findings);
}

/** The text of a file, or nothing. `add` reports why a file cannot be read. */
async function textIn(file: TreeFile): Promise<string> {
  return decodeSource(await bytesOf(file).catch((error: unknown) => (reasonOf(error), new Uint8Array()))) ?? '';
}

async function bytesOf(file: TreeFile): Promise<Uint8Array> {
  if (file.kind !== 'file') throw new Unreadable(`It is a ${file.kind}, and its content was not handed in.`);
  if (file.size > FILE_BYTES_MAX) throw new Unreadable(`It has more than ${FILE_BYTES_MAX / 1e6} MB.`);
  const bytes = await file.read();
  if (Buffer.from(bytes.subarray(0, 40)).toString().startsWith('version https://git-lfs'))
    throw new Unreadable('It is a pointer of Git LFS, and its content was not handed in.');
  return bytes;
}

async function add(
  about: Omit<Candidate, 'files'>,
  sources: ReadonlyMap<TreeFile, string>,
  place: TreeNode,
  findings: HandInFindings,
): Promise<void> {
  const files: SourceFile[] = [];
  const notes = [...about.notes];
  const refuse = (node: TreeNode, reason: string): void => {
    if (about.shadowedBy === undefined) findings.obstacles.push({ node, reason });
  };
  let total = 0;
  for (const [file, name] of sources) {
    try {
      const bytes = await bytesOf(file);
      if (files.length === FILES_MAX || (total += bytes.length) > BYTES_MAX)
        return refuse(place, `It has more than ${FILES_MAX} source files, or more than ${BYTES_MAX / 1e6} MB of them.`);
      const { text, problem } = tryDecode(bytes);
      if (problem !== undefined) notes.push(`${file.path}: ${problem}.`);
      files.push({
        file,
        name,
        bytes,
        text: text ?? Buffer.from(bytes).toString('latin1'),
        isWork: !isStub(text ?? '', findings.course),
      });
    } catch (error) {
      const reason = reasonOf(error);
      findings.mark(file, 'ignored', reason);
      if (standardFiles(about.part, findings.course).includes(name) || (await isImported(name, sources)))
        refuse(file, reason);
      else notes.push(`${file.path} was left out. ${reason}`);
    }
  }
  if (files.length > 0) findings.candidates.push({ ...about, notes, files });
}
