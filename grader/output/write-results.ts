import { optional } from '#grader/run/explain/omissions';
import { NO_REPLAY } from '#harness/report/report-data';
import { whatToRead } from '#harness/report/what-to-read';
import { accessSync, constants, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import { quantity } from '#kit/quantity';
import { isWriteError, reasonOf } from '#grader/file-error';
import type { GradeResults, TestResult } from '#grader/run/results';
import { describeUnsafe } from '#grader/run/unsafe';
import { UsageError } from '#grader/usage-error';
import { visibleTexts } from '#kit/visible-text';

import { describePass } from './describe-pass';
import { junit } from './junit';
import { adviceWithoutVerdict } from './no-verdict';
import { listCosts } from './print-costs';

export interface ResultFiles {
  readonly json?: string;
  readonly junit?: string;
  readonly gradescope?: string;
}

/**
 * Checks that the result files can be written. It runs before the grade, so that no results are lost afterwards.
 *
 * @throws UsageError for a file that cannot be written
 */
export function checkWritable(files: ResultFiles): void {
  for (const option of ['json', 'junit', 'gradescope'] as const) {
    const file = files[option];
    if (file !== undefined && !isWritable(file))
      throw new UsageError(`--${option} ${file}: this file cannot be written.`);
  }
}

function isWritable(file: string): boolean {
  try {
    accessSync(dirname(resolve(file)), constants.W_OK);
    const status = statSync(file, { throwIfNoEntry: false });
    if (status !== undefined) accessSync(file, constants.W_OK);
    return status?.isDirectory() !== true;
  } catch {
    return false;
  }
}

/**
 * Writes the result files. Call it after printing the results, so that a write error cannot hide them.
 *
 * @returns one sentence for each file that was not written
 */
export function writeResults(
  results: GradeResults,
  { json, junit: junitFile, gradescope: gradescopeFile }: ResultFiles,
): string[] {
  return [
    ...writeFile('json', json, () => asJson(results)),
    ...writeFile('junit', junitFile, () => junit(results)),
    ...writeGradescope(gradescopeFile, results),
  ];
}

/**
 * Writes the file that a command-line option names.
 *
 * @returns why it was not written; empty if it was, or if the option was not given
 */
export function writeFile(option: string, file: string | undefined, text: () => string): string[] {
  if (file === undefined) return [];
  try {
    writeFileSync(file, text());
    return [];
  } catch (error) {
    if (!isWriteError(error)) throw error;
    return [`--${option} ${file}: the results were not written (${reasonOf(error)}).`];
  }
}

export function asJson(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/**
 * Writes the file for Gradescope. Gradescope treats any valid file as a complete grade, so a test without a verdict
 * would cost points. In that case the file is not JSON: Gradescope then reports a failed autograder, and the instructor
 * can run it again.
 */
function writeGradescope(file: string | undefined, results: GradeResults): string[] {
  const reason = whyIncomplete(results);
  if (reason === undefined || file === undefined)
    return writeFile('gradescope', file, () => asJson(gradescope(visibleTexts(results))));
  const message = `no results for Gradescope, because ${reason}. ${adviceWithoutVerdict(undecided(results))}`;
  // Write the reason into the file, instead of leaving it empty or keeping the results of an earlier grade.
  return [`--gradescope ${file}: ${message}`, ...writeFile('gradescope', file, () => `TypeKV has ${message}\n`)];
}

function undecided({ parts }: GradeResults): readonly TestResult[] {
  return parts.flatMap(({ tests }) => tests).filter(({ verdict }) => verdict === 'unknown');
}

function whyIncomplete(results: GradeResults): string | undefined {
  const unknown = undecided(results).length;
  if (unknown > 0) return `${quantity(unknown, 'test')} without a verdict would cost points`;
  return results.interrupted ? 'the grade was interrupted' : undefined;
}

interface GradescopeResults {
  /** Whole seconds. */
  readonly execution_time: number;
  readonly [field: string]: unknown;
}

/** Gradescope shows such a text to students only after the grades are published. */
const AFTER_PUBLISHED = 'after_published';

/**
 * The results in the format of `results.json` of Gradescope's autograder. Until the grades are published, students see
 * nothing that depends on a hidden test. Gradescope itself withholds `score` while it withholds a test.
 */
export function gradescope(results: GradeResults): GradescopeResults {
  const hidden = results.parts.flatMap(({ tests }) => tests).filter((test) => test.hidden === true);
  const earned = hidden.reduce((left, test) => left - test.earned, results.earned);
  const possible = hidden.reduce((left, test) => left - test.points, results.possible);
  const rest = hidden.length === 0 ? '' : ' in the public tests. Hidden tests appear when the grades are published.';
  const numbered = results.parts.flatMap(({ part, tests }) =>
    tests.map((test, i) => ({ ...test, number: `${part}.${i + 1}` })),
  );
  const visible = numbered.filter((test) => test.hidden !== true);
  const unsafe = describeUnsafe(visible, ({ number, id }) => `${number} (${id})`);
  return {
    score: results.earned,
    execution_time: Math.round(results.wallSeconds),
    output: [
      `${earned} of ${possible} points${rest}`,
      ...unsafe,
      ...(optional('costs', () => listCosts(results)) ?? []),
    ].join('\n\n'),
    visibility: 'visible',
    stdout_visibility: hidden.length === 0 ? 'visible' : AFTER_PUBLISHED,
    tests: numbered.map(gradescopeTest),
  };
}

function gradescopeTest(test: TestResult & { readonly number: string }): unknown {
  const { id, number, name, earned, points, failure, hidden } = test;
  const output =
    failure === undefined
      ? describePass(test).join('\n')
      : `${failure.rule}: ${failure.message}\n\n${failure.replay || NO_REPLAY}\nRead: ${whatToRead(failure)}`;
  const visibility = hidden === true ? AFTER_PUBLISHED : 'visible';
  return { name, number, score: earned, max_score: points, output, tags: [id], visibility };
}
