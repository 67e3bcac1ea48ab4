import { adviceWithoutVerdict } from '#grader/output/no-verdict';
import { describeOmissions } from '#grader/run/explain/omissions';
import { applyGates } from '#grader/run/gates';
import type { GradeResults, TestFailure, TestResult } from '#grader/run/results';
import { MISTAKE_IN_TEST } from '#harness/verdict/verdict';
import { quantity } from '#kit/quantity';

import type { JobEnd } from './jobs/job';
import type { ClassTest, SubmissionFailure, SubmissionResult, SubmissionTest } from './results';

/** What is known of a submission before it is graded. */
export type SubmissionHead = Omit<SubmissionResult, 'state' | 'reason' | 'earned' | 'tests' | 'typeErrors'>;

/** The result of a submission that cannot be graded, or whose grading has failed. */
export function ungradedResult(
  head: SubmissionHead,
  { state, reason }: Pick<SubmissionResult, 'state' | 'reason'>,
): SubmissionResult {
  return { ...head, state, reason, earned: 0, tests: [] };
}

/**
 * The result of a submission whose job has ended, with or without results.
 *
 * @param tests the graded tests. Their points are taken from here and not from `end`, which the submission could have
 *   manipulated
 * @param dropped the ids of the tests that do not count
 */
export function gradedResult(
  head: SubmissionHead,
  tests: readonly ClassTest[],
  end: JobEnd,
  dropped: readonly string[] = [],
): SubmissionResult {
  if (end.kind === 'failed') return ungradedResult(head, { state: 'no verdict', reason: end.reason });
  const reports = new Set(end.reports.map(({ base }) => `${base}.html`));
  const found = resultsById(end.results);
  const finished = tests.flatMap((test) => {
    const result = found.get(test.id);
    return result === undefined
      ? []
      : [testOf(test, result, (report) => (reports.has(report) ? `${head.folder}/${report}` : null))];
  });
  const results = applyGates(finished);
  const open = undecided(results, dropped);
  const unknown = open.length + tests.length - results.length;
  const earned = results.reduce((sum, test) => sum + test.earned, 0);
  const [unexplained] = describeOmissions(end.omissions ?? []);
  const costs = end.results.parts.flatMap(({ part, costs }) => (costs ? [{ part, ...costs }] : []));
  const notes = { ...(unexplained && { unexplained }), ...(costs.length > 0 && { costs }) };
  if (unknown === 0) return { ...head, state: 'graded', reason: null, earned, tests: results, ...notes };
  const mistake = open.find(({ failure }) => failure?.rule === MISTAKE_IN_TEST)?.failure?.message;
  const advice = mistake?.replaceAll('\n', ' ') ?? adviceWithoutVerdict(open);
  return {
    ...head,
    state: 'no verdict',
    reason: `${quantity(unknown, 'test')} without a verdict. ${advice}`,
    earned,
    tests: results,
  };
}

/** The tests that count, but have no verdict. */
export function undecided(tests: readonly SubmissionTest[], dropped: readonly string[] = []): SubmissionTest[] {
  return tests.filter(({ id, verdict }) => verdict === 'unknown' && !dropped.includes(id));
}

function resultsById({ parts }: GradeResults): ReadonlyMap<string, TestResult> {
  return new Map(parts.flatMap((part) => part.tests).map((test) => [test.id, test]));
}

/** @param linkTo the path of a report relative to `class.json`; `null` if there is none */
function testOf(
  { id, points, gate }: ClassTest,
  result: TestResult,
  linkTo: (report: string) => string | null,
): SubmissionTest {
  const { verdict, seedsRun, events, traceHash, failure, figures } = result;
  const test = {
    id,
    verdict,
    earned: verdict === 'pass' ? points : 0,
    seedsRun,
    events,
    traceHash,
    ...(gate && { gate }),
    ...(figures && { figures }),
  };
  return failure === undefined ? test : { ...test, failure: failureOf(failure, linkTo) };
}

function failureOf(
  { seed, rule, message, unsafe, cause, clause, replay, docs, report }: TestFailure,
  linkTo: (report: string) => string | null,
): SubmissionFailure {
  return {
    seed,
    rule,
    message,
    ...(unsafe !== undefined && { unsafe }),
    ...(cause && { cause }),
    ...(clause && { clause: String(clause.text) }),
    replay,
    docs,
    report: report === null ? null : linkTo(report),
  };
}
