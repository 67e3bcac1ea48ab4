/**
 * Goal: `class` is never silently wrong. Method: draw classes with typical mistakes, in the layouts of all platforms.
 * For many classes, compare the files of each row with those of the student's project. For one class, compare the
 * grades with those of `grade` in the projects. For terms with repositories, teams, a roster and two assignments,
 * compare each person's files and lateness with the draw. No listed score may be in a file to import.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { parse } from 'csv-parse/sync';
import * as fc from 'fast-check';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import type { GradeResults } from '#grader/run/results';
import { readClass } from '#teach/class/read-class';
import type { ClassResults, SubmissionOrigin } from '#teach/class/results';
import { checkTerm } from '#teach/class/testing/check-term';
import { type ClassPlan, type StudentPlan, classPlans, downloadOf, writeTree } from '#teach/class/testing/random-class';
import { below, filesIn, projectOf, workOf } from '#teach/class/testing/random-hand-in';
import { termPlans } from '#teach/class/testing/random-term';
import type { FileAccount } from '#teach/hand-in/hand-in';

import { callTypekv } from './testing/call-typekv';

let folder: string;
beforeAll(() => (folder = mkdtempSync(join(tmpdir(), 'typekv-test-'))));
afterAll(() => rmSync(folder, { recursive: true }));

/** @returns the argument for `class` */
function writeDownload(plan: ClassPlan): string {
  const { name, tree } = downloadOf(plan);
  rmSync(join(folder, name), { recursive: true, force: true });
  writeTree(folder, tree);
  return join(folder, name);
}

function onlyRowOf<Row extends SubmissionOrigin>({ id, name }: StudentPlan, rows: readonly Row[]): Row {
  const own = rows.filter((row) => row.id === id || row.name === `${name} ${id}`);
  expect(own).toHaveLength(1);
  return own[0]!;
}

/** The entry for the file itself, or else for the innermost folder or archive that contains it. */
function entryOf(file: string, account: readonly FileAccount[]): FileAccount | undefined {
  const entries = account.filter(({ path }) => `${file}/`.startsWith(path.endsWith('/') ? path : `${path}/`));
  return entries.sort((left, right) => right.path.length - left.path.length)[0];
}

test("each student has one row, with their project's files or a reason, and each file is accounted for", async () => {
  const selection = select({ parts: ['lab1'], seedBase: 1 }, EDITION);
  const property = fc.property(classPlans, async (plan) => {
    const { submissions, account } = await readClass([writeDownload(plan)], { selection });
    const inputs = filesIn(downloadOf(plan).tree);
    expect(submissions).toHaveLength(plan.students.length);
    expect(new Set(submissions.map(({ key }) => key)).size).toBe(submissions.length);
    for (const student of plan.students) {
      const { files, problem, account: own = [] } = onlyRowOf(student, submissions);
      const texts = Object.fromEntries(Array.from(files, ([path, bytes]) => [path, Buffer.from(bytes).toString()]));
      const isGraded = student.handIn.fatal === undefined;
      expect(problem?.reason).toEqual(isGraded ? undefined : expect.stringMatching(/\w/));
      expect(texts).toEqual(isGraded ? below('lab1/', workOf(student.handIn, student.id)) : {});
      const used = inputs.filter(([path]) => entryOf(path, own)?.use === 'used').map(([, text]) => text);
      expect(used).toEqual(expect.arrayContaining(Object.values(texts)));
    }
    const all = [...account, ...submissions.flatMap((row) => row.account ?? [])];
    expect(inputs.map(([path]) => path).filter((path) => entryOf(path, all) === undefined)).toEqual([]);
    expect(account.filter(({ use }) => use === 'ambiguous')).toEqual([]);
  });
  // A corrected file beside the project is a second reading, also if it lies in a project that has only stubs.
  const handIn = { isCorrect: true, packing: 'folder', harmless: ['starter above'], fatal: 'corrected file' } as const;
  const students = ['101', '102'].map((id) => ({ id, name: 'Ada', isLate: false, handIn, earlier: undefined }));
  const example = { layout: 'moodle', isArchive: false, hasTopFolder: false, students } as const;
  await fc.assert(property, { seed: 1, numRuns: 60, examples: [[example]] });
});

test('in a term, each person has the files and the lateness of the draw, or a reported problem', async () => {
  await fc.assert(fc.property(termPlans, checkTerm), { seed: 1, numRuns: 20 });
});

test('the points of a row are those of `grade` in the project of the student', async () => {
  const isMixed = ({ students }: ClassPlan): boolean =>
    students.length === 3 && new Set(students.map(({ handIn }) => (handIn.fatal ? 0 : handIn.isCorrect))).size === 3;
  const plan = (await fc.sample(classPlans.filter(isMixed), { seed: 1, numRuns: 1 }))[0]!;
  const options = ['--test', 'put-then-get', '--seeds', '1', '--workers', '1'];
  const out = join(folder, 'grades');
  expect(
    (await callTypekv('class', '--allow-no-sandbox', writeDownload(plan), '--parts', 'lab1', '--out', out, ...options))
      .status,
  ).toBe(1);
  const { submissions } = JSON.parse(readFileSync(join(out, 'class.json'), 'utf8')) as ClassResults;
  for (const student of plan.students.filter(({ handIn }) => handIn.fatal === undefined)) {
    const project = join(folder, student.id);
    writeTree(project, projectOf(workOf(student.handIn, student.id)));
    await callTypekv('grade', 'lab1', '--solution', project, '--json', `${project}.json`, ...options);
    const { earned } = JSON.parse(readFileSync(`${project}.json`, 'utf8')) as GradeResults;
    expect(earned > 0).toBe(student.handIn.isCorrect);
    expect(onlyRowOf(student, submissions)).toMatchObject({ state: 'graded', earned });
  }
});

test.each(['canvas', 'moodle', 'blackboard'] as const)('no listed score is in the file for %s', async (layout) => {
  const isMixed = ({ students }: ClassPlan): boolean =>
    new Set(students.map(({ handIn }) => handIn.fatal ?? handIn.isCorrect)).size === 2 &&
    students.every(({ handIn }) => handIn.fatal === undefined);
  const plan = { ...(await fc.sample(classPlans.filter(isMixed), { seed: layout.length, numRuns: 1 }))[0]!, layout };
  const out = join(folder, `grades-${layout}`);
  const options = ['--parts', 'lab1', '--test', 'put-then-get', '--seeds', '1', '--workers', '1', '--allow-no-sandbox'];
  const words = ['class', writeDownload(plan), '--out', out, ...options];
  const file = join(out, `import-${layout}.csv`);
  const idsIn = (text: string): string[] => plan.students.flatMap(({ id }) => (text.includes(id) ? id : []));
  const imported = (): string[] => idsIn(existsSync(file) ? parse(readFileSync(file), { bom: true }).join() : '');
  const idsOf = (isCorrect: boolean): string[] =>
    plan.students.filter(({ handIn }) => handIn.isCorrect === isCorrect).map(({ id }) => id);

  const { status, stdout } = await callTypekv(...words);
  const listed = idsIn(/^Not imported.*\n(?: .*\n)+/m.exec(stdout)?.[0] ?? '');
  expect([status, listed, imported()]).toEqual([1, idsOf(false), idsOf(true)]);

  const confirmed = await callTypekv(...words, ...stdout.trimEnd().split(' ').slice(-2));
  expect([confirmed.status, imported()]).toEqual([0, plan.students.map(({ id }) => id)]);
});
