/**
 * Goal: a wait that never ends is marked, in every part. Method: put a promise that is never resolved at each `await`
 * of the reference in turn, and look at the first test that fails.
 */
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { poolAndFolder } from '#tools/mutation-testing/testing/test-pool';

import { measureExplanations, readSources } from '../explanations/measure-explanations';
import { type HangResult, explainHang, injectHangs } from './inject-hangs';

const { pool, folder } = poolAndFolder();

const hangs = injectHangs(readSources(join(PROJECT_ROOT, 'reference')));
const results: HangResult[] = [];

test.each(hangs)('a hang in $path at line $line is not marked elsewhere as certain', async (hang) => {
  const options = { pool, folder, solution: 'reference', isZoo: false };
  for await (const result of measureExplanations([hang], explainHang, options)) results.push(result);
  expect(results.at(-1)!.outcome).not.toBe('fact elsewhere');
});

test('at least 95 % of the hangs above that fail a test are marked', () => {
  const failed = results.filter(({ outcome }) => outcome !== 'passes');
  const missed = failed.filter(({ outcome }) => outcome !== 'there');
  expect(failed.length).toBeGreaterThan(0.9 * hangs.length);
  expect(missed.slice(Math.floor(0.05 * failed.length))).toEqual([]);
});
