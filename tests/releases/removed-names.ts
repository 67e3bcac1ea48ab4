import { NAMES_FILE, type Names, type ReleasedNames, missingNames, readJson } from '#tools/release/names';
import { PROGRAMS } from '#tools/release/releases';

/** The names of the latest release that we have removed on purpose. Each needs a step in `docs/upgrading.md`. */
const REMOVED: readonly string[] = [
  'grade --json: parts.tests.failure.reading',
  'soak --json: parts.tests.failure.reading',
  'results type GradeResults: .parts .tests .failure .reading',
  // No page shows these methods. They were recorded because the pages have these words in another sense.
  ...['discardThrough', 'hear'].flatMap((method) =>
    ['()', '(0)'].map((step) => `#cluster/raft-node type RaftNode: .${method} ${step}`),
  ),
];

export const RELEASED_NAMES = readJson<ReleasedNames>(PROGRAMS, NAMES_FILE);

/** The released names that `today` lacks, except those that we have removed on purpose. */
export function lostNames(released: Names, today: Names): string[] {
  return missingNames(released, today).filter((name) => !REMOVED.includes(name));
}
