/**
 * The program that grades one submission, or prepares an exam on it. Its working directory has the students' files in
 * `labs/`, so the results name no path of the machine, and the commands in them work in the student's project. The
 * results go into the file RESULTS_FILE.
 */
import { writeFileSync, writeSync } from 'node:fs';
import { resolve } from 'node:path';

import { EXTRA_TESTS_FILE, readExtraTests } from '#grader/catalogue/tests-of-edition';
import { findPassedParts, measureCosts } from '#grader/costs/measure-costs';
import { guesser } from '#grader/diagnosis/fault-localization/guesser';
import type { Exam, ExamOptions } from '#grader/exam/exam';
import type * as PrepareExamFile from '#grader/exam/prepare-exam';
import { reportSource } from '#grader/output/report-source';
import { gradeBudget } from '#grader/run/budgets';
import { collect } from '#grader/run/collect';
import { EarlierParts } from '#grader/run/explain/earlier-parts';
import { takeOmissions } from '#grader/run/explain/omissions';
import { makePool } from '#grader/run/make-pool';
import type { Selection } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { loadCompiler } from '#harness/typescript/load-compiler';

import { type JobResults, type JobSettings, MACHINE_EXIT_CODE, describeDiskFailure, describeFailedStart } from './job';
import { selectTests } from './select-tests';

const [, , resultsFile, settings] = process.argv;
// Use one worker: the other cores grade other submissions.
const pool = makePool(1);

async function grade(job: JobSettings): Promise<JobResults> {
  const { only, solution: name = 'labs', loadsLaterParts } = job;
  const begun = process.hrtime.bigint();
  const selection = selectionOf(job);
  const { course } = selection;
  const folder = resolve('labs');
  // The solution's `name` is only for the commands that the results print. Do not pass it to `foldersFor`: the name
  // `reference` would select this checkout's reference solution instead of the job's files.
  const code = { course, solution: { name, folder }, assumed: selection.assumed, typekvFolder: 'node_modules/typekv' };
  const folders = foldersFor(
    { name: 'labs', folder },
    loadsLaterParts === true ? course.parts : selection.parts,
    selection.assumed,
  );
  const budget = gradeBudget(selection.tests);
  // A job of a soak runs only one test, and does not know which failure comes first.
  const guess = only === undefined ? guesser(pool, course) : undefined;
  const earlierParts = only === undefined ? new EarlierParts(pool, folders, code) : undefined;
  const runs = await runTests(pool, folders, selection.tests, { course, budget, loadsLaterParts, guess, earlierParts });
  if (runs.some((run) => run.verdict() === 'unknown')) checkMachine();
  const isWhole = only === undefined && job.options.test === undefined;
  const costs = await measureCosts(isWhole ? findPassedParts(selection, runs) : [], { pool, folders, code });
  pool.close();
  const reports = new Map(runs.map((run) => [run, reportSource('reports', run, code)]));
  const results = collect({
    selection,
    runs,
    remembered: [],
    costs,
    wallSeconds: Number(process.hrtime.bigint() - begun) / 1e9,
    cpuBudgetSeconds: budget.seconds,
    interrupted: false,
    code,
    reportOf: (run) => (reports.get(run) === undefined ? null : `${reports.get(run)!.base}.html`),
  });
  return {
    results,
    reports: [...reports.values()].filter((report) => report !== undefined),
    omissions: takeOmissions(),
  };
}

async function examine(job: JobSettings, examOptions: ExamOptions): Promise<Exam> {
  // Loaded only here, so that a grade starts fast.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { prepareExam } = require('#grader/exam/prepare-exam') as typeof PrepareExamFile;
  const selection = selectionOf(job);
  const folders = foldersFor({ name: 'labs', folder: resolve('labs') }, selection.parts, selection.assumed);
  const exam = await prepareExam(pool, folders, selection, examOptions).finally(checkStarts);
  pool.close();
  return exam;
}

function selectionOf(job: JobSettings): Selection {
  return selectTests(job, { files: readExtraTests(EXTRA_TESTS_FILE), references: resolve('reference') });
}

function checkStarts(): void {
  if (pool.startFailure !== undefined) blameMachine(describeFailedStart(pool.startFailure));
}

/** Ends the program if this machine cannot run tests. It reads no failure's text, which a solution could imitate. */
function checkMachine(): void {
  checkStarts();
  try {
    // The compiler unpacks itself, which fails on a full disk.
    loadCompiler();
  } catch (error) {
    blameMachine((error as Error).message.split('\n', 1)[0]!);
  }
}

function blameMachine(reason: string): never {
  writeSync(2, reason);
  process.exit(MACHINE_EXIT_CODE);
}

// `GradeProcess` waits for this line. No code of the submission has run yet.
writeSync(1, 'started\n');
const job = JSON.parse(settings!) as JobSettings;
void (job.exam === undefined ? grade(job) : examine(job, job.exam)).then((results) => {
  try {
    writeFileSync(resultsFile!, JSON.stringify(results));
  } catch (error) {
    const reason = describeDiskFailure(error);
    if (reason === undefined) throw error;
    blameMachine(reason);
  }
  process.exit(0);
});
