import { VERSION } from '#grader/version';
import { clauseText } from '#harness/report/story/clue';

import { docsOf } from './explain/docs-of';
import { whereInTest } from './explain/shown-place';
import { applyGates } from './gates';
import type { TestRun } from './test-run';
import { type GradedCode, type ReplayedRun, replayCommand } from './explain/replay-command';
import type { Coverage, FailedClause, GradeResults, PartCosts, PartResult, TestFailure, TestResult } from './results';
import type { Selection } from './plan/plan';
import { showsHarm, unsafeProperties } from './unsafe';

export interface CollectOptions {
  readonly selection: Selection;
  /** The finished tests, in any order. */
  readonly runs: readonly TestRun[];
  /** The results of tests that did not run, because they passed before with the same inputs. */
  readonly remembered: readonly TestResult[];
  /** The advice about costs and the gains, by part. Default: none. */
  readonly costs?: ReadonlyMap<string, PartCosts> | undefined;
  readonly wallSeconds: number;
  readonly cpuBudgetSeconds: number;
  readonly interrupted: boolean;
  readonly code: GradedCode;
  /** The file that is being replayed. */
  readonly replayed?: string;
  /** Where the report of a test's failure was written. */
  readonly reportOf: (run: TestRun) => string | null;
}

/** The results in the order of the catalogue. */
export function collect(options: CollectOptions): GradeResults {
  const parts = options.selection.parts.map((part) => collectPart(part.name, options));
  const sum = (value: (part: PartResult) => number): number => parts.reduce((total, part) => total + value(part), 0);
  return {
    schema: 1,
    version: VERSION,
    earned: sum((part) => part.earned),
    possible: sum((part) => part.possible),
    wallSeconds: inHundredths(options.wallSeconds),
    cpuSeconds: inHundredths(parts.flatMap(({ tests }) => tests).reduce((total, test) => total + test.cpuSeconds, 0)),
    cpuBudgetSeconds: options.cpuBudgetSeconds,
    interrupted: options.interrupted,
    parts,
  };
}

function collectPart(part: string, options: CollectOptions): PartResult {
  const { selection, runs, remembered } = options;
  const planned = selection.tests.filter(({ test }) => test.part === part);
  const results = planned.flatMap(({ test }) => [
    ...remembered.filter(({ id }) => id === test.id),
    ...runs.filter((run) => run.test === test).map((run) => testResult(run, options)),
  ]);
  const tests = applyGates(results);
  const unsafe = unsafeProperties(tests);
  return {
    part,
    earned: tests.reduce((total, test) => total + test.earned, 0),
    possible: planned.reduce((total, { test }) => total + test.points, 0),
    assumed: selection.assumed.has(part),
    ...(unsafe.length > 0 && { unsafe }),
    tests,
    ...options.costs?.get(part),
  };
}

function inHundredths(seconds: number): number {
  return Math.round(seconds * 100) / 100;
}

type AboutRun = Pick<CollectOptions, 'code' | 'replayed' | 'reportOf'>;

/** The result of a test by itself. `applyGates` decides whether its points count. */
export function testResult(run: TestRun, options: AboutRun): TestResult {
  const { id, title, points, gate, origin } = run.test;
  const verdict = run.verdict();
  const figures = run.figures();
  const result = {
    id,
    name: title,
    points,
    earned: verdict === 'pass' ? points : 0,
    verdict,
    ...run.summary(),
    cpuSeconds: inHundredths(run.budget.usedSeconds),
    ...(origin?.isHidden === true && { hidden: true as const }),
    ...(gate === true && { gate }),
    ...(figures !== undefined && { figures }),
    ...(options.code.course.isWithoutPoints(run.test.part) && { coverage: coverageOf(run) }),
  };
  const failure = failureOf(run, options);
  return failure === undefined ? result : { ...result, failure };
}

function coverageOf(run: TestRun): Coverage {
  return { covered: run.coveragePoints.filter((point) => run.covered.has(point)), missing: run.uncovered() };
}

function failureOf(run: TestRun, { code, replayed, reportOf }: AboutRun): TestFailure | undefined {
  const smallest = run.smallestFailure;
  if (smallest === undefined) return undefined;
  const { test, earlierTest } = run;
  const clause = failedClause(run);
  const seed = test.kind === 'real' ? null : smallest.seed;
  const { verdict, property, message, cause, stack } = smallest.failure;
  // A solution could print the inputs of a hidden test.
  const printed = test.origin?.isHidden === true ? [] : (run.explanation?.printed ?? []);
  return {
    seed,
    rule: property,
    message,
    ...(verdict === 'violation' && { unsafe: showsHarm(test, smallest.failure) }),
    ...(cause && { cause }),
    ...(stack && { stack }),
    ...whereInTest(test, smallest.failure, code),
    replay: replayCommand(replayedRun(test.id, seed, replayed), code),
    docs: docsOf(test, property, code.course, cause, run.checkedCalls?.clues[0]),
    references: test.references,
    report: reportOf(run),
    eventsShrunk: run.effort === 'full' ? (run.explanation?.eventsShrunk ?? null) : null,
    ...(run.effort !== 'full' && { unshrunk: true as const }),
    ...(clause !== undefined && { clause }),
    ...(earlierTest !== undefined && { earlierTest }),
    ...(printed.length > 0 && { printed }),
  };
}

export function failedClause({ checkedCalls }: TestRun): FailedClause | undefined {
  const [first] = checkedCalls?.clues ?? [];
  return first?.kind === 'clause'
    ? {
        text: clauseText(first),
        ...first.place,
        hint: first.hint,
        given: first.given,
        values: first.comparison,
        ...(first.courseRule && { courseRule: first.courseRule }),
      }
    : undefined;
}

function replayedRun(testId: string, seed: number | null, file: string | undefined): ReplayedRun {
  if (file !== undefined) return { kind: 'file', testId, file };
  return seed === null ? { kind: 'test', testId } : { kind: 'seed', testId, seed };
}
