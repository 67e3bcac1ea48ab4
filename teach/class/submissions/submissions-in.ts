import { readdirSync } from 'node:fs';

import { isForeign } from '#harness/workers/loader/similar-names';

/** A submission that was found in a folder of many submissions. */
export interface FoundSubmission {
  /** The student or group. */
  readonly name: string;
  /**
   * The submission's folder or archive. Some platforms put the files of all students into one folder. In that case,
   * this lists the student's files, each with the name that the student gave it.
   */
  readonly files: readonly { readonly path: string; readonly name: string }[];
  readonly notes: readonly string[];
}

export interface FolderEntry {
  readonly name: string;
  readonly isFolder: boolean;
}

/** The entries of a folder, without links and without the files that operating systems and package managers add. */
export function entriesIn(folder: string): readonly FolderEntry[] {
  const entries = readdirSync(folder, { withFileTypes: true }).filter(
    (entry) => !isForeign(entry.name) && !entry.isSymbolicLink(),
  );
  return entries
    .map((entry) => ({ name: entry.name, isFolder: entry.isDirectory() }))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}
