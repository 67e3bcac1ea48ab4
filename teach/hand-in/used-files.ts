/** Which files of a hand-in a part uses. Only these decide how late the part is, and only these deserve a note. */
import { posix } from 'node:path';

import { type CoursePart, withEarlierParts } from '#grader/catalogue/course-part';
import { folded } from '#harness/workers/loader/find-file';
import { importedPaths } from '#harness/workers/loader/helper-files';

import type { HandInOptions } from './hand-in';
import { isSource } from './part-files';

/** The earlier folders whose code the tests of a folder run. The tests of any other folder may run all earlier ones. */
export const EARLIER_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  lab2a: [],
  lab3a: ['lab2a', 'lab2c'],
  lab4a: [],
  lab4b: ['lab4a'],
  lab7a: [],
};

export function gradedParts({ course, graded, parts }: HandInOptions): readonly CoursePart[] {
  return graded ?? course.parts.filter(({ folder }) => parts.includes(folder));
}

/** The standard files that belong to a part, by their paths: `lab2a/election.ts`. */
export function ownFiles(part: CoursePart): readonly string[] {
  return (part.files ?? part.givenFiles().filter(isSource)).map((name) => `${part.folder}/${name}`);
}

/** Whether a file belongs to a part. Parts that share a folder have only their standard files. */
export function isOf(part: CoursePart, key: string): boolean {
  return part.files === undefined ? key.startsWith(`${part.folder}/`) : ownFiles(part).includes(key);
}

/** The graded parts on which none of these files has work. */
export function untouchedParts(
  options: HandInOptions,
  files: readonly { readonly key: string; readonly isWork: boolean }[],
): readonly CoursePart[] {
  return gradedParts(options).filter((part) => !files.some(({ key, isWork }) => isWork && isOf(part, key)));
}

/** The part itself, and the earlier parts whose code its tests run. */
export function usedParts(part: CoursePart): readonly CoursePart[] {
  if (part.needs !== undefined) return [...new Set([...part.needs.flatMap(usedParts), part])];
  const earlier = EARLIER_FOLDERS[part.folder];
  return withEarlierParts([part]).filter(({ folder }) => folder === part.folder || (earlier?.includes(folder) ?? true));
}

/**
 * The standard files of the used parts, and all files that they load, directly or not.
 * @param files the `key` of a file is its path in the solution
 */
export function usedFiles<File extends { readonly key: string; readonly text: string }>(
  part: CoursePart,
  files: readonly File[],
  { withoutTypes = (text) => text }: Pick<HandInOptions, 'withoutTypes'>,
): readonly File[] {
  const byKey = new Map(files.map((file) => [folded(file.key), file]));
  const find = (keys: readonly string[]): File[] => keys.flatMap((key) => byKey.get(folded(key)) ?? []);
  const used = new Set(find(usedParts(part).flatMap(ownFiles)));
  // The loop also visits the files that it adds.
  for (const { key, text } of used) {
    const importsIn = (code: string): File[] =>
      find(importedPaths(`../${key}`, code).map((path) => posix.join(part.folder, path)));
    // Compiling is slow, and most files import nothing new.
    if (importsIn(text).every((file) => used.has(file))) continue;
    for (const file of importsIn(withoutTypes(text))) used.add(file);
  }
  return [...used];
}
