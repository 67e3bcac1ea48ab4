/** Goal: no graded code escapes the search for copies. Method: read a solution that has its code in many files. */
import { EDITION } from '#grader/catalogue/course';
import { folderForFile, writeBelow } from '#harness/testing/fixtures';

import { readCode } from './read-code';

const FILES = {
  'lab2a/election.ts': "export * from './votes'; export * from './ready';",
  'lab2a/votes/index.ts': "import '../../shared/terms'; import '../timer.d';",
  'lab2a/timer.d.ts': '',
  'lab2a/log.ts': '',
  'lab2a/replication.ts': "import './election'; import './Progress';",
  'lab2a/progress.TS': '',
  'lab2a/ready.ts': '',
  'lab2a/loose.ts': '',
  'lab2a/log.test.ts': '',
  'lab2a/for-store.ts': '',
  'lab2b/store.ts': "import '#labs/lab2a/for-store'; import '#labs/lab2a/log';",
  'shared/terms.ts': '',
  'unused.ts': '',
};

const folder = folderForFile();
beforeAll(() => {
  writeBelow(folder, FILES);
});

const UNCLAIMED = ['lab2a/for-store.ts', 'lab2a/loose.ts'];
const OF_ELECTION = ['lab2a/ready.ts', 'lab2a/timer.d.ts', 'lab2a/votes/index.ts', 'shared/terms.ts'];

test.each([
  ['lab2aa', ['lab2a/election.ts', 'lab2a/log.ts', ...OF_ELECTION, ...UNCLAIMED]],
  ['lab2ab', ['lab2a/log.ts', 'lab2a/progress.TS', 'lab2a/replication.ts', ...UNCLAIMED]],
  ['lab2b', ['lab2a/for-store.ts', 'lab2b/store.ts']],
])('the code of %s includes its further files and its imports, but not the work of earlier parts', (part, paths) => {
  expect([...readCode(folder, [part], EDITION).keys()].sort()).toEqual(paths.sort());
});
