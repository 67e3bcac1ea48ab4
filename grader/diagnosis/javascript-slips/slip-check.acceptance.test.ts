/**
 * Goal: the search for slips starts only after a failure, and cannot disturb a grade.
 * Method: tell a check about finished tests of a solution that has a slip in each of two parts.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { takeOmissions } from '#grader/run/explain/omissions';
import { folderForFile } from '#harness/testing/fixtures';
import type { Failure } from '#harness/verdict/verdict';

import { SlipCheck } from './slip-check';

const home = folderForFile();
const folders = { lab1: join(home, 'lab1'), lab2a: join(home, 'lab2a') };
const marker = join(home, 'has-run');
const VIOLATION: Failure = { verdict: 'violation', property: 'election', message: 'Two leaders.' };

beforeAll(() => {
  for (const folder of Object.values(folders)) {
    mkdirSync(folder);
    const code = `require('node:fs').writeFileSync(${JSON.stringify(marker)}, '');\n[10, 9].sort();\n`;
    writeFileSync(join(folder, 'main.ts'), code);
  }
});

function checkAfter(failure: Failure | undefined, timeoutMs?: number): SlipCheck {
  const check = new SlipCheck(home, folders, timeoutMs);
  const test = CATALOGUE.find(({ part }) => part === 'lab2ab')!;
  check.testFinished({ test, smallestFailure: failure && { seed: 1, failure } });
  return check;
}

test('after a failure, the slips of the failing part come first, and the solution does not run', async () => {
  expect((await checkAfter(VIOLATION).findings()).slips).toMatchObject([
    { file: join(folders.lab2a, 'main.ts'), line: 2 },
    { file: join(folders.lab1, 'main.ts'), line: 2 },
  ]);
  expect(existsSync(marker)).toBe(false);
});

test.each<[string, Failure | undefined]>([
  ['a pass', undefined],
  ['a call of a stub', { verdict: 'crash', property: 'exception', message: 'any', cause: { kind: 'stub' } }],
  ['an internal error', { ...VIOLATION, verdict: 'unknown' }],
])('%s starts no search', async (_, failure) => {
  expect(await checkAfter(failure).findings()).toEqual({ slips: [] });
});

test('a search that the user cancels finds nothing', async () => {
  const check = checkAfter(VIOLATION);
  check.cancel();
  expect(await check.findings()).toEqual({ slips: [] });
});

test('a search that takes too long is left out', async () => {
  expect(await checkAfter(VIOLATION, 1).findings()).toEqual({ slips: [] });
  expect(takeOmissions()).toEqual([{ stage: 'slips', reason: 'it took too long', isAtLimit: true }]);
});

test('a search whose process fails is an error in our own tests', async () => {
  // No system starts a process with such a long argument.
  const check = new SlipCheck('x'.repeat(2 ** 22), folders);
  check.testFailed('lab1', VIOLATION);
  await expect(check.findings()).rejects.toThrow('E2BIG');
});
