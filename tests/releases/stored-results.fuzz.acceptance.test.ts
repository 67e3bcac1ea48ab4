/**
 * Goal: a damaged file of `class`, `term` or `exam` gives a result without NaN or "undefined", or a refusal that names
 * it. Method: change a field, a type or bytes in one file of a released course, and run the readers and views on it.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { select } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import type { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { fuzz, mutatedBytes, mutatedValue } from '#harness/testing/fuzz';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';
import { changesSince } from '#teach/class/changes';
import { ClassFolder, writtenFiles } from '#teach/class/class-folder';
import { classCsv } from '#teach/class/csv';
import { overviewPage } from '#teach/class/overview/overview-page';
import { studentPage } from '#teach/class/overview/student-page';
import { readClassResults } from '#teach/class/read-results';
import { changeLines } from '#teach/class/regrade/change-log';
import { Regrade } from '#teach/class/regrade/regrade';
import type { ClassResults, SubmissionFailure, SubmissionResult } from '#teach/class/results';
import { gradeSummary } from '#teach/class/summary';
import { sampleClass } from '#teach/class/testing/sample-class';
import { term } from '#teach/commands/term';
import { ExamFolder } from '#teach/exam/exam-folder';
import { examineesOf } from '#teach/exam/examinees';
import { indexPage } from '#teach/exam/index-page';
import { courseToGrade } from '#teach/own-tests/own-tests';
import { DamagedFile } from '#teach/stored/stored-files';
import { COURSE_FOLDER } from '#tools/release/sample-course';

const RECORDED = RELEASED_FILES.releasesWith(COURSE_FOLDER);
const home = makeTemporaryFolder('typekv-stored-');
afterAll(() => removeFolder(home));
const [grades, exam, course] = [join(home, 'grades'), join(home, 'exam'), join(home, 'course.yml')];
const classFile = join(grades, 'class.json');

const TIME = '2020-03-13T10:00:00Z';
const lastChanges = { lab4a: { commit: 'c', time: TIME, written: TIME, ancestorTime: TIME, hasEarlierWork: true } };
const repository = { address: 'https://git.example/a.git', commit: 'c', time: TIME, lastChanges, leftOut: 'Later.' };
const cost = { function: 'f', work: 'w', unit: 'u', value: 2, reference: 1, docs: 'docs/lab1.md#a' };
const failure: SubmissionFailure = {
  ...sampleClass.submissions[1]!.tests[1]!.failure!,
  unsafe: true,
  clause: 'f returned 1',
  cause: { kind: 'uncaught error', name: 'Stopped', error: 'Stopped: a' },
};

/** Adds the optional fields that the recorded students do not have. */
function enriched(row: SubmissionResult): SubmissionResult {
  const [first, second, ...others] = row.tests;
  return {
    ...row,
    repository,
    toCheck: 'Look.',
    lateness: { days: 1, penalty: 2 },
    unexplained: 'No report.',
    attempt: { number: 1, count: 1, time: TIME, isLate: true },
    choice: { attempts: [{ time: TIME }], commit: 'last' },
    gradedAttempts: [{ number: 1, repository, passed: [second!.id] }],
    personal: [{ name: row.name, points: { add: 1 } }],
    costs: [{ ...cost, part: 'lab4a', growth: { unrelated: 'keys', from: 1 } }],
    tests: [{ ...first!, verdict: 'violation', earned: 0, failure }, { ...second!, figures: { syncs: 2 } }, ...others],
  };
}

const VALUES = [undefined, null, true, 0, -1, 0.5, 1e15, 1e308, '', 'x', 'constructor', '../x', [], [null], {}, [{}]];

function mutatedFile(random: RandomIntegers, bytes: Buffer): string {
  const pickField = (names: readonly string[]): string =>
    names.includes('submissions') && random.chance(70) ? 'submissions' : random.pick(names);
  return JSON.stringify(mutatedValue(random, JSON.parse(String(bytes)), { values: VALUES, pickField }));
}

function showClass(original: ClassResults, cachedInputs: string): string[] {
  const results = readClassResults('--out', classFile);
  const selection = select({ parts: ['lab4a'] }, courseToGrade({}));
  const regrade = new Regrade({ out: grades, remove: [], selection, options: [], typekv: 'this' });
  regrade.plan.withKept({ students: [], account: [], scratch: '', discard() {} });
  const merged = regrade.merged({ ...original, submissions: [] });
  const [row] = original.submissions;
  writtenFiles(grades, row!.key);
  const cached = new ClassFolder(grades).finished(row!, cachedInputs)?.result ?? row!;
  const history = results.submissions.map((before) => ({ before, after: cached, cause: '' }));
  return [results, merged, { ...original, submissions: [cached] }].flatMap((each) => [
    overviewPage({ results: each, similar: [], changes: changesSince(each, original) }, ''),
    ...each.submissions.map((submission) => studentPage(submission, each)),
    ...gradeSummary(each, 'index.html').lines,
    classCsv(each),
    changeLines(history, { time: new Date(0), user: 'ines' }),
  ]);
}

