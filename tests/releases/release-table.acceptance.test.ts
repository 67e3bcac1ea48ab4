/** Goal: one table says which commit each release is, and all other text calls a release by its name in this table. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { RELEASES } from '#tools/release/names';

const PAGE = 'docs/upgrading.md';
const TABLE_ROW = /^\| [^|]+ \| `([\da-f]{7,})` \|/;

test('the table of releases lists exactly the recorded releases', () => {
  const lines = readFileSync(join(PROJECT_ROOT, PAGE), 'utf8').split('\n');
  expect(lines.flatMap((line) => TABLE_ROW.exec(line)?.[1] ?? []).sort()).toEqual(RELEASES);
});

test('outside of the table and `COMMITS`, the commit of a release appears only in the path of its folder', () => {
  const commits = RELEASES.map((commit) => commit.slice(0, 7)).join('|');
  const found = execFileSync('git', ['grep', '--untracked', '-I', '-E', commits, '--', ':!package-lock.json'], {
    cwd: PROJECT_ROOT,
    encoding: 'utf8',
  });
  const outsideOfPath = new RegExp(`(?<!releases/)(?:${commits})`);
  const mentions = found
    .split('\n')
    .filter((line) => outsideOfPath.test(line))
    .filter((line) => !TABLE_ROW.test(line.replace(`${PAGE}:`, '')))
    .filter((line) => !line.startsWith('tools/release/names.ts:export const COMMITS '));
  expect(mentions).toEqual([]);
});
