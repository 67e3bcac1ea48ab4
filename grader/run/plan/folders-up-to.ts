import type { PartFolders } from '#grader/worker/task';
import { PARTS } from '#kit/parts';

/**
 * The folders that a test of `part` can load: those of this part and of the parts before it. A suite that is not a part
 * of the course loads all folders.
 */
export function foldersUpTo(part: string, folders: PartFolders): PartFolders {
  const last = PARTS.findIndex(({ name }) => name === part);
  if (last < 0) return folders;
  const loaded = new Set(PARTS.slice(0, last + 1).map(({ folder }) => folder));
  return Object.fromEntries(Object.entries(folders).filter(([folder]) => loaded.has(folder)));
}
