import { NAMES_FILE, type Names, type ReleasedNames, missingNames } from '#tools/release/names';
import { PROGRAMS } from '#tools/release/releases';

/** The names of the latest release that we have removed on purpose. Each needs a step in `docs/upgrading.md`. */
const REMOVED: readonly string[] = [];

export const RELEASED_NAMES = JSON.parse(PROGRAMS.readText(NAMES_FILE)) as ReleasedNames;

/** The released names that `today` lacks, except those that we have removed on purpose. */
export function lostNames(released: Names, today: Names): string[] {
  return missingNames(released, today).filter((name) => !REMOVED.includes(name));
}
