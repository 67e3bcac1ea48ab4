/** The cheats are mutants, so the zoo runs them. A failing gate withholds all points of the part. */
import { readKnownKills } from '#grader/mutants/known-kills';

import { tests } from './index';

test.each(['always-aborts', 'always-unknown', 'never-resolves'])('the cheat %s is killed by a gate', (name) => {
  const kill = readKnownKills()[`lab7c/cheat-${name}`];
  expect(tests.find(({ id }) => id === kill?.test)?.gate).toBe(true);
});
