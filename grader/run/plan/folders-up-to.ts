import type { Course } from '#grader/catalogue/course';
import { withEarlierParts } from '#grader/catalogue/course-part';
import type { PartFolders } from '#grader/worker/task';

/**
 * The folders that a test of a part can load: those of this part and of the parts that it builds on. A suite that is
 * not a part of the course loads all folders.
 */
export function foldersUpTo(name: string, folders: PartFolders, course: Course): PartFolders {
  const part = course.part(name);
  if (part === undefined) return folders;
  const loaded = new Set(withEarlierParts([part]).map(({ folder }) => folder));
  return Object.fromEntries(Object.entries(folders).filter(([folder]) => loaded.has(folder)));
}
