import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { PROJECT_ROOT } from '#grader/root';
import { folded } from '#harness/workers/loader/find-file';
import { importedPaths, sourceText } from '#harness/workers/loader/helper-files';
import { NotText, decodeText } from '#kit/decode-text';
import { PARTS } from '#kit/parts';
import { treeFiles } from '#server/system/list-files';
import { ownFiles } from '#teach/hand-in/used-files';

import type { CodeFiles } from './normalize';

/**
 * Reads the code that earns the points of some parts: the files in their folders, and all files that these import. It
 * leaves out the student's tests, and the work of other parts, which would lower the share of a copy.
 *
 * @param folder contains one folder per part. Missing folders and files are skipped
 * @param parts the names of the parts, such as `lab1` or `lab2aa`
 */
export function readCode(folder: string, parts: readonly string[], course: Course): CodeFiles {
  const graded = course.parts.filter(({ name }) => parts.includes(name));
  const others = course.parts.filter((part) => !graded.includes(part));
  const names = new Map(treeFiles(folder).map((name) => [folded(name), name]));
  const find = (paths: readonly string[]): string[] => paths.flatMap((path) => names.get(folded(path)) ?? []);
  const withImports = (first: readonly string[], skipped: readonly string[]): ReadonlySet<string> => {
    const found = new Set(first);
    // The loop also visits the files that it adds.
    for (const name of found)
      for (const imported of find(importsOf(folder, name))) if (!skipped.includes(imported)) found.add(imported);
    return found;
  };

  const standard = find(graded.flatMap((part) => [...ownFiles(part), ...continuedFiles(part)]));
  // In a shared folder, a further file belongs to the parts that import it. If none does, it belongs to all.
  const neighbours = others.filter((part) => graded.some((each) => each.folder === part.folder));
  const ofNeighbours = withImports(find(neighbours.flatMap(ownFiles)), standard);
  const further = graded
    .flatMap((part) => treeFiles(folder, part.folder))
    .filter((name) => isSource(name) && !ofNeighbours.has(name));
  // Every solution imports earlier parts. If it imports a later one, that file does the work of a graded part.
  const earlier = others.filter((part) => graded.some((each) => each.buildsOn().includes(part)));
  const code = withImports([...standard, ...further], find(earlier.flatMap(ownFiles)));
  return new Map([...code].sort().map((name) => [name, readTextOrEmpty(join(folder, name))]));
}

function continuedFiles({ folder, continues = [] }: CoursePart): readonly string[] {
  return continues.map((name) => `${folder}/${name}`);
}

/** The paths in the solution that the imports of a file can mean. */
function importsOf(folder: string, name: string): readonly string[] {
  return importedPaths(`../${name}`, sourceText(join(folder, name))).map((path) => posix.join('part', path));
}

function isSource(name: string): boolean {
  return /\.ts$/i.test(name) && !/\.(?:test|d)\.ts$/i.test(name);
}

/** The text of a file. A file in an unknown encoding counts as empty. */
function readTextOrEmpty(path: string): string {
  try {
    return decodeText(readFileSync(path));
  } catch (error) {
    if (error instanceof NotText) return '';
    throw error;
  }
}

export const GIVEN_FOLDERS: readonly string[] = ['kit', 'cluster', 'sql'];

/**
 * Reads the code that students are given (`kit/`, `cluster/` and `sql/`). They read it, and may use it as an example.
 */
export function readGivenCode(): CodeFiles {
  return readFolders(GIVEN_FOLDERS);
}

/** Reads the tests and contracts of the labs of these parts, and the models and checkers that all tests share. */
export function readTestCode(parts: readonly string[]): CodeFiles {
  const labs = PARTS.filter(({ name }) => parts.includes(name)).map(({ lab }) => lab);
  const folders = new Set(PARTS.filter(({ lab }) => labs.includes(lab)).map(({ folder }) => folder));
  const ofLabs = [...folders].flatMap((folder) => [`grader/parts/${folder}/tests`, `grader/parts/${folder}/contracts`]);
  return readFolders([
    ...ofLabs,
    'grader/parts/scenarios',
    'harness/checkers',
    'harness/exploration',
    'harness/scenario',
  ]);
}

export function readFolders(folders: readonly string[], root = PROJECT_ROOT): CodeFiles {
  const names = folders.flatMap((folder) => treeFiles(root, folder)).filter(isSource);
  return new Map(names.map((name) => [name, readTextOrEmpty(join(root, name))]));
}
