/** Goal: the page of the example quotes real runs. Method: run each command of the page that has output below it. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { folderForFile } from '#harness/testing/fixtures';

const EXAMPLE = join(__dirname, 'example');
const PAGE = readFileSync(join(EXAMPLE, 'lab.md'), 'utf8');

const folder = folderForFile();
beforeAll(() => {
  cpSync(EXAMPLE, join(folder, 'commit'), { recursive: true });
  writeFileSync(join(folder, 'course.yml'), 'timezone: UTC\nlabs: [commit]\nassignments: { a: { parts: [commit] } }');
});

test.each(['three-phase-crash', 'three-phase-partition'])('the page quotes the lines that %s logs', (id) => {
  const command = `grade commit --test ${id} --seed 1`;
  const options = '--course course.yml --solution reference --workers 1 --no-type-check';
  const words = [join(PROJECT_ROOT, 'typekv'), ...`${command} ${options}`.split(' ')];
  const printed = execFileSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
  const logged = printed.match(/^ +[\d.]+ ms .*\n/gm)!.join('');
  expect(PAGE).toContain(`$ npx typekv ${command}\n…\n${logged}…\n`);
});
