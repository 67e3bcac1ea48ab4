/**
 * Goal: an explanation never costs a grade, and an error in one still fails our own tests.
 * Method: make a function of each explaining stage throw, in all processes, and compare with a normal grade.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { STRICT_VARIABLE } from '#grader/run/explain/omissions';
import type { GradeResults } from '#grader/run/results';
import { inDelete } from '#grader/run/testing/broken-solution';
import type { ClassResults } from '#teach/class/results';

import { type FunctionOfFile, writeInjector } from './testing/failing-function';
import { type Ended, ended, withoutNpm } from './testing/run-typekv';

const solution = inDelete("return { error: '' };");
const home = mkdtempSync(join(tmpdir(), 'typekv-omissions-'));
afterAll(() => {
  solution.discard();
  rmSync(home, { recursive: true });
});

/** A function of each stage, and the words for its omission. */
const STAGES: readonly (readonly [missing: string, ...FunctionOfFile])[] = [
  ['the lines of your code', 'grader/worker/student-view.ts', 'studentView'],
  ['the story and the report', 'grader/worker/run-task.ts', 'explain'],
  ['the story and the report', 'grader/run/explain/planned-run.ts', 'explainTask'],
  ['the shrinking', 'harness/shrinking/shrink.ts', 'shrink'],
  ['the search for a wrong call', 'grader/diagnosis/contracts/checked-solution.ts', 'CheckedSolution.prototype.run'],
  ['the story', 'harness/report/story/from-trace/explain-run.ts', 'explainRun'],
  ['the guess', 'grader/diagnosis/fault-localization/guess.ts', 'findSuspect'],
  ['the guess', 'grader/diagnosis/fault-localization/guesser.ts', 'guessTask'],
  ['the check of earlier parts', 'grader/run/explain/earlier-parts.ts', 'EarlierParts.prototype.suspects'],
  ['the hints', 'grader/next/next-step.ts', 'nextStep'],
  ['the report', 'grader/output/report-data.ts', 'reportData'],
  ['the report', 'grader/output/html-bundle.ts', 'htmlBundle'],
  ['the details of the failure', 'grader/output/print-failure.ts', 'printFailure'],
  ['the marks for the editor', 'cli/grade/problems.ts', 'printProblems'],
];

const STORY: FunctionOfFile = ['harness/report/story/from-trace/explain-run.ts', 'explainRun'];
const HINTS: FunctionOfFile = ['grader/next/next-step.ts', 'nextStep'];
const SHRINKING: FunctionOfFile = ['harness/shrinking/shrink.ts', 'shrink'];
const VIEW: FunctionOfFile = ['harness/report/failure-view.ts', 'failureView'];

const DELETE = ['lab1', '--test', 'delete', '--solution', solution.folder, '--workers', '1'];
const GRADE = ['grade', ...DELETE, '--seeds', '1'];

/** Starts a command as a student does, in a new folder. */
function start(
  failing: readonly FunctionOfFile[],
  words: readonly string[],
  { env = {}, nodeOptions = [] }: { env?: NodeJS.ProcessEnv; nodeOptions?: readonly string[] } = {},
): { child: ChildProcess; cwd: string } {
  const cwd = mkdtempSync(join(home, 'run-'));
  const injector = join(cwd, 'injector.js');
  writeInjector(injector, failing);
  const command = [...nodeOptions, '-r', injector, join(PROJECT_ROOT, 'typekv'), ...words];
  // With `CI`, no result is remembered.
  const variables = { ...withoutNpm(), CI: '1', [STRICT_VARIABLE]: '', ...env };
  return { child: spawn(process.execPath, command, { cwd, env: variables }), cwd };
}

function run(...command: Parameters<typeof start>): Promise<Ended> {
  return ended(start(...command).child);
}

/** @returns the screen, whether there is a report, and all that must not depend on an explanation */
async function grade(
  failing: readonly FunctionOfFile[],
): Promise<{ stdout: string; hasReport: boolean; decided: unknown }> {
  const files = ['--json', 'grade.json', '--junit', 'junit.xml', '--gradescope', 'gradescope.json'];
  const { child, cwd } = start(failing, [...GRADE, '--test', 'get', '--no-type-check', '--problems', ...files]);
  const { status, stdout, stderr } = await ended(child);
  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
  const { earned, parts } = JSON.parse(read('grade.json')) as GradeResults;
  const tests = parts[0]!.tests.map(({ id, verdict, earned, traceHash, failure }) => [
    ...[id, verdict, earned, traceHash],
    ...[failure?.rule, failure?.seed, failure?.unsafe],
  ]);
  const junit = /<testsuite .*/.exec(read('junit.xml'))![0];
  const { score } = JSON.parse(read('gradescope.json')) as { score: number };
  const decided = { status, stderr, earned, tests, junit, score };
  return { stdout, hasReport: existsSync(join(cwd, 'reports')), decided };
}

