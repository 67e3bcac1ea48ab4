import { cpSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { afterTest, folderForFile } from '#harness/testing/fixtures';
import { PART_FOLDERS } from '#kit/parts';

import { storeProgram } from './store-program';

const home = folderForFile();

const UP_TO_LAB2 = join(home, 'up-to-lab2');
for (const folder of ['lab1', 'lab2a', 'lab2b', 'lab2c'])
  cpSync(join(PROJECT_ROOT, 'reference', folder), join(UP_TO_LAB2, folder), { recursive: true });

test('a solution that ends with lab2 can run as a cluster: no later part is asked for', () => {
  const { words } = storeProgram(UP_TO_LAB2);
  expect(Object.keys(JSON.parse(words[0]!) as object)).toEqual(['lab1', 'lab2a', 'lab2b', 'lab2c']);
});

test('reads go through the log as long as a solution has no lab5b, or stubs in it', () => {
  const found = ['reference', 'labs', UP_TO_LAB2].map((solution) => storeProgram(solution).readsWithoutLog);
  expect(found).toEqual([true, false, false]);
});

test('logs are not compacted while lab2c has stubs, so a solution that ends with lab2b runs as a cluster', () => {
  const found = ['reference', 'labs', UP_TO_LAB2].map((solution) => storeProgram(solution).compacts);
  expect(found).toEqual([true, false, true]);
});

test.each([
  ['lab2c', 'compacts'],
  ['lab3a', 'changesRegions'],
  ['lab4b', undefined],
  ['lab5a', 'preVote'],
  ['lab5b', 'readsWithoutLog'],
  ['lab5c', 'jointConsensus'],
])('a solution with later parts but no %s runs without that part (turned off: %s)', (missing, feature) => {
  const solution = mkdtempSync(join(home, 'solution-'));
  const present = PART_FOLDERS.filter((folder) => folder !== missing);
  for (const folder of present) mkdirSync(join(solution, folder));
  const program = storeProgram(solution);
  expect(Object.keys(JSON.parse(program.words[0]!) as object)).toEqual(present);
  expect(Object.entries(program).find(([, value]) => value === false)?.[0]).toBe(feature);
});

test("a store has two arenas of malloc, unless the operator's environment names another number", () => {
  const arenas = (): string | undefined => storeProgram('reference').env['MALLOC_ARENA_MAX'];
  const { env } = process;
  afterTest(() => (process.env = env));
  process.env = {};
  expect(arenas()).toBe('2');
  process.env = { MALLOC_ARENA_MAX: '8' };
  expect(arenas()).toBe('8');
});
