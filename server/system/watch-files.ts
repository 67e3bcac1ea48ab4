/**
 * Watches the few files of a solution. The system's notifications only say when to look, because they are not reliable:
 * an editor can use up Linux's limit of watches, and a folder that is shared with a container may send none. Polling
 * finds the changes that they miss.
 */
import { type FSWatcher, statSync, watch } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { importableFiles } from './list-files';

/** The time between two looks: while notifications arrive, and after a change has come without one. */
const POLL_MS = { notified: 2_000, silent: 150 };

/** Editors save in several steps, so a change counts when two looks at this distance agree. */
const SETTLE_MS = 25;

/** The folders whose last change came without a notification. */
const silentFolders = new Set<string>();

/**
 * Remembers the state of the files below `folder` whose paths match `pattern`.
 * @returns a function that waits until one of them has been changed, added or removed since then. It rejects
 *   if its signal is aborted
 */
export function watchFiles(folder: string, pattern: RegExp): (signal?: AbortSignal) => Promise<void> {
  const first = describeFiles(folder, pattern);
  return async (signal) => {
    const notifications = new Notifications(folder);
    try {
      for (let previous = first; ;) {
        const current = describeFiles(folder, pattern);
        if (current !== first && current === previous) break;
        previous = current;
        const isSilent = silentFolders.has(folder) || !notifications.isComplete;
        if (current === first) await notifications.next(isSilent ? POLL_MS.silent : POLL_MS.notified, signal);
        else await sleep(SETTLE_MS, undefined, { signal });
      }
      if (notifications.hasArrived) silentFolders.delete(folder);
      else silentFolders.add(folder);
    } finally {
      notifications.close();
    }
  };
}

class Notifications {
  /** Whether the system watches all folders. */
  isComplete = true;
  hasArrived = false;
  private readonly watchers: FSWatcher[] = [];
  private waiting = new AbortController();

  constructor(root: string) {
    // Linux has no recursive watch. Node would imitate it with one watch per file.
    const recursive = process.platform !== 'linux';
    const below = recursive ? [] : importableFiles(root).map(dirname);
    const notify = (): void => {
      this.hasArrived = true;
      this.waiting.abort();
    };
    try {
      for (const folder of new Set(['.', ...below]))
        this.watchers.push(watch(join(root, folder), { recursive }, notify).on('error', notify));
    } catch {
      this.isComplete = false;
    }
  }

  /** Waits for the next notification, but at most `ms`. Rejects if `signal` is aborted. */
  async next(ms: number, signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    const waiting = (this.waiting = new AbortController());
    const end = (): void => waiting.abort();
    signal?.addEventListener('abort', end);
    await sleep(ms, undefined, { signal: waiting.signal }).catch(() => undefined);
    signal?.removeEventListener('abort', end);
    signal?.throwIfAborted();
  }

  close(): void {
    for (const watcher of this.watchers) watcher.close();
  }
}

function describeFiles(folder: string, pattern: RegExp): string {
  const describe = (path: string): string => {
    try {
      // `cp -p` and archives set `mtime`, so other content can have the old one. They cannot set `ctime`.
      const { size, mtimeMs, ctimeMs } = statSync(join(folder, path));
      return `${path} ${size} ${mtimeMs} ${ctimeMs}`;
    } catch {
      // An editor is replacing the file, or it is a dangling link.
      return path;
    }
  };
  return importableFiles(folder)
    .filter((path) => pattern.test(path))
    .map(describe)
    .join('\n');
}
