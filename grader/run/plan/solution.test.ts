import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { UsageError } from '#grader/usage-error';
import { folderForTest, writeBelow } from '#harness/testing/fixtures';

import { foldersUpTo } from './folders-up-to';
import { findSolution, foldersFor, referenceFolder } from './solution';

let home: string;
beforeEach(() => (home = folderForTest()));

/**
 * Creates a folder with these files and resolves it as `--solution` does. Returns the folder found for lab1, or the
 * error message.
 */
function find(...files: readonly string[]): string {
  for (const file of files) writeBelow(home, { [file]: '' });
  try {
    return foldersFor(findSolution(home, EDITION), [EDITION.parts[0]!], new Set())['lab1']!.replace(`${home}/`, '');
  } catch (error) {
    if (error instanceof UsageError) return error.message.replaceAll(home, 'ada');
    throw error;
  }
}

test.each([
  ['a folder with a folder per part', ['lab1/raw-api.ts', 'lab2a/log.ts'], 'lab1'],
  ['a checkout', ['labs/lab1/raw-api.ts', 'kit/engine.ts', 'docs/lab1.md'], 'labs/lab1'],
  ['a folder in an archive', ['submission/lab1/raw-api.ts'], 'submission/lab1'],
  [
    'a checkout in an archive in a folder',
    ['a/typekv-main/labs/lab1/raw-api.ts', 'a/typekv-main/kit/engine.ts'],
    'a/typekv-main/labs/lab1',
  ],
  [
    'an archive of a Mac',
    ['submission/lab1/raw-api.ts', 'submission/.DS_Store', '__MACOSX/submission/lab1/._raw-api.ts', '.DS_Store'],
    'submission/lab1',
  ],
  ['a folder with installed packages', ['src/lab1/raw-api.ts', 'node_modules/lab1/index.js', '.git/HEAD'], 'src/lab1'],
  ['names with other cases', ['Labs/LAB1/raw-api.ts'], 'Labs/LAB1'],
  ['names with spaces and other letters', ['Übung 1 (final)/lab1/raw-api.ts'], 'Übung 1 (final)/lab1'],
])('%s is a solution', (_, files, expected) => {
  expect(find(...files)).toBe(expected);
});

test.each([
  ['a second download', ['lab1 (1)/raw-api.ts'], "It contains 'lab1 (1)'. Did you mean lab1? Then rename that folder."],
  [
    'a second download of one part',
    ['lab2a/log.ts', 'lab1 (1)/raw-api.ts'],
    "there is no lab1/. It contains 'lab1 (1)'. Did you mean lab1?",
  ],
  [
    'the files of a part',
    ['raw-api.ts'],
    'It contains the files of lab1 themselves. Move them into a folder lab1/ in it.',
  ],
  ['the solutions of a class', ['ada/lab1/raw-api.ts', 'bob/labs/lab1/raw-api.ts'], 'Did you mean ada/ada or ada/bob?'],
  ['something else', ['main.go'], '--solution ada: this folder contains no lab1/ and no labs/lab1/.'],
])('%s is no solution, and the message says what to do', (_, files, expected) => {
  expect(find(...files)).toContain(expected);
});

test('the folder of a part, a file and a missing folder are no solutions', () => {
  find('lab1/raw-api.ts', 'ada.zip');
  expect(() => findSolution(join(home, 'lab1'), EDITION)).toThrow(
    `It is the folder of lab1 itself. Did you mean ${home}?`,
  );
  expect(() => findSolution(join(home, 'ada.zip'), EDITION)).toThrow(
    'this is a file. Unpack an archive first, and name the folder.',
  );
  expect(() => findSolution(join(home, 'bob'), EDITION)).toThrow('there is no such folder.');
});

test('a part that was not handed in has a folder that does not exist', () => {
  find('lab1/raw-api.ts');
  expect(foldersFor(findSolution(home, EDITION), EDITION.parts, new Set(['lab1']))).toMatchObject({
    lab1: expect.stringMatching(/reference\/lab1$/) as string,
    lab4c: join(home, 'lab4c'),
  });
});

test('a test can load its own part and earlier ones, wherever they are', () => {
  const folders = { lab1: '/reference/lab1', lab2a: '/ada/lab2a', lab2b: '/ada/lab2b' };
  expect(foldersUpTo('lab2aa', folders, EDITION)).toEqual({ lab1: '/reference/lab1', lab2a: '/ada/lab2a' });
});

test('without the folder of the reference, the message says that this edition has none, and what to do', () => {
  expect(() => referenceFolder('--solution reference', 'Use --solution labs.', home)).toThrow(
    new UsageError('--solution reference: this edition of the course has no reference solution. Use --solution labs.'),
  );
  mkdirSync(join(home, 'reference'));
  expect(referenceFolder('--solution reference', '', home)).toBe(join(home, 'reference'));
});
