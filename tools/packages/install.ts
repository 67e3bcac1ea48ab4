/** Installs the named groups of packages, or all of them (`npm run packages`). */
import { printError } from '#cli/print';
import { UsageError } from '#grader/usage-error';

import { GROUPS, type Group, installGroup } from './groups';

function groupNamed(name: string): Group {
  const group = GROUPS.find((each) => each === name);
  if (group === undefined) throw new UsageError(`Unknown group '${name}'. Available groups: ${GROUPS.join(', ')}`);
  return group;
}

try {
  const names = process.argv.slice(2);
  for (const group of names.length > 0 ? names.map(groupNamed) : GROUPS) installGroup(group);
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  printError(error.message);
  process.exitCode = 1;
}
