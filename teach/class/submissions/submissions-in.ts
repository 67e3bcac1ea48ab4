import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { isForeign } from '#harness/workers/loader/similar-names';
import { decodeText } from '#kit/decode-text';

import { gradescopeNames, isOnlineText, platformName } from './platform-names';
import { isArchive } from './unpack';

/** A submission in a folder with many. */
export interface FoundSubmission {
  /** The student or group. */
  readonly name: string;
  /**
   * A folder or an archive; or the files that a platform has put beside those of others, with the names that the
   * student gave them.
   */
  readonly files: readonly { readonly path: string; readonly name: string }[];
  readonly notes: readonly string[];
}

/**
 * The submissions in a folder, in the order of their names. Other files, such as a list of grades, are none.
 */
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
 * Whether a platform has named something in this folder. Then it contains many submissions, even if it is only one
 * today.
 */
export function isFromPlatform(folder: string): boolean {
  return existsSync(join(folder, METADATA)) || entriesIn(folder).some(({ name }) => platformName(name) !== undefined);
}

export interface FolderEntry {
  readonly name: string;
  readonly isFolder: boolean;
}

/** Without links, and without the files that systems and package managers add. */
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
