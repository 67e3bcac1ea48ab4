import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { isForeign } from '#harness/workers/loader/similar-names';
import { decodeText } from '#kit/decode-text';

import { gradescopeNames, isOnlineText, platformName } from './platform-names';
import { isArchive } from './unpack';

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

/** The submissions in a folder, sorted by name. Other files, such as a list of grades, are ignored. */
export function submissionsIn(folder: string): readonly FoundSubmission[] {
  const names = namesFromMetadata(folder);
  const found = new Map<string, FoundSubmission>();
  for (const entry of entriesIn(folder)) {
    const platform = platformName(entry.name);
    const isFile = !entry.isFolder && !isArchive(entry.name);
    if (isOnlineText(entry.name) || (isFile && platform === undefined)) continue;
    const key = platform?.submission ?? entry.name;
    const before = found.get(key);
    found.set(key, {
      name: platform?.student ?? names.get(entry.name) ?? withoutEnding(entry.name),
      files: [...(before?.files ?? []), { path: join(folder, entry.name), name: platform?.file || entry.name }],
      notes: platform?.isLate === true ? ['The platform says that it is late.'] : (before?.notes ?? []),
    });
  }
  return [...found.values()];
}

/**
 * Whether the folder has an entry that a learning platform named. It is then a folder of submissions, even if it has
 * only one.
 */
export function isFromPlatform(folder: string): boolean {
  return existsSync(join(folder, METADATA)) || entriesIn(folder).some(({ name }) => platformName(name) !== undefined);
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

export function withoutEnding(name: string): string {
  return name.replace(/\.(?:zip|tgz|tar(?:\.\w+)?|t[xb]z2?|rar|7z|git)$/i, '');
}

/** The file in which Gradescope writes who has handed in which folder. */
const METADATA = 'submission_metadata.yml';

function namesFromMetadata(folder: string): ReadonlyMap<string, string> {
  const file = join(folder, METADATA);
  return existsSync(file) ? gradescopeNames(decodeText(readFileSync(file))) : new Map();
}
