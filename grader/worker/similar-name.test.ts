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

test('the misspelled name of a function or a method is found with its line', () => {
  const solution = breakReference({
    'raw-api.ts': (text) => text.replace('function rawGet', 'function rawGett'),
    'standalone-storage.ts': (text) => text.replace('async start()', 'async strat()'),
  });
  const find = (called: string): string | undefined => similarName(called, [`${solution.folder}/lab1`]);
  try {
    expect(find('rawGet')).toMatch(/^Did you mean rawGet instead of rawGett \(.*raw-api\.ts:\d+\)\?$/);
    expect(find('start')).toMatch(/instead of strat \(.*standalone-storage\.ts:\d+\)\?$/);
    expect(find('rawDelete')).toBeUndefined();
  } finally {
    solution.discard();
  }
});
