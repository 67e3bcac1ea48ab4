/**
 * Goal: a wait that never ends is marked, in every part. Method: put a promise that is never resolved at each `await`
 * of the reference in turn, and look at the first test that fails.
 */
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';

import { measureExplanations, readSources } from '../explanations/measure-explanations';
import { type HangResult, explainHang, injectHangs } from './inject-hangs';

jest.setTimeout(3_600_000);

const [pool, folder] = [makePool(1), makeTemporaryFolder('typekv-hangs-')];
afterAll(() => {
  pool.close();
  discardFiles(folder);
});

test('at least 95 % of the hangs that fail a test are marked, and none is marked elsewhere as certain', async () => {
  const hangs = injectHangs(readSources(join(PROJECT_ROOT, 'reference')));
  const options = { pool, folder, solution: 'reference', isZoo: false };
  const results: HangResult[] = [];
  for await (const result of measureExplanations(hangs, explainHang, options)) results.push(result);
  const failed = results.filter(({ outcome }) => outcome !== 'passes');
  const missed = failed.filter(({ outcome }) => outcome !== 'there');
  expect(failed.length).toBeGreaterThan(0.9 * hangs.length);
  expect(missed.filter(({ outcome }) => outcome === 'fact elsewhere')).toEqual([]);
  expect(missed.slice(Math.floor(0.05 * failed.length))).toEqual([]);
});
