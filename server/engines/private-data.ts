import { join } from 'node:path';

import { engineOf, LAB_FILES } from '#server/leveldb/files/format-file';
import { DATABASE_FILE } from '#server/leveldb/process-lock';
import { listNames } from '#server/system/list-files';
import { OTHERS_MASK, restrictToOwner } from '#server/system/private-files';

/**
 * Keeps an engine's data private in a folder that the user has named, and whose own permissions must therefore stay.
 * LevelDB has no option for the permissions of its files, so this sets the umask for the rest of the process.
 */
export function keepDataPrivate(folder: string): void {
  process.umask(OTHERS_MASK);
  if (engineOf(folder) === undefined) return;
  for (const name of listNames(folder))
    if (name === LAB_FILES || DATABASE_FILE.test(name)) restrictToOwner(join(folder, name));
}
