import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { makeFolder } from './make-folder';

let home: string;

beforeEach(() => (home = mkdtempSync(join(tmpdir(), 'typekv-make-folder-'))));
afterEach(() => rmSync(home, { recursive: true }));

test('a folder is created with its parents; if it exists, nothing happens', () => {
  for (let i = 0; i < 2; i++) makeFolder(join(home, 'a', 'b'));
  expect(statSync(join(home, 'a', 'b')).isDirectory()).toBe(true);
});

test('a file in the way is an error', () => {
  writeFileSync(join(home, 'file'), '');
  expect(() => makeFolder(join(home, 'file'))).toThrow('EEXIST');
  expect(() => makeFolder(join(home, 'file', 'below'))).toThrow(/EEXIST|ENOTDIR/);
});

// Under /proc, the recursive mkdir of Node 20 retries forever.
(existsSync('/proc/self') ? test : test.skip)('a folder that cannot be created is an error', () => {
  expect(() => makeFolder('/proc/x')).toThrow('ENOENT');
  expect(() => makeFolder('/proc/x/y')).toThrow('ENOENT');
});

test('only the engines reach files: a solution may import everything else of the kit', () => {
  const kit = join(__dirname, '..');
  const files = readdirSync(kit, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.ts') && !/^engines\b|\.test\.ts$/.test(name),
  );
  expect(files.length).toBeGreaterThan(50);
  expect(files.filter((name) => /from 'node:|require\(/.test(readFileSync(join(kit, name), 'utf8')))).toEqual([]);
});
