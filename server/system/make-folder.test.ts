import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForTest } from '#harness/testing/fixtures';
import { makeFolder } from './make-folder';

let home: string;

beforeEach(() => (home = folderForTest()));

test('a folder is created with its parents; if it exists, nothing happens', () => {
  for (let i = 0; i < 2; i++) makeFolder(join(home, 'a', 'b'));
  expect(statSync(join(home, 'a', 'b')).isDirectory()).toBe(true);
});

test('a file in the way is an error', () => {
  writeFileSync(join(home, 'file'), '');
  expect(() => makeFolder(join(home, 'file'))).toThrow('EEXIST');
  expect(() => makeFolder(join(home, 'file', 'below'))).toThrow(/EEXIST|ENOTDIR/);
});

(existsSync('/proc/self') ? test : test.skip)('a folder that cannot be created is an error', () => {
  expect(() => makeFolder('/proc/x')).toThrow('ENOENT');
  expect(() => makeFolder('/proc/x/y')).toThrow('ENOENT');
});