function showTerm(): string[] {
  term([grades], { course, roster: join(home, 'roster.csv'), out: join(home, 'term') });
  return ['term.csv', 'index.html'].map((name) => readFileSync(join(home, 'term', name), 'utf8'));
}

/** @param rewrites whether the pages of the first student must be made again from their record */
function showExam(original: ClassResults, rewrites: boolean): string[] {
  if (rewrites) removeFolder(join(exam, 'keys/student-1.html'));
  const folder = new ExamFolder(exam, ['lab4a'], undefined, []);
  const examinees = original.submissions.flatMap(examineesOf);
  const outcomes = examinees.map((examinee) => ({ examinee, sheet: folder.saved(examinee) }));
  const points = [...folder.writePages(outcomes).values()];
  const pages = ['sheets.html', 'keys.html'].map((name) => readFileSync(join(exam, name), 'utf8'));
  return [...pages, String(points), indexPage(outcomes, ['lab4a'], folder.seed)];
}

/** Returns the views, and what is printed meanwhile. */
function withOutput(show: () => string[]): string {
  const printed: string[] = [];
  const write = process.stdout.write.bind(process.stdout);
  process.stdout.write = (text) => printed.push(String(text)) > 0;
  try {
    return [...show(), ...printed].join('\n');
  } finally {
    process.stdout.write = write;
  }
}

const FILES = [
  ...Array<string>(8).fill('grades/class.json'),
  ...['times', '.finished/_class', '.finished/student-1', '.finished/student-1.files'].map((n) => `grades/${n}.json`),
  ...Array<string>(4).fill('exam/.prepared/student-1.json'),
  ...['exam/exam.json', 'exam/sheets/student-1.html', 'exam/keys.html', 'term/.written'],
];
const INPUTS_PER_SEED = 20;

const readJson = (name: string): unknown => JSON.parse(readFileSync(join(home, name), 'utf8'));

function badWords(pages: string): string[] {
  const visible = pages.replace(/<script[^]*?<\/script>/g, '');
  return [...visible.matchAll(/NaN|Infinity|undefined|\[object Object]/g)].map(({ index }) =>
    visible.slice(Math.max(0, index - 80), index + 20),
  );
}

/** Restores a course, without its own lab: to load that would take most of the time. */
function restoreCourse(random: RandomIntegers): ClassResults {
  removeFolder(home);
  RELEASED_FILES.of(random.pick(RECORDED)).restore(home, COURSE_FOLDER);
  const edit = (file: string, from: RegExp, to: string): void =>
    writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
  edit(course, /^ *(?:labs|tests): .*\n|, greet: 5/gm, '');
  // Some titles and questions have this word.
  for (const name of ['grades/class.json', ...treeFiles(home, 'exam', { isSkipped: () => false })])
    edit(join(home, name), /undefined/g, 'nothing');
  const record = 'grades/.finished/_class.json';
  writeFileSync(join(home, record), JSON.stringify({ ...(readJson(record) as object), ownSourcesHash: undefined }));
  const recorded = readClassResults('--out', classFile);
  const submissions = recorded.submissions.map((row) =>
    row.state === 'graded' && random.chance(70) ? enriched(row) : row,
  );
  const results = { ...recorded, submissions, assignment: { name: recorded.assignment!.name } };
  writeFileSync(classFile, JSON.stringify(results));
  return results;
}

function check(random: RandomIntegers): number {
  const original = restoreCourse(random);
  const { inputs } = readJson('grades/.finished/student-1.json') as { inputs: string };

  const name = random.pick(FILES);
  const [file, rewrites] = [join(home, name), random.chance(70)];
  const bytes = readFileSync(file);
  const show = (): string[] =>
    name.startsWith('exam/') ? showExam(original, rewrites) : [...showClass(original, inputs), ...showTerm()];
  expect(badWords(withOutput(show))).toEqual([]);
  for (let i = 0; i < INPUTS_PER_SEED; i++) {
    const isField = name.endsWith('.json') && random.chance(80);
    const damaged = isField ? mutatedFile(random, bytes) : mutatedBytes(random, bytes);
    writeFileSync(file, damaged);
    try {
      expect(badWords(withOutput(show))).toEqual([]);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      // A file that is valid can still belong to another assignment or exam, or make a line of the course file
      // ambiguous. Then the refusal names its folder, or that line.
      const places = error instanceof DamagedFile ? [file] : [join(home, name.split('/')[0]!), `${course}:`];
      if (!places.some((place) => error.message.includes(place))) throw error;
    }
  }
  return INPUTS_PER_SEED;
}

test('a damaged file gives a result without NaN or undefined, or a refusal that names it', () =>
  fuzz('stored results', 5, check));
