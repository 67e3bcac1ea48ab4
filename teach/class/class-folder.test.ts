import fs, { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { writeBelow } from '#harness/testing/fixtures';
import { treeFiles } from '#server/system/list-files';

import { ClassFolder } from './class-folder';
import type { SubmissionHead } from './submission-result';
import { sampleClass } from './testing/sample-class';

let folder: ClassFolder;
beforeEach(() => (folder = new ClassFolder(mkdtempSync(join(tmpdir(), 'typekv-results-')))));
afterEach(() => jest.restoreAllMocks());
afterEach(() => rmSync(folder.path, { recursive: true }));

function headOf(key: string): SubmissionHead {
  return { key, name: key, source: `${key}.zip`, notes: [], filesHash: key, folder: `submissions/${key}` };
}

function replaceFiles(head: SubmissionHead, files: ReadonlyMap<string, Uint8Array>): void {
  folder.clear(head).writeFiles(files);
  folder.writeClass(sampleClass);
}

function stage(head: SubmissionHead, inputs = 'inputs'): void {
  folder.clear(head).writeFiles(new Map([['lab1/raw-api.ts', new Uint8Array()]]));
  const result = { ...head, state: 'graded' as const, reason: null, earned: 5, tests: [] };
  folder.finish(head, inputs, { result, times: { wallSeconds: 1, cpuSeconds: 1 } });
}

function finish(head: SubmissionHead): void {
  stage(head);
  folder.writeClass(sampleClass);
}

test('a later run reuses the grade, but not what the earlier run knew about the student', () => {
  finish({ ...headOf('ada'), email: 'ada@example.com', notes: ['It is late.'] });
  const head = { ...headOf('ada'), name: 'Ada' };
  const grade = { state: 'graded', reason: null, earned: 5, tests: [] };
  expect(folder.finished(head, 'inputs')?.result).toEqual({ ...head, ...grade });
  expect(folder.finished(head, 'other inputs')).toBeUndefined();
});

test('a grade is not reused after other files have replaced its folder', () => {
  finish(headOf('ada'));
  replaceFiles(headOf('ada'), new Map());
  expect(folder.finished(headOf('ada'), 'inputs')).toBeUndefined();
});

const filesOf = (key: string): string[] => treeFiles(join(folder.path, 'submissions', key), '.');

test('the next run reuses a grade that was only staged, and commits its files', () => {
  stage(headOf('ada'));
  const next = new ClassFolder(folder.path);
  expect([next.finished(headOf('ada'), 'inputs')?.result.earned, filesOf('ada')]).toEqual([5, []]);
  next.writeClass(sampleClass);
  expect(filesOf('ada')).toEqual(['labs/lab1/raw-api.ts']);
});

test('a staged file and its folders are synced before the commit, and its new folders during the commit', () => {
  const [writes, opens] = [jest.spyOn(fs, 'writeFileSync'), jest.spyOn(fs, 'openSync')];
  const synced: unknown[] = [];
  jest.spyOn(fs, 'fsyncSync').mockImplementation(() => void synced.push(opens.mock.lastCall?.[0]));
  const foldersBelow = (top: string): string[] =>
    ['', 'ada', 'ada/labs', 'ada/labs/lab1'].map((name) => join(folder.path, top, name));

  stage(headOf('ada'));
  expect(writes.mock.calls.find(([file]) => String(file).endsWith('raw-api.ts'))?.[2]).toEqual({ flush: true });
  expect(synced).toEqual(expect.arrayContaining(foldersBelow('.finished/_staged')));
  folder.writeClass(sampleClass);
  expect(synced).toEqual(expect.arrayContaining(foldersBelow('submissions')));
});

test.each([
  ['other files', 'new', 'inputs'],
  ['the same files and other seeds', 'ada', 'other inputs'],
])('a regrade with %s has lost its staged files if they were deleted, but not if installed', (_, filesHash, inputs) => {
  finish(headOf('ada'));
  const head = { ...headOf('ada'), filesHash };
  stage(head, inputs);
  const staged = folder.stagedRun().submissions[0]!;
  expect(folder.hasLostFiles(staged)).toBe(false);
  rmSync(join(folder.path, '.finished/_staged'), { recursive: true });
  expect(folder.hasLostFiles(staged)).toBe(true);
  stage(head, inputs);
  folder.writeClass(sampleClass);
  expect(folder.hasLostFiles(staged)).toBe(false);
});

test('a submission has also lost its staged files if they were deleted during their installation', () => {
  finish(headOf('ada'));
  stage({ ...headOf('ada'), filesHash: 'new' });
  const staged = folder.stagedRun().submissions[0]!;
  const { renameSync } = fs;
  jest.spyOn(fs, 'renameSync').mockImplementation((source, target) => {
    if (String(target).endsWith('raw-api.ts')) throw new Error('interrupted');
    renameSync(source, target);
  });
  expect(() => folder.writeClass(sampleClass)).toThrow('interrupted');
  expect(folder.hasLostFiles(staged)).toBe(false);
  rmSync(join(folder.path, '.finished/_staged'), { recursive: true });
  expect(folder.hasLostFiles(staged)).toBe(true);
});

function add(key: string, ...names: readonly string[]): void {
  for (const name of names) writeBelow(join(folder.path, 'submissions', key), { [name]: 'by the staff' });
}

test("a row that is gone loses TypeKV's files, and no others", () => {
  for (const key of ['ada', 'ben', 'eva']) finish(headOf(key));
  add('ben', 'notes.txt');
  add('by-hand', 'index.html');
  writeFileSync(join(folder.path, 'remarks.csv'), '');
  folder.writeClass(sampleClass);
  folder.writeClass({ ...sampleClass, submissions: sampleClass.submissions.slice(0, 1) });
  expect(readdirSync(folder.path).sort()).toEqual(['.finished', 'class.json', 'remarks.csv', 'submissions']);
  expect(treeFiles(folder.path, 'submissions')).toEqual(
    ['ada/labs/lab1/raw-api.ts', 'ben/notes.txt', 'by-hand/index.html'].map((name) => `submissions/${name}`),
  );
  expect(readdirSync(join(folder.path, 'submissions'))).not.toContain('eva');
});

test("a new hand-in replaces the old one's files, and neither deletes nor overwrites those of the staff", () => {
  finish(headOf('ada'));
  add('ada', 'labs/lab1/fix.ts', 'labs/lab1/helper.ts', 'reports/lab1-notes-1.txt');
  replaceFiles(headOf('ada'), new Map([['lab1/helper.ts', new Uint8Array()]]));
  expect(filesOf('ada')).toEqual([
    'labs/lab1/fix.ts',
    'labs/lab1/helper.ts',
    'labs/lab1/helper.ts.yours',
    'reports/lab1-notes-1.txt',
  ]);
});

test('in the folder of a released version, only files with the names that it wrote are replaced', () => {
  add('ada', 'labs/lab1/old.ts', 'reports/lab1-put-then-get-2.html', 'results.json', 'reports/oral.txt', 'labs/a.md');
  replaceFiles(headOf('ada'), new Map());
  expect(filesOf('ada')).toEqual(['labs/a.md', 'reports/oral.txt']);
});

test('a list of files with an absolute path is damaged', () => {
  folder.writeRecord('ada.files', { filesHash: null, names: ['/results.json'] });
  expect(() => folder.check()).toThrow('ada.files.json is damaged');
});
