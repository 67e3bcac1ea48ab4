import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';

import SlowFirst from './slow-first';
import { isSlowTest } from './slow-tests';

const ROOT = join(__dirname, '..', '..');
const FOLDERS = ['browser', 'grader', 'harness', 'sql', 'tests', 'tools'];

test('each name in the list of slow files is that of a slow test', () => {
  const names = FOLDERS.flatMap((folder) => readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }))
    .filter(isSlowTest)
    .map((path) => basename(path).split('.')[0]);
  expect(SlowFirst.SLOW.filter((name) => !names.includes(name))).toEqual([]);
});
