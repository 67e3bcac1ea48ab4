/** Students can copy the reference of an earlier release. The package has only its fingerprints, not its code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { parseReleaseLists } from '#teach/class/similarity/release-lists';

/** `npm run record:release` writes it. The owner of a list names the parts with these fingerprints: `lab4b lab4c`. */
export const FINGERPRINTS_FILE = join(PROJECT_ROOT, 'teach/class/similarity/released-fingerprints.json');
export const FINGERPRINTS_RADIX = 36;

/** The fingerprints of each release's reference, without its stubs and given code. The oldest release is first. */
export type ReleasedPrints = ReadonlyMap<string, ReadonlySet<number>>;

export function readReleasedPrints(parts: readonly string[]): ReleasedPrints {
  const releases = parseReleaseLists(readFileSync(FINGERPRINTS_FILE, 'utf8'));
  const isGraded = (owner: string): boolean => owner.split(' ').some((part) => parts.includes(part));
  return new Map(
    Array.from(releases, ([release, lists]) => {
      const prints = Object.entries(lists).flatMap(([owner, list]) => (isGraded(owner) ? list : []));
      return [release, new Set(prints.map((print) => parseInt(print, FINGERPRINTS_RADIX)))];
    }),
  );
}
