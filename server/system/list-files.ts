/** Lists folders in the same order on every system. This file also runs in a browser. */
import { type Dirent, existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';

const LITTER = [
  // macOS
  /^(?:\._.*|\.DS_Store|\.AppleDouble|\.localized|__MACOSX|Icon\r)$/,
  // Windows, and the mark of a download after a copy into WSL
  /^(?:thumbs\.db|desktop\.ini|\$recycle\.bin)$|Zone\.Identifier$/i,
  // Linux
  /^\.(?:directory|nfs[\da-f]+|fuse_hidden[\da-f]+)$/,
  // The backups, swap files and locks of Vim, Emacs, Kate, JetBrains' editors, Chromium and office programs
  /~$|^\..*\.(?:sw[a-p]|kate-swp)$|^\.#|^#.*#$|___jb_\w{1,20}___$|\.crswap$|^~\$|^\.~lock\./,
];

/** Whether an operating system or an editor has made a file for itself: `._raw-api.ts`, `Thumbs.db`, `raw-api.ts~`. */
export function isLitter(name: string): boolean {
  return LITTER.some((pattern) => pattern.test(name));
}

/** Whether a file or folder is not a source: it is litter, is hidden like `.git`, or contains installed packages. */
export function isForeign(name: string): boolean {
  return name.startsWith('.') || name === 'node_modules' || isLitter(name);
}

/** Whether a file is a student's own test, which jest runs and the grader ignores. */
export function isOwnTest(name: string): boolean {
  return /\.(?:test|spec)\.ts$/i.test(name);
}

/**
 * The entries of a folder, sorted by name, without litter.
 * @throws Error of the file system
 */
export function listEntries(folder: string): Dirent[] {
  return listWithLitter(folder).filter(({ name }) => !isLitter(name));
}

/** The names of `listEntries`. */
export function listNames(folder: string): string[] {
  return listEntries(folder).map(({ name }) => name);
}

/** Like `listEntries`, for callers that must account for every file. */
export function listWithLitter(folder: string): Dirent[] {
  return readdirSync(folder, { withFileTypes: true }).sort((left, right) => (left.name < right.name ? -1 : 1));
}

interface TreeOptions {
  /** Chooses by name the files and folders that are left out in addition to litter. Default: `isForeign`. */
  readonly isSkipped?: (name: string, folder: string) => boolean;
  /** Whether a folder that cannot be listed counts as empty. By default, it is an error. */
  readonly skipsUnreadable?: boolean;
}

/**
 * The sorted files below `root`/`folder`, as `folder/…` with slashes; empty if there is no such folder. A link counts
 * as a file.
 */
export function treeFiles(root: string, folder = '.', options: TreeOptions = {}): string[] {
  const { isSkipped = isForeign, skipsUnreadable = false } = options;
  const below = (path: string): string[] => {
    try {
      return listEntries(join(root, path))
        .filter(({ name }) => !isSkipped(name, path))
        .flatMap((entry) => (entry.isDirectory() ? below(posix.join(path, entry.name)) : posix.join(path, entry.name)));
    } catch (error) {
      if (skipsUnreadable) return [];
      throw error;
    }
  };
  return existsSync(join(root, folder)) ? below(folder).sort() : [];
}

/** The files of a solution that an import can reach. Inside a part, even hidden files and `node_modules` can load. */
export function importableFiles(solution: string): string[] {
  const isSkipped = (name: string, folder: string): boolean => folder === '.' && isForeign(name);
  return treeFiles(solution, '.', { isSkipped, skipsUnreadable: true });
}
