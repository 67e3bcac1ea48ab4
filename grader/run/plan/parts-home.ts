import { basename, join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { findFile, findName, folded, namesIn } from '#harness/workers/loader/find-file';
import { isSimilar } from '#harness/workers/loader/similar-names';
import { isForeign, listEntries } from '#server/system/list-files';

/**
 * Finds the folder that contains the parts' folders. It tries `path/labs` and `path`. If `path` has exactly one
 * subfolder, it then tries the same there, because archives often add a level.
 *
 * @returns `undefined` if there is no such folder
 */
export function partsHome(path: string, course: Course): string | undefined {
  const home = homeIn({ name: basename(path), path }, entriesOf, course)?.path;
  const [only, ...others] = foldersIn(path);
  return home ?? (only === undefined || others.length > 0 ? undefined : partsHome(join(path, only), course));
}

/**
 * Returns the `labs/` in a folder if it has a part, or else the folder itself if it has one. So a project gets the same
 * grade from outside as from inside, also with an old `lab1/` beside its `labs/`.
 *
 * @param list lists a folder, which can also be in an archive
 */
export function homeIn<Folder extends { readonly name: string }>(
  folder: Folder,
  list: (folder: Folder) => readonly Folder[],
  { folders }: Course,
): Folder | undefined {
  const labs = findName(list(folder), 'labs');
  const homes = folded(folder.name) === 'labs' ? [folder, labs] : [labs, folder];
  return homes.find((home) => home !== undefined && folders.some((part) => findName(list(home), part)));
}

function entriesOf({ path }: { readonly path: string }): { name: string; path: string }[] {
  return namesIn(path).map((name) => ({ name, path: join(path, name) }));
}

/** Finds a folder in `home` that is probably the missing folder of `part` under a wrong name: `lab1 (1)` for `lab1`. */
export function similarFolder(home: string, part: string): string | undefined {
  return foldersIn(home).find((name) => isSimilar(name, part));
}

/**
 * Tells the user how to correct a folder in which no parts are found.
 *
 * @param name the folder as the user named it
 * @returns a sentence, or nothing if the folder has nothing in common with a solution
 */
export function adviceFor(name: string, path: string, course: Course): string {
  const inner = foldersIn(path).filter((folder) => partsHome(join(path, folder), course) !== undefined);
  if (inner.length > 0)
    return `Did you mean ${inner
      .slice(0, 3)
      .map((folder) => join(name, folder))
      .join(' or ')}?`;
  for (const record of course.parts) {
    const part = record.folder;
    const similar = similarFolder(path, part);
    if (similar !== undefined) return renameFolder(similar, part);
    if (!hasFilesOf(path, record)) continue;
    if (isSimilar(basename(path), part)) return `It is the folder of ${part} itself. Did you mean ${join(name, '..')}?`;
    return `It contains the files of ${part} themselves. Move them into a folder ${part}/ in it.`;
  }
  return '';
}

export function renameFolder(similar: string, part: string): string {
  return `It contains '${similar}'. Did you mean ${part}? Then rename that folder.`;
}

/** Whether a file of `part` lies directly in `path`, instead of in a subfolder for that part. */
export function hasFilesOf(path: string, part: CoursePart): boolean {
  return part.givenFiles().some((file) => findFile(path, join(path, file)) !== undefined);
}

/** The names of the folders in a folder, without those that systems and package managers add. */
function foldersIn(path: string): readonly string[] {
  const entries = listEntries(path);
  const folders = entries.filter((entry) => entry.isDirectory() && !isForeign(entry.name));
  return folders.map(({ name }) => name);
}
