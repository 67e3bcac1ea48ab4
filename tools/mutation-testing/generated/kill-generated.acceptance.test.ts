/** Goal: generated mutants are graded in a cheap order, and only a real failure counts as a kill. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';

import { generateMutants } from './generate';
import { type GeneratedResult, isUnexpected, killGenerated, orderRuns, printGenerated } from './kill-generated';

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

test('a mutant that does not load is broken, and a killed one must not be listed as harmless', async () => {
  const mutant = generateMutants([{ name: 'lab4a', folder: 'lab4a' }]).find(({ name }) => name === 'putLock-drop-key')!;
  const edits = mutant.edits.map((edit) => ({ ...edit, lines: [...edit.lines, '+('] }));
  const mutants = [mutant, { ...mutant, id: 'lab4a/unloadable', name: 'unloadable', edits }];
  const harmless = [{ id: mutant.id, reason: 'A wrong reason.', origin: '' }];
  const [pool, folder] = [makePool(1), mkdtempSync(join(tmpdir(), 'typekv-zoo-test-'))];
  const results: GeneratedResult[] = [];
  try {
    for await (const result of killGenerated(mutants, { pool, folder, harmless, isQuick: true, workers: 1 }))
      results.push(result);
  } finally {
    pool.close();
    rmSync(folder, { recursive: true, force: true });
  }
  expect(results).toMatchObject([{ caught: true }, { caught: false, broken: 'It does not load.' }]);
  expect(isUnexpected(results[0]!)).toBe(true);
  expect(printGenerated(results, 0)).toContain('Remove it from grader/parts/lab4a/mutants/lab4a.harmless.');
});
