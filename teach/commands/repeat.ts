import { hash } from 'node:crypto';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { endCommand } from '#cli/end-command';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { assumeOption, courseOption, testOption } from '#cli/options';
import { print, printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { allowNoSandboxOption } from '#cli/sandbox-options';
import { OldReports } from '#grader/output/old-reports';
import { printResults } from '#grader/output/print-results';
import { styleFor } from '#grader/output/terminal';
import { REPORTS, explanationOf, writeReport } from '#grader/output/write-report';
import type { Selection } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { visibleText } from '#kit/visible-text';
import { DEFAULT_LIMITS } from '#teach/class/jobs/grade-process';
import type { GradeJob, JobResults } from '#teach/class/jobs/job';
import { openQueue } from '#teach/class/open-queue';
import type { SubmissionResult } from '#teach/class/results';
import { type RepeatFlags, isKeyRun, readStoredRun } from '#teach/stored/stored-run';

export function define(command: Command): Action {
  command
    .argument('<folder>', "a student's folder in the results of class, or the folder that an answer key names")
    .addOption(testOption())
    .addOption(courseOption())
    .addOption(assumeOption())
    .addOption(allowNoSandboxOption());
  return repeat;
}

const onlyForGrade = (_: RepeatFlags, [folder]: readonly string[]): string | false =>
  isKeyRun(folder!) && 'on the run of an answer key';

export const optionRules: OptionRules<RepeatFlags> = {
  ...always('allowNoSandbox'),
  test: onlyForGrade,
  course: onlyForGrade,
  assume: (_, [folder]) => !isKeyRun(folder!) && "on a student's folder, because the options of its grade are stored",
};

/** The submission ran in the process that named its reports, so no other path is written. */
const REPORT_BASE = /^reports\/[\w-]+$/;

async function repeat(folder: string, flags: RepeatFlags): Promise<ExitCode> {
  const { job, selection, row } = readStoredRun(folder, flags);
  const { queue, refusal } = await openQueue({ ...flags, minutes: DEFAULT_LIMITS.minutes });
  if (refusal !== undefined) throw refusal;
  const interrupt = (): void => void queue.close().then(() => endCommand(EXIT.interrupted));
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  showProgress("Running the student's code");
  const end = await queue.run(job);
  if (end.kind === 'failed') {
    printError(visibleText(end.reason));
    return EXIT.internalError;
  }

  explain(end, selection, row);
  const tests = end.results.parts.flatMap((part) => part.tests);
  removeOldReports(end, job, selection);
  const verdicts = new Set(tests.map(({ verdict }) => verdict));
  if (row !== undefined) print(compareWithGrade(tests, row));
  if (verdicts.has('unknown')) return EXIT.internalError;
  if (verdicts.isSubsetOf(new Set(['pass']))) return EXIT.pass;
  print("The commands above are for the student's own project. They do not use the sandbox.");
  return EXIT.pointsLost;
}

/** Writes the reports, and prints the results as a grade in the student's project does. */
function explain({ results, reports }: JobResults, { course, assumed }: Selection, row?: SubmissionResult): void {
  const valid = reports.filter(({ base }) => REPORT_BASE.test(base));
  for (const report of valid) writeReport(report);
  const explanations = new Map(valid.map((report) => [report.replay.test, explanationOf(report)]));
  const code = { course, assumed, solution: { name: 'labs', folder: 'labs' } };
  const typeErrors = row?.typeErrors ?? [];
  process.stdout.write(printResults(results, { ...code, explanations, typeErrors, ...styleFor(process.stdout) }));
}

/** All students' reports go to one folder, so their code counts as versions of one solution. */
function removeOldReports({ results }: JobResults, job: GradeJob, { course, assumed, tests }: Selection): void {
  const code = { course, assumed, solution: { name: '.', folder: '.' } };
  const isValid = ({ id, failure }: TestResult): boolean =>
    tests.some(({ test }) => test.id === id) &&
    (failure?.report == null || REPORT_BASE.test(failure.report.replace(/\.html$/, '')));
  const valid = results.parts.flatMap((part) => part.tests).filter(isValid);
  new OldReports(REPORTS, code, hash('sha256', JSON.stringify(job))).update(valid, tests);
}

function compareWithGrade(tests: readonly TestResult[], row: SubmissionResult): string {
  const stored = new Map(row.tests.map(({ id, verdict }) => [id, verdict]));
  const changed = tests.filter(({ id, verdict }) => stored.get(id) !== verdict).map(({ id }) => id);
  if (changed.length === 0) return 'The stored grade has the same verdicts.';
  return visibleText(`The stored grade has another verdict for ${changed.join(', ')}. Only class changes a grade.`);
}
