import { breakReference } from '#grader/run/testing/broken-solution';
import { afterTest } from '#harness/testing/fixtures';

import { isMisspelled, misspelling } from './similar-name';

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
  const find = (called: string) => misspelling(called, [`${solution.folder}/lab1`], { isOwnCall: false })?.advice;
  afterTest(() => solution.discard());
  expect(find('rawGet')).toMatch(/^Did you mean rawGet instead of rawGett \(.*raw-api\.ts:\d+\)\?$/);
  expect(find('start')).toMatch(/instead of strat \(.*standalone-storage\.ts:\d+\)\?$/);
  expect(find('rawDelete')).toBeUndefined();
});

test.each([
  [
    'a call',
    'writ',
    (text: string) => text.replace('engine.write(', 'engine.writ('),
    'call',
    /^Did you mean write instead of writ\?$/,
  ],
  [
    'a method',
    'write',
    (text: string) => text.replace('async write(', 'async writ('),
    'declaration',
    /write instead of writ \(/,
  ],
])(
  'if the solution calls its own code and misspells %s, the advice names the right word',
  (_, called, edit, of, advice) => {
    const solution = breakReference({ 'standalone-storage.ts': edit });
    afterTest(() => solution.discard());
    const found = misspelling(called, [`${solution.folder}/lab1`], { isOwnCall: true });
    expect(found).toEqual({ of, advice: expect.stringMatching(advice) });
  },
);
