import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { ClassFolder } from './class-folder';
import type { SubmissionHead } from './submission-result';
import { sampleClass } from './testing/sample-class';

let folder: ClassFolder;
beforeEach(() => (folder = new ClassFolder(mkdtempSync(join(tmpdir(), 'typekv-results-')))));
afterEach(() => rmSync(folder.path, { recursive: true }));

function headOf(key: string): SubmissionHead {
  return { key, name: key, source: `${key}.zip`, notes: [], filesHash: key, folder: `submissions/${key}` };
}

function finish(head: SubmissionHead): void {
  folder.writeFiles(head, new Map([['lab1/raw-api.ts', new Uint8Array()]]));
  const result = { ...head, state: 'graded' as const, reason: null, earned: 5, tests: [] };
  folder.finish(head, 'inputs', { result, times: { wallSeconds: 1, cpuSeconds: 1 } });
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
  folder.writeFiles(headOf('ada'), new Map());
  expect(folder.finished(headOf('ada'), 'inputs')).toBeUndefined();
});

test("a later run removes the folders of students who are gone, and keeps the instructor's files", () => {
  for (const key of ['ada', 'gone']) finish(headOf(key));
  writeFileSync(join(folder.path, 'remarks.csv'), '');
  new ClassFolder(folder.path).writeClass(sampleClass);
  expect(readdirSync(folder.path).sort()).toEqual(['.finished', 'class.json', 'remarks.csv', 'submissions']);
  expect(readdirSync(join(folder.path, 'submissions'))).toEqual(['ada']);
});
