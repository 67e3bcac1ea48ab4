/** Goal: generated mutants are graded in a cheap order, and only a real failure counts as a kill. */
import { EDITION } from '#grader/catalogue/course';
import type { KnownKills } from '#grader/mutants/known-kills';
import { select } from '#grader/run/plan/plan';
import { changedKills } from '#tools/mutation-testing/kill-mutants';
import { poolAndFolder } from '#tools/mutation-testing/testing/test-pool';

import { type GeneratedMutant, generateMutants } from './generate';
import {
  type GeneratedOptions,
  type GeneratedResult,
  isUnexpected,
  killGenerated,
  orderRuns,
  printGenerated,
} from './kill-generated';
import { formatKills, readRecordedKills } from './recorded-kills';

const { tests } = select({ parts: ['lab2ab'] }, EDITION);

test('the last test that killed a mutant of the same function runs first, and then a scripted test', () => {
  const [older, last, other] = tests.slice(-3).map(({ test }) => test.id) as [string, string, string];
  const kills = [
    { function: 'append', test: older },
    { function: 'append', test: last },
    { function: 'propose', test: other },
  ];
  const runs = orderRuns(tests, kills, 'append', false).map(({ test }) => test);
  expect(runs.slice(0, 3)).toMatchObject([{ id: last }, { id: older }, { method: 'scripted' }]);
});

test('a full run includes all seeds of each test, and a quick one at most three', () => {
  expect(orderRuns(tests, [], 'append', false)).toEqual(expect.arrayContaining([...tests]));
  const quick = orderRuns(tests, [], 'append', true);
  expect([quick.length, Math.max(...quick.map(({ seeds }) => seeds))]).toEqual([tests.length, 3]);
});

const mutant = generateMutants([{ name: 'lab4a', folder: 'lab4a' }]).find(({ name }) => name === 'putLock-drop-key')!;
const { pool, folder } = poolAndFolder();

async function grade(
  mutants: readonly GeneratedMutant[],
  options: Partial<GeneratedOptions>,
): Promise<GeneratedResult[]> {
  const defaults = { pool, folder, harmless: [], recorded: {}, isQuick: true, workers: 1 };
  const results: GeneratedResult[] = [];
  for await (const result of killGenerated(mutants, { ...defaults, ...options })) results.push(result);
  return results;
}

test('a mutant that does not load is broken, and a killed one must not be listed as harmless', async () => {
  const edits = mutant.edits.map((edit) => ({ ...edit, lines: [...edit.lines, '+('] }));
  const mutants = [mutant, { ...mutant, id: 'lab4a/unloadable', name: 'unloadable', edits }];
  const results = await grade(mutants, { harmless: [{ id: mutant.id, reason: 'A wrong reason.', origin: '' }] });
  expect(results).toMatchObject([{ caught: true }, { caught: false, broken: 'It does not load.' }]);
  expect(isUnexpected(results[0]!)).toBe(true);
  expect(printGenerated(results, 0)).toContain('Remove it from grader/parts/lab4a/mutants/lab4a.harmless.');
});

test('a recorded kill is replayed, and a search replaces one whose seed no grade runs', async () => {
  const { test } = readRecordedKills()[mutant.id]!;
  const changesOf = async (seed: number): Promise<KnownKills> => {
    const recorded = readRecordedKills(formatKills({ [mutant.id]: { test, seed } }));
    return changedKills(await grade([mutant], { recorded }), recorded);
  };
  expect(await changesOf(2)).toEqual({});
  expect(await changesOf(9_999)).toMatchObject({ [mutant.id]: { seed: 1 } });
});
