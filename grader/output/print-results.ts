import pc from 'picocolors';

import { type Course, EDITION } from '#grader/catalogue/course';
import type { TextStyle } from '#grader/output/terminal';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { whyWithheld } from '#grader/run/gates';
import type { GradeResults, PartResult, TestResult } from '#grader/run/results';
import { describeUnsafe } from '#grader/run/unsafe';
import type { SlipFindings } from '#grader/slips/slip-check';
import { wrap } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';
import { visibleText, visibleTexts } from '#kit/visible-text';

import type { Explanation } from './failure-facts';
import { failedTests } from './failure-reasons';
import { explainNoVerdict } from './no-verdict';
import { pagePaths } from './page-path';
import { printCosts } from './print-costs';
import { type FailureStyle, SCREEN_LINES } from './print-failure';
import { printFigures } from './print-figures';
import { printReasons } from './print-reasons';
import { printTable } from './print-table';
import { type Findings, firstEncodings, firstSlips, firstTypeErrors } from './type-errors';

export interface PrintOptions extends TextStyle, SlipFindings, GradedCode {
  /** The compiler's errors, one line each: `labs/lab1/raw-api.ts(3,1): error TS…`. */
  readonly typeErrors: readonly string[];
  /** The files that were read with replaced characters, one sentence each. Default: none. */
  readonly encodings?: readonly string[];
  /** Ids of tests that did not run, because they passed before with the same inputs. Default: none. */
  readonly remembered?: ReadonlySet<string>;
  /** The stories and clues of the failures, by test. Default: none. */
  readonly explanations?: ReadonlyMap<string, Explanation>;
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
  const reasons =
    options.omitsReasons === true ? [] : printReasons(failed, options.explanations, SCREEN_LINES - sum.length, paint);
  return [
    ...findings,
    ...(failed.length === 0 ? [printTable(results, paint), '', ...printFigures(results, paint.columns)] : []),
    ...printCosts(results, paint.course, paint.columns),
    ...(failed.length === 0 ? [] : reasons),
    ...sum,
    '',
  ].join('\n');
}

const INDENT = '    ';

/** Prints the files in unknown encodings, the slips and the type errors. */
export function printFindings(
  {
    typeErrors,
    slips = [],
    slipsSkipped,
    encodings = [],
  }: Pick<PrintOptions, 'typeErrors' | 'encodings'> & SlipFindings,
  { colors, columns }: Omit<FailureStyle, keyof GradedCode>,
): string[] {
  const print = ({ title, lines }: Findings): string[] => [
    ...wrap(title, columns).map((line) => colors.yellow(line)),
    ...lines.flatMap((text) => wrap(visibleText(text), columns - INDENT.length)).map((line) => `${INDENT}${line}`),
    '',
  ];
  return [
    ...(encodings.length === 0 ? [] : print(firstEncodings(encodings))),
    ...(slips.length === 0 ? [] : print(firstSlips(slips))),
    ...(slipsSkipped === undefined
      ? []
      : print({
          title: slipsSkipped,
          lines: [`read: ${pagePaths('docs/javascript.md#slips-of-javascript', EDITION)}`],
        })),
    ...(typeErrors.length === 0 ? [] : print(firstTypeErrors(typeErrors))),
  ];
}

const REMEMBERED = 'remembered: passed before with the same code; --fresh runs all tests';

function printSum(results: GradeResults, failed: readonly TestResult[], paint: Paint): string[] {
  const { course, colors, columns, remembered } = paint;
  const graded = results.parts.filter((part) => !part.assumed);
  const { sum, of, all } = graded.some(({ part }) => course.isWithoutPoints(part))
    ? passOrFail(results, course)
    : points(results);
  // Times would distract from a failure. The results of `--json` have them.
  const about = failed.length === 0 ? `(${of}) in ${results.wallSeconds} s` : `(${countPassed(graded)})`;
  const details = `${about}${countRemembered(results, remembered)}`;
  const fits = `${sum}  ${details}`.length <= columns;
  const dim = (text: string): string[] => wrap(text, columns).map((line) => colors.dim(line));
  return [
    `${all ? colors.green(sum) : colors.red(sum)}${fits ? `  ${colors.dim(details)}` : ''}`,
    ...(fits ? [] : dim(details)),
    ...printUnsafe(results, columns).map((line) => colors.red(line)),
    ...graded.flatMap((part) => printWithheld(part, columns)).map((line) => colors.yellow(line)),
    ...(results.interrupted ? [colors.yellow('interrupted: tests that had not finished are not shown')] : []),
    ...printUnknown(results, columns).map((line) => colors.yellow(line)),
    ...(remembered.size === 0 || failed.length > 0 ? [] : dim(REMEMBERED)),
    ...(failed.length === 0 ? [colors.dim(printCpu(results))] : []),
  ];
}

interface Summary {
  readonly sum: string;
  /**
   * The detail that is printed with the total: the points of each part, or the number of seeds for a suite without a
   * score.
   */
  readonly of: string;
  readonly all: boolean;
}

function points({ earned, possible, parts, interrupted }: GradeResults): Summary {
  const of = parts.filter((part) => !part.assumed).map((part) => `${part.part} ${part.earned}/${part.possible}`);
  return { sum: `${earned} of ${possible} points`, of: of.join(', '), all: earned === possible && !interrupted };
}

/** The summary of a student's own tests, or of a suite that has no score. Such a suite always runs alone. */
function passOrFail({ parts, interrupted }: GradeResults, { files }: Course): Summary {
  const part = files?.ungraded === true ? 'your tests' : parts[0]!.part;
  const tests = parts.flatMap((each) => each.tests);
  const hasFailed = tests.some(({ verdict }) => verdict !== 'pass' && verdict !== 'unknown');
  const all = tests.length > 0 && tests.every(({ verdict }) => verdict === 'pass') && !interrupted;
  const seeds = tests.reduce((total, { seedsRun }) => total + seedsRun, 0);
  return { sum: `${part}: ${hasFailed ? 'fail' : all ? 'pass' : 'no result'}`, of: quantity(seeds, 'seed'), all };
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
  const properties = [...new Set(parts.flatMap(({ unsafe = [] }) => unsafe))];
  return properties.length === 0 ? [] : wrap(describeUnsafe(properties), columns);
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
