/** Goal: one table says which commit each release is, and all other text calls a release by its name in this table. */
import { execFileSync } from 'node:child_process';

import { PROJECT_ROOT } from '#grader/root';
import { releaseCommits, RELEASES } from '#tools/release/names';

const PAGE = 'releases/README.md';
const TABLE_ROW = /^\| [^|]+ \| `([\da-f]{7,})` \|/;

test('the table of releases lists exactly the recorded releases, the oldest first', () => {
  expect([...releaseCommits().keys()]).toEqual(RELEASES);
});

test('outside of the table, the commit of a release appears only in a path below `releases/`', () => {
  const commits = [...releaseCommits().values()].map((commit) => commit.slice(0, 7)).join('|');
  const found = execFileSync('git', ['grep', '--untracked', '-I', '-E', commits, '--', ':!package-lock.json'], {
    cwd: PROJECT_ROOT,
    encoding: 'utf8',
  });
  const outsideOfPath = new RegExp(`(?<!releases/)(?:${commits})`);
  const mentions = found
    .split('\n')
    .filter((line) => outsideOfPath.test(line))
    .filter((line) => !TABLE_ROW.test(line.replace(`${PAGE}:`, '')));
  expect(mentions).toEqual([]);
});