function lineAbout(missing: string): string {
  return `TypeKV had to leave out ${missing}. This costs no points.`;
}

describe('a grade', () => {
  let normal: Awaited<ReturnType<typeof grade>>;
  beforeAll(async () => void (normal = await grade([])));

  test('without an error leaves nothing out', () => {
    expect(normal.decided).toMatchObject({ status: EXIT.pointsLost, stderr: '' });
    expect(normal.decided).not.toMatchObject({ earned: 0 });
    expect(normal.stdout).not.toContain('leave out');
  });

  test.each(STAGES)('has the same points without %s (%s, %s)', async (missing, ...failing) => {
    const { stdout, hasReport, decided } = await grade([failing]);
    expect(decided).toEqual(normal.decided);
    expect(stdout).toMatch(/^FAILED {2}lab1\/delete/m);
    expect(stdout).toContain(lineAbout(missing));
    expect(stdout).toContain('injected');
    expect(hasReport).toBe(!missing.includes('the report'));
  });

  test('has the same points without the search for slips', async () => {
    const { status, stdout } = await run([['grader/diagnosis/javascript-slips/find-slips.ts', 'findSlips']], GRADE);
    expect(status).toBe(EXIT.pointsLost);
    expect(stdout).toContain('0 of 3 points');
    expect(stdout).toContain(lineAbout('the search for slips'));
  });

  test('has all points without the advice about costs', async () => {
    const words = ['grade', 'lab1', '--solution', 'reference', '--seeds', '1', '--workers', '1', '--no-type-check'];
    const { status, stdout } = await run([['grader/costs/measure-costs.ts', 'planWorkloads']], words);
    expect(status).toBe(EXIT.pass);
    expect(stdout).toContain(lineAbout('the advice about costs'));
  });

  test('has the same points without the preview', async () => {
    const asTerminal = ['--import', 'data:text/javascript,process.stdout.isTTY = true'];
    const { status, stdout } = await run(
      [['grader/run/explain/preview.ts', 'previewFailure']],
      [...GRADE, '--no-type-check'],
      { env: { TERM: 'xterm', CI: '' }, nodeOptions: asTerminal },
    );
    expect(status).toBe(EXIT.pointsLost);
    expect(stdout).toContain(lineAbout('the preview'));
  });
});

test.each([STORY, SHRINKING])('in our own tests, an error in %s ends the grade', async (...failing) => {
  const env = { [STRICT_VARIABLE]: process.env[STRICT_VARIABLE] };
  const { status, stderr } = await run([failing], [...GRADE, '--no-type-check'], { env });
  expect([status, stderr]).toEqual([EXIT.internalError, expect.stringContaining('injected')]);
});

test('next shows the plain failure', async () => {
  const { status, stdout } = await run([SHRINKING, HINTS, VIEW], ['next', ...DELETE]);
  expect(status).toBe(EXIT.pointsLost);
  expect(stdout).toContain('lab1/delete');
  expect(stdout).toContain(lineAbout('the shrinking, the hints, the details of the failure'));
});

test.each(['grade', 'next'])('%s --watch shows the plain failure', async (command) => {
  const { child } = start([STORY, HINTS, VIEW], [command, ...DELETE, '--watch', '--problems']);
  let screen = '';
  child.stdout!.on('data', (chunk: Buffer) => {
    screen += chunk.toString();
    if (screen.includes('Waiting for a change')) child.kill('SIGINT');
  });
  const { stdout, stderr } = await ended(child);
  expect(stderr).toBe('');
  expect(stdout).toContain('FAILED  lab1/delete');
  expect(stdout).toContain('TypeKV had to leave out the story, the hints');
});

test('a class gets its points, and the instructor reads what is missing', async () => {
  cpSync(join(solution.folder, 'lab1'), join(home, 'class', 'ada', 'lab1'), { recursive: true });
  const words = ['class', join(home, 'class'), '--out', 'out', '--parts', 'lab1', '--test', 'delete', '--seeds', '1'];
  words.push('--confirm', 'ada=0');
  const failing: FunctionOfFile[] = [SHRINKING, STORY, ['harness/report/html/page.ts', 'renderReport']];
  // Without programs on the path there is no sandbox, in which the injector would be missing.
  const { child, cwd } = start(failing, [...words, '--allow-no-sandbox'], { env: { PATH: home } });
  const { status } = await ended(child);
  const { submissions } = JSON.parse(readFileSync(join(cwd, 'out', 'class.json'), 'utf8')) as ClassResults;
  const unexplained = expect.stringContaining(lineAbout('the shrinking, the story, the report'));
  expect(status).toBe(EXIT.pass);
  expect(submissions).toMatchObject([{ state: 'graded', tests: [{ verdict: 'violation' }], unexplained }]);
});
