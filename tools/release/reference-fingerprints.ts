import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { type Lists, formatReleaseLists } from '#teach/class/similarity/release-lists';
import { allFragments, printsOf } from '#teach/class/similarity/find-similar';
import { GIVEN_FOLDERS, readCode, readFolders } from '#teach/class/similarity/read-code';
import { FINGERPRINTS_FILE, FINGERPRINTS_RADIX } from '#teach/class/similarity/released-references';
import { allPrints } from '#teach/class/similarity/weights';

import { unpackCommit } from './releases';

/**
 * Computes the fingerprints of all releases again, because they depend on today's parser and hash function.
 *
 * @param commits by the name of their release, the oldest first
 * @param folder a temporary folder, into which the commits are unpacked
 */
export function recordFingerprints(commits: ReadonlyMap<string, string>, folder: string): void {
  const releases = new Map<string, Lists>();
  for (const [release, commit] of commits) {
    const root = mkdtempSync(join(folder, 'sources-'));
    unpackCommit(commit, root);
    releases.set(release, referencePrints(root));
  }
  writeFileSync(FINGERPRINTS_FILE, formatReleaseLists(releases));
}

function referencePrints(root: string): Lists {
  const given = allFragments(readFolders(['labs', ...GIVEN_FOLDERS], root));
  const partsByPrint = new Map<number, string[]>();
  for (const { name } of EDITION.parts) {
    const prints = allPrints(printsOf(readCode(join(root, 'reference'), [name], EDITION), given));
    for (const print of prints) partsByPrint.set(print, [...(partsByPrint.get(print) ?? []), name]);
  }
  const lists: Record<string, string[]> = {};
  for (const [print, parts] of partsByPrint) (lists[parts.join(' ')] ??= []).push(print.toString(FINGERPRINTS_RADIX));
  return lists;
}
