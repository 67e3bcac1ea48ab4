import { basename, join } from 'node:path';

import { folded } from '#harness/workers/loader/find-file';
import { treeFiles } from '#server/system/list-files';

/**
 * Whether the file name `name` is probably a misspelling of `wanted`: a copy, or a name with another extension or other
 * separators.
 *
 * *Example:* `raw-api.ts.txt`, `raw-api (1).ts` and `RawApi.ts` for `raw-api.ts`.
 */
export function isSimilar(name: string, wanted: string): boolean {
  return essence(name) === essence(wanted);
}

/** Normalizes a file name by removing copy markers such as ` (1)`, the extension and the separators. */
function essence(name: string): string {
  return folded(name)
    .replace(/^copy of | ?-? copy\b| ?\(\d+\)/g, '')
    .replace(/(?:\.[cm]?[jt]sx?)?(?:\.txt)?$/, '')
    .replace(/[^\p{L}\p{N}.]/gu, '');
}

/**
 * The files below `folders` whose names are similar to that of the missing file `path`, in whatever subfolder they are.
 */
export function similarFiles(path: string, folders: readonly string[]): readonly string[] {
  return folders.flatMap(filesBelow).filter((file) => isSimilar(basename(file), basename(path)));
}

/** The files below a folder, except foreign ones; none if the folder does not exist. */
export function filesBelow(folder: string): readonly string[] {
  return treeFiles(folder, '.', { skipsUnreadable: true }).map((path) => join(folder, path));
}
