import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { findHelpers } from '#harness/workers/loader/helper-files';
import { NotText, decodeText } from '#kit/decode-text';
import { PARTS } from '#kit/parts';
import { treeFiles } from '#server/system/list-files';

import type { CodeFiles } from './normalize';

/**
 * Reads the source files of some parts of the course and the helpers that they import, without the tests.
 *
 * @param folder contains one folder per part. Missing folders and files are skipped
 * @param parts the names of the parts, such as `lab1` or `lab2aa`
 */
export function readCode(folder: string, parts: readonly string[], course: Course): CodeFiles {
  const graded = course.parts.filter(({ name }) => parts.includes(name));
  const names = graded.flatMap((part) => {
    return treeFiles(folder, part.folder).filter(
      (name) => isSource(name) && (part.files?.includes(name.slice(part.folder.length + 1)) ?? true),
    );
  });
  const helpers = [
    ...findHelpers(
      graded.map((part) => join(folder, part.folder)),
      course.folders,
    ).keys(),
  ].filter(isSource);
  return new Map([...names, ...helpers].map((name) => [name, readTextOrEmpty(join(folder, name))]));
}

function isSource(name: string): boolean {
  return name.endsWith('.ts') && !/\.(?:test|d)\.ts$/.test(name);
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

/**
 * Reads the code that students are given (`kit/`, `cluster/` and `sql/`). They read it, and may use it as an example.
 */
export function readGivenCode(): CodeFiles {
  return readFolders(['kit', 'cluster', 'sql']);
}

/** Reads the tests and contracts of the labs of these parts, and the models and checkers that all tests share. */
export function readTestCode(parts: readonly string[]): CodeFiles {
  const labs = PARTS.filter(({ name }) => parts.includes(name)).map(({ lab }) => lab);
  const folders = new Set(PARTS.filter(({ lab }) => labs.includes(lab)).map(({ folder }) => folder));
  const ofLabs = [...folders].flatMap((folder) => [`grader/suites/${folder}`, `grader/contracts/${folder}`]);
  return readFolders([...ofLabs, 'grader/scenarios', 'harness/checkers', 'harness/exploration', 'harness/scenario']);
}

function readFolders(folders: readonly string[]): CodeFiles {
  const names = folders.flatMap((folder) => treeFiles(PROJECT_ROOT, folder)).filter(isSource);
  return new Map(names.map((name) => [name, readTextOrEmpty(join(PROJECT_ROOT, name))]));
}
