import type { PartFolders } from '#grader/worker/task';
import { partsLoadedBy } from '#kit/parts';

/**
 * The folders that a test of `part` can load: those of this part and of the parts that it builds on. A suite that is
 * not a part of the course loads all folders.
 */
export function foldersUpTo(part: string, folders: PartFolders): PartFolders {
  const loaded = new Set(partsLoadedBy([{ name: part }]).map(({ folder }) => folder));
  if (loaded.size === 0) return folders;
  return Object.fromEntries(Object.entries(folders).filter(([folder]) => loaded.has(folder)));
}
