/**
 * Watches files by polling, which is cheap for the few files of a solution. Notifications of the system are not
 * reliable: an editor can use up Linux's limit of watches, and a folder that is shared with a container may send none.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { treeFiles } from './list-files';

const POLL_MS = 150;

/**
 * Remembers the state of the files below `folder` whose paths match `pattern`.
 * @returns a function that waits until one of them has been changed, added or removed since then. It rejects
 *   if its signal is aborted
 */
export function watchFiles(folder: string, pattern: RegExp): (signal?: AbortSignal) => Promise<void> {
  const first = describeFiles(folder, pattern);
  return async (signal) => {
    for (let previous = first; ; await sleep(POLL_MS, undefined, { signal })) {
      const current = describeFiles(folder, pattern);
      // Editors save in several steps, so wait until two polls agree.
      if (current !== first && current === previous) return;
      previous = current;
    }
  };
}

function describeFiles(folder: string, pattern: RegExp): string {
  const describe = (path: string): string => {
    try {
      const { size, mtimeMs } = statSync(join(folder, path));
      return `${path} ${size} ${mtimeMs}`;
    } catch {
      // An editor is replacing the file, or it is a dangling link.
      return path;
    }
  };
  return treeFiles(folder, '.', { skipsUnreadable: true })
    .filter((path) => pattern.test(path))
    .map(describe)
    .join('\n');
}
