/** The cheats are mutants, so the zoo runs them. A failing gate withholds all points of the part. */
import { readKnownKills } from '#grader/mutants/known-kills';

import { tests } from './index';

const CHEATS = ['all-in-memory', 'unbounded-cache', 'reads-for-show', 'never-compacts', 'never-syncs'];

test.each(CHEATS)('the cheat %s is killed by a gate', (name) => {
  const kill = readKnownKills()[`lab7a/cheat-${name}`];
  expect(tests.find(({ id }) => id === kill?.test)?.gate).toBe(true);
});
