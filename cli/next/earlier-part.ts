import {
  type WhatNextOptions,
  isUntouched,
  neededPart,
  unfinishedBefore,
  writeEarlierPart,
} from '#cli/grade/print-what-next';
import type { CoursePart } from '#grader/catalogue/course-part';
import { testResult } from '#grader/run/collect';
import { partOf } from '#grader/run/gates';
import { makePool } from '#grader/run/make-pool';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';

export interface EarlierPartOptions extends WhatNextOptions {
  readonly graded: readonly CoursePart[];
  readonly tests: readonly PlannedTest[];
  readonly workers: number | undefined;
}

/**
 * Sends the student to an earlier part, in the words of a grade. Empty if the tests need no such part.
 * @param first the failure that `next` has found
 */
export async function printEarlierPart(first: TestResult, options: EarlierPartOptions): Promise<string> {
  const { course, graded } = options;
  const part = graded.find(({ name }) => name === partOf(first.id))!;
  if (unfinishedBefore(part, options).length === 0) return '';
  // `next` stops at the first task, which may need no earlier part. On stubs, all other tests end at once.
  const results = isUntouched(part, options) ? await runAll(part, options) : [first];
  const earlier = neededPart(results, graded, course);
  return earlier === undefined ? '' : `${writeEarlierPart(part, earlier, options).join('\n')}\n`;
}

async function runAll(part: CoursePart, options: EarlierPartOptions): Promise<readonly TestResult[]> {
  const { course, folders, tests, workers } = options;
  const pool = makePool(workers);
  const plans = tests.filter(({ test }) => test.part === part.name);
  const runs = await runTests(pool, folders, plans, { course, confirm: false }).finally(() => pool.close());
  return runs.map((run) => testResult(run, { code: options, reportOf: () => null }));
}
