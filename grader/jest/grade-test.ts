/** Runs a graded test from jest. A student's project imports this file as `typekv/grade-test`. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

export const SOLUTION = process.env['TYPEKV_SOLUTION'] ?? 'labs';

/** @throws Error with the grader's explanation, unless the test passes */
export function gradeTest(id: string): void {
  runGrade([id.split('/')[0]!, '--test', id]);
}

/**
 * Runs the command `grade`, so the seeds, the limits, the report and the remembered failure are the same as in a
 * terminal. The call is synchronous, so only the grader's limits apply, and not jest's timeout.
 *
 * @param selection the words of the command that select the tests
 * @throws Error with the grader's explanation, unless the tests pass
 */
export function runGrade(selection: readonly string[]): void {
  const words = [join(PROJECT_ROOT, 'typekv'), 'grade', ...selection, '--solution', SOLUTION, '--no-type-check'];
  const { status, stdout, stderr, error } = spawnSync(process.execPath, words, {
    encoding: 'utf8',
    env: { ...process.env, NO_COLOR: '1' },
  });
  if (error !== undefined) throw error;
  if (status === 0) return;
  const failure = new Error(`${stdout}${stderr}`.trim());
  // Drop the stack: it points into the grader, not into the solution.
  failure.stack = failure.message;
  throw failure;
}
