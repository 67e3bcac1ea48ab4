import { mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { type FileCalls, makeTemporaryFolder, removeFolder, replaceFile, withSlashes } from './files';

/** Fake file calls whose first `refusals` renames or removals fail with `code`. */
function refusing(platform: NodeJS.Platform, code: string, refusals: number): FileCalls & { tries: number } {
  const change = (): void => {
    if (++calls.tries <= refusals) throw Object.assign(new Error(code), { code });
  };
  const calls = { platform, tries: 0, sleep: () => undefined, rename: change, remove: change };
  return calls;
}

test('on Windows, a folder is removed when the process in it has ended', () => {
  const calls = refusing('win32', 'EBUSY', 3);
  removeFolder('a', calls);
  expect(calls.tries).toBe(4);
});

test('on Windows, a file is replaced when its reader has closed it', () => {
  const calls = refusing('win32', 'EPERM', 3);
  replaceFile('a', 'b', calls);
  expect(calls.tries).toBe(4);
});

test.each<[string, NodeJS.Platform, string, number]>([
  ['a file that stays open on Windows', 'win32', 'EBUSY', 41],
  ['a missing file on Windows', 'win32', 'ENOENT', 1],
  ['a missing right on macOS', 'darwin', 'EPERM', 1],
])('%s is an error', (_, platform, code, tries) => {
  const calls = refusing(platform, code, Infinity);
  expect(() => replaceFile('a', 'b', calls)).toThrow(code);
  expect(calls.tries).toBe(tries);
});

test('a temporary folder has its real path, also below a link such as /tmp of macOS', () => {
  const home = makeTemporaryFolder('typekv-files-');
  mkdirSync(join(home, 'private'));
  symlinkSync(join(home, 'private'), join(home, 'tmp'), 'junction');
  const [folder, real] = [makeTemporaryFolder('x-', join(home, 'tmp')), realpathSync(join(home, 'private'))];
  removeFolder(home);
  expect(dirname(folder)).toBe(real);
});

test('a backslash becomes a slash only if it separates names', () => {
  expect([withSlashes('reports\\a.html', '\\'), withSlashes('reports/a\\b', '/')]).toEqual([
    'reports/a.html',
    'reports/a\\b',
  ]);
});
