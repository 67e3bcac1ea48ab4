import { breakReference } from '#grader/run/testing/broken-solution';

import { isMisspelled, similarName } from './similar-name';

test.each([
  ['rawGett', true],
  ['rawGt', true],
  ['rawgte', true],
  ['rawget', true],
  ['rawGet', false],
  ['rawPut', false],
  ['get', false],
])('%s is a misspelled rawGet: %s', (name, expected) => {
  expect(isMisspelled(name, 'rawGet')).toBe(expected);
});

test('a long word takes no longer than a long text', () => {
  // Guards against quadratic time: without a word boundary in the pattern, a search would start at each letter.
  expect(similarName('x'.repeat(5_000_000), [])).toBeUndefined();
});

test('the misspelled name of a function or a method is found with its line', () => {
  const solution = breakReference({
    'raw-api.ts': (text) => text.replace('function rawGet', 'function rawGett'),
    'standalone-storage.ts': (text) => text.replace('async start()', 'async strat()'),
  });
  const find = (message: string): string | undefined => similarName(message, [`${solution.folder}/lab1`]);
  try {
    expect(find('TypeError: rawGet is not a function')).toMatch(
      /^Did you mean rawGet instead of rawGett \(.*raw-api\.ts:\d+\)\?$/,
    );
    expect(find('TypeError: this.storage.start is not a function')).toMatch(
      /instead of strat \(.*standalone-storage\.ts:\d+\)\?$/,
    );
    expect([find('TypeError: rawDelete is not a function'), find('TypeError: x')]).toEqual([undefined, undefined]);
  } finally {
    solution.discard();
  }
});
