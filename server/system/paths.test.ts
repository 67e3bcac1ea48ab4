import { win32 } from 'node:path';

import { isBelow, spelledLike, withSlashes } from './paths';

test('a backslash becomes a slash only if it separates names', () => {
  expect([withSlashes('reports\\a.html', '\\'), withSlashes('reports/a\\b', '/')]).toEqual([
    'reports/a.html',
    'reports/a\\b',
  ]);
});

test('on Windows, a file is in its folder however it is spelled, and in no other folder', () => {
  const paths = ['c:/KV/a.ts', 'C:\\kv\\..a.ts', 'C:\\kv (1)\\a.ts', 'D:\\kv\\a.ts', 'C:\\'];
  expect(paths.filter((path) => isBelow('C:\\kv', path, win32))).toEqual(paths.slice(0, 2));
});

test.each([
  ['c:/users/josé/Labs', 'C:\\Users\\José\\Labs'],
  ['c:\\other', 'C:\\other'],
  ['D:/labs', 'D:\\labs'],
])('on Windows, %s is spelled %s', (path, expected) => {
  expect(spelledLike('C:\\Users\\José\\typekv', path, win32)).toBe(expected);
});
