import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { MadeFolders } from '#cli/checkout';
import { EDITION } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { PROJECT_ROOT } from '#grader/root';
import { type Solution, foldersFor } from '#grader/run/plan/solution';
import { findHelpers } from '#harness/workers/loader/helper-files';
import { PARTS, type Part } from '#kit/parts';
import { copyFiles, discardFiles, makeTemporaryFolder } from '#server/system/files';

import { generateStubs } from './generate-stubs';

/**
 * Copies `solution`, and replaces with stubs the files of all parts that come after `parts` in the course, even if they
 * share a folder with one of `parts`. Grading the copy shows that a finished part does not depend on a later one. The
 * stubs are generated afresh, because `labs/` may have been edited.
 */
export async function withLaterStubs(
  solution: Solution,
  parts: readonly CoursePart[],
  assumed: ReadonlySet<string> = new Set(),
): Promise<MadeFolders> {
  const last = Math.max(...parts.map((part) => EDITION.parts.indexOf(part)));
  const home = makeTemporaryFolder('typekv-later-stubs-');
  const folders = foldersFor(solution, parts, assumed);
  for (const [name, path] of [...Object.entries(folders), ...findHelpers(Object.values(folders))]) {
    copyFiles(path, join(home, name));
  }
  const { files } = await generateStubs({ root: PROJECT_ROOT, check: true });
  for (const [name, text] of files) {
    const [, folder = '', file = ''] = /^labs\/([^/]+)\/(.+)$/.exec(name) ?? [];
    if (PARTS.findIndex((part) => ownsFile(part, folder, file)) <= last) continue;
    const path = join(home, folder, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  return {
    folders: foldersFor({ name: solution.name, folder: home }, EDITION.parts, new Set()),
    discard: () => discardFiles(home),
  };
}

function ownsFile(part: Part, folder: string, file: string): boolean {
  return part.folder === folder && (part.files === undefined || part.files.includes(file));
}
