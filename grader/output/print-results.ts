import pc from 'picocolors';

import type { Course } from '#grader/catalogue/course';
import type { SlipFindings } from '#grader/diagnosis/javascript-slips/slip-check';
import type { TextStyle } from '#grader/output/terminal';
import { optional } from '#grader/run/explain/omissions';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { whyWithheld } from '#grader/run/gates';
import type { GradeResults, PartResult, TestResult } from '#grader/run/results';
import { describeUnsafe } from '#grader/run/unsafe';
import { wrap } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';
import { visibleText, visibleTexts } from '#kit/visible-text';

import { failedTests } from './failure-reasons';
import { explainNoVerdict } from './no-verdict';
import { printFailingTests } from './other-failures';
import { printCosts } from './print-costs';
import { type FailureStyle, SCREEN_LINES } from './print-failure';
import { type FailureDetails, printReasons } from './print-reasons';
import { printFigures, printTable } from './print-table';
import { type Findings, firstEncodings, firstSlips, firstTypeErrors } from './type-errors';

export interface PrintOptions extends TextStyle, SlipFindings, GradedCode, FailureDetails {
  /** The compiler's errors, one line each: `labs/lab1/raw-api.ts(3,1): error TS…`. */
  readonly typeErrors: readonly string[];
  /** The files that were read with replaced characters, one sentence each. Default: none. */
  readonly encodings?: readonly string[];
  /** Ids of tests that did not run, because they passed before with the same inputs. Default: none. */
  readonly remembered?: ReadonlySet<string>;
  /** Whether to leave out why tests failed. Default: false. */
  readonly omitsReasons?: boolean;
}

interface Paint extends TextStyle, FailureStyle {
  readonly remembered: ReadonlySet<string>;
}

/**
 * Formats the results for the terminal: the reasons of the failures, or a table of all tests if none failed. The total
 * follows.
 */
export function printResults(graded: GradeResults, options: PrintOptions): string {
  const results = visibleTexts(graded);
  const colors = pc.createColors(options.color);
  const paint = { ...options, colors, remembered: options.remembered ?? new Set<string>() };
  const failed = failedTests(results);
  // Type errors and slips come first, because they give the exact line of a mistake.
  const findings = printFindings(options, paint);
  const sum = printSum(results, failed, paint);
  // The list of tests can be long, so it stands above the failure, which must stay on the screen.
  const reasons =
    options.omitsReasons === true
      ? []
      : [
          ...printFailingTests(failed, paint.columns),
          ...printReasons(failed, options, SCREEN_LINES - sum.length, paint),
        ];
  return [
    ...findings,
    ...(failed.length === 0 ? [printTable(results, paint), '', ...printFigures(results, paint.columns)] : []),
    ...(optional('costs', () => printCosts(results, paint.course, paint.columns)) ?? []),
    ...(failed.length === 0 ? [] : reasons),
    ...sum,
    '',
  ].join('\n');
}

type FindingsStyle = Omit<FailureStyle, keyof GradedCode>;

const INDENT = '    ';

/** Prints the files in unknown encodings, the slips and the type errors. */
export function printFindings(
  findings: Pick<PrintOptions, 'typeErrors' | 'encodings'> & SlipFindings,
  style: FindingsStyle,
): string[] {
  const { typeErrors, slips = [], encodings = [] } = findings;
  const sections: Findings[] = [];
  if (encodings.length > 0) sections.push(firstEncodings(encodings));
  if (slips.length > 0) sections.push(firstSlips(slips));
  if (typeErrors.length > 0) sections.push(firstTypeErrors(typeErrors));
  return sections.flatMap((section) => printSection(section, style));
}

function printSection({ title, lines }: Findings, { colors, columns }: FindingsStyle): string[] {
  const heading = wrap(title, columns).map(colors.yellow);
  const body = lines.flatMap((text) => wrap(visibleText(text), columns - INDENT.length));
  return [...heading, ...body.map((line) => `${INDENT}${line}`), ''];
}

const REMEMBERED = 'remembered: passed before with the same code; --fresh runs all tests';

/** Prints the total, and the notes that explain it. */
function printSum(results: GradeResults, failed: readonly TestResult[], paint: Paint): string[] {
  const { colors, columns, remembered } = paint;
  const lines = printTotal(results, failed, paint);
  lines.push(...printUnsafe(results, columns).map(colors.red));
  for (const part of gradedParts(results)) lines.push(...printWithheld(part, columns).map(colors.yellow));
  if (results.interrupted) lines.push(colors.yellow('interrupted: tests that had not finished are not shown'));
  lines.push(...printUnknown(results, columns).map(colors.yellow));
  if (failed.length > 0) return lines;

  if (remembered.size > 0) lines.push(...wrap(REMEMBERED, columns).map(colors.dim));
  lines.push(colors.dim(printCpu(results)));
  return lines;
}

