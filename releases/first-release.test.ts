import { join } from 'node:path';

import { adaptExports, isOfFirstRelease } from './first-release';

test('a solution of the first release is recognized by any of its parts, and later ones are not', () => {
  const partsOf = (solution: string): string[] =>
    ['lab1', 'lab2b'].map((part) => join(__dirname, '..', solution, part));
  expect(
    ['tests/releases/fixtures/first', 'tests/releases/fixtures/second', 'reference', 'labs'].map((solution) =>
      isOfFirstRelease(partsOf(solution)),
    ),
  ).toEqual([true, false, false, false]);
});

test('a renamed function has both names, whichever of them the module defines', () => {
  const takeOver = (): number => 1;
  const compact = (): number => 2;
  expect(adaptExports('#labs/lab2a/log', '', { takeOver, compact, lastIndex: 3 })).toMatchObject({
    takeOver,
    maybeAppend: takeOver,
    compact,
    discardThrough: compact,
    lastIndex: 3,
  });
});

test('modules that follow the rules of today stay as they are', () => {
  const exports = { applyCommitted: (): void => undefined };
  expect(adaptExports('#labs/lab2b/apply', 'const error = peer.checkApply(command);', exports)).toBe(exports);
  expect(adaptExports('#labs/lab1/raw-api', '', exports)).toBe(exports);
});
