import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { cacheFolder, readCache, writeCache } from '#grader/cache-folder';
import { isFileError } from '#grader/file-error';
import type { Solution } from '#grader/run/plan/solution';
import { isRecord } from '#harness/workers/pool/protocol';
import { discardFiles, realPath } from '#server/system/files';
import { listNames } from '#server/system/list-files';

/** The maximum number of cache files of one kind. Many folders, such as submissions, are graded only once. */
const MAX_FILES = 500;

/** Data about one solution folder, in the file `.cache/NAME/….json`. */
export class SolutionCache<Entry> {
  private readonly file: string;

  /**
   * @param isEntry for data that cannot be computed again. The files of earlier releases have no checksum, so their
   *   entries are read only if they pass this check. Default: such a file is ignored
   */
  constructor(
    private readonly name: string,
    solution: Solution,
    private readonly isEntry?: (entry: Readonly<Record<string, unknown>>) => boolean,
  ) {
    this.file = `${createHash('sha256').update(realPath(solution.folder)).digest('hex').slice(0, 16)}.json`;
  }

  /** Reads the entries. Empty if the file is missing or is damaged. */
  read(): Record<string, Entry> {
    return (readCache(this.name, this.file) ?? this.readReleased()) as Record<string, Entry>;
  }

  private readReleased(): object {
    const { name, isEntry } = this;
    if (isEntry === undefined) return {};
    try {
      const content = JSON.parse(readFileSync(join(cacheFolder(name), this.file), 'utf8')) as Record<string, object>;
      return Object.fromEntries(
        Object.entries(content[name]!).filter(([, entry]) => isRecord(entry) && isEntry(entry)),
      );
    } catch {
      return {};
    }
  }

  /** Writes the entries. Write errors are ignored, because the grade must not fail for lack of a cache. */
  write(entries: Readonly<Record<string, Entry>>): void {
    writeCache(this.name, this.file, entries);
    try {
      removeOldest(cacheFolder(this.name), MAX_FILES);
    } catch (error) {
      if (!isFileError(error)) throw error;
    }
  }
}

/** Removes the oldest files until `max` are left. */
export function removeOldest(folder: string, max: number): void {
  const files = listNames(folder).filter((name) => /^[0-9a-f]{16}\.json$/.test(name));
  if (files.length <= max) return;
  const written = new Map(
    files.map((name) => [name, statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0]),
  );
  const oldestFirst = files.sort((left, right) => written.get(left)! - written.get(right)!);
  for (const name of oldestFirst.slice(0, files.length - max)) discardFiles(join(folder, name));
}