/** Prints the total. Its details stand beside it if they fit, and otherwise below it. */
function printTotal(results: GradeResults, failed: readonly TestResult[], paint: Paint): string[] {
  const { course, colors, columns, remembered } = paint;
  const graded = gradedParts(results);
  const isWithoutPoints = graded.some(({ part }) => course.isWithoutPoints(part));
  const { total, breakdown, isSuccess } = isWithoutPoints ? passOrFail(results, course) : points(results);
  const paintedTotal = isSuccess ? colors.green(total) : colors.red(total);

  // Times would distract from a failure. The results of `--json` have them.
  const about = failed.length === 0 ? `(${breakdown}) in ${results.wallSeconds} s` : `(${countPassed(graded)})`;
  const details = `${about}${countRemembered(results, remembered)}`;
  if (`${total}  ${details}`.length <= columns) return [`${paintedTotal}  ${colors.dim(details)}`];
  return [paintedTotal, ...wrap(details, columns).map(colors.dim)];
}

function gradedParts({ parts }: GradeResults): PartResult[] {
  return parts.filter((part) => !part.assumed);
}

interface Summary {
  readonly total: string;
  /** The points of each part, or the number of seeds for a suite without a score. */
  readonly breakdown: string;
  readonly isSuccess: boolean;
}

function points(results: GradeResults): Summary {
  const { earned, possible, interrupted } = results;
  const scores = gradedParts(results).map((part) => `${part.part} ${part.earned}/${part.possible}`);
  return {
    total: `${earned} of ${possible} points`,
    breakdown: scores.join(', '),
    isSuccess: earned === possible && !interrupted,
  };
}

/** The summary of a student's own tests, or of a suite that has no score. Such a suite always runs alone. */
function passOrFail({ parts, interrupted }: GradeResults, { files }: Course): Summary {
  const part = files?.ungraded === true ? 'your tests' : parts[0]!.part;
  const tests = parts.flatMap((each) => each.tests);
  const hasFailed = tests.some(({ verdict }) => verdict !== 'pass' && verdict !== 'unknown');
  const isSuccess = tests.length > 0 && tests.every(({ verdict }) => verdict === 'pass') && !interrupted;
  let outcome = 'no result';
  if (hasFailed) outcome = 'fail';
  else if (isSuccess) outcome = 'pass';
  const seeds = tests.reduce((total, { seedsRun }) => total + seedsRun, 0);
  return { total: `${part}: ${outcome}`, breakdown: quantity(seeds, 'seed'), isSuccess };
}

/**
 * Formats the counts of passed tests: `passed: 7 of 21 tests`, or for several parts
 * `passed: lab1 21 of 21 tests, lab2aa 3 of 14`.
 */
function countPassed(parts: readonly PartResult[]): string {
  const counts = parts
    .filter(({ tests }) => tests.length > 0)
    .map(({ part, tests }, i) => {
      const passed = tests.filter(({ verdict }) => verdict === 'pass').length;
      return (
        `${parts.length === 1 ? '' : `${part} `}${passed} of ` +
        `${i === 0 ? quantity(tests.length, 'test') : tests.length}`
      );
    });
  return `passed: ${counts.join(', ')}`;
}

function printUnsafe({ parts }: GradeResults, columns: number): string[] {
  const lines = describeUnsafe(parts.flatMap(({ tests }) => tests)).flatMap((text) => text.split('\n'));
  return lines.flatMap((line) => wrap(line, columns));
}

/** Says why tests that passed have earned nothing. */
function printWithheld({ tests }: PartResult, columns: number): string[] {
  const withheld = tests.filter(({ withheldBy }) => withheldBy !== undefined);
  if (withheld.length === 0) return [];
  const worth = quantity(
    withheld.reduce((sum, test) => sum + test.points, 0),
    'point',
  );
  return wrap(`${whyWithheld(withheld[0]!.withheldBy!)}; the tests that pass are worth ${worth}`, columns);
}

function countRemembered({ parts }: GradeResults, remembered: ReadonlySet<string>): string {
  const tests = parts.flatMap((part) => part.tests).length;
  return remembered.size === 0 ? '' : `, ${remembered.size} of ${quantity(tests, 'test')} remembered`;
}

/** Lists the tests without a verdict. Their points are missing from the total, but the solution has not lost them. */
function printUnknown({ parts }: GradeResults, columns: number): string[] {
  const unknown = parts.flatMap(({ tests }) => tests).filter(({ verdict }) => verdict === 'unknown');
  const kinds = unknown.map(({ failure }) => explainNoVerdict(failure));
  return [...new Set(kinds)].flatMap((kind) => {
    const count = quantity(kinds.filter((each) => each === kind).length, 'test');
    return wrap(`${count} without a verdict, ${kind.reason}. ${kind.advice}`, columns);
  });
}

function printCpu({ cpuSeconds, cpuBudgetSeconds }: GradeResults): string {
  return (
    `CPU time of the tests: ${cpuSeconds} ` +
    `s${cpuBudgetSeconds === null ? '' : ` of at most ${Math.round(cpuBudgetSeconds)} s`}`
  );
}
