/**
 * Goal: a command that only reads a solution accepts a file in an old encoding, and names it once.
 * Method: put such a file into a part, and call the function with which the command finds its code.
 */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { debuggedRun } from '#cli/debug/debugged-run';
import { folderForFile } from '#harness/testing/fixtures';
import { findEngine } from '#operations/engine/engine-code';
import { withTestFile } from '#cli/grade/test-file';
import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { PART_FOLDERS } from '#kit/parts';

import { printError } from '#cli/print';
import { findParts } from '#operations/solution-code';
import { storeProgram } from '#operations/store-program';

jest.mock('#cli/print');

const home = folderForFile();

/** @returns a solution whose only file is `old.ts` in this part */
function solutionWithOldFile(part: string): string {
  const solution = mkdtempSync(join(home, 'solution-'));
  for (const folder of PART_FOLDERS) mkdirSync(join(solution, folder));
  writeFileSync(join(solution, part, 'old.ts'), 'export const size = 1;\n// Größe', 'latin1');
  return solution;
}

test.each<[string, string, (solution: string) => unknown]>([
  ['cluster', 'lab6a', (solution) => storeProgram(solution)],
  ['changefeed', 'lab6c', (solution) => findParts(solution, ['lab6c'], 'A change feed')],
  ['serve --engine lab7a', 'lab7a', (solution) => findEngine({ engine: 'lab7a', solution })],
  [
    'debug',
    'lab1',
    (solution) => debuggedRun(select({ parts: ['lab1'], test: 'scan-bounds', seed: 1 }, EDITION), solution),
  ],
])('%s warns once about a file of %s in Windows-1252', (_, part, find) => {
  jest.mocked(printError).mockClear();
  find(solutionWithOldFile(part));
  expect(jest.mocked(printError).mock.calls).toEqual([[expect.stringMatching(/^Warning: .*old\.ts: line 2 /)]]);
});

test('--file refuses a test in Windows-1252, but not a file of the solution that the test imports', () => {
  const file = join(solutionWithOldFile('lab1'), 'lab1', 'own.test.ts');
  writeFileSync(file, "import './old';\n// Größe", 'latin1');
  expect(() => withTestFile(EDITION, file)).toThrow('own.test.ts: line 2 has bytes that are not UTF-8');
  writeFileSync(file, "import type { size } from './old';\n// Größe");
  expect(() => withTestFile(EDITION, file)).toThrow('it has no tests');
});
