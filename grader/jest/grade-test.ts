/** Runs a graded test from jest. A student's project imports this file as `typekv/grade-test`. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

/**
 * Grades one test with the command `grade`, so the seeds, the limits, the report and the remembered failure are the
 * same as in a terminal. `TYPEKV_SOLUTION` names the solution; default: labs. The call is synchronous, so only the
 * grader's limits apply, and not jest's timeout.
 *
 * @throws Error with the grader's explanation, unless the test passes
 */
export function gradeTest(id: string): void {
  const solution = process.env['TYPEKV_SOLUTION'] ?? 'labs';
  const words = [join(PROJECT_ROOT, 'typekv'), 'grade', '--test', id, '--solution', solution, '--no-type-check'];
  const { status, stdout, stderr, error } = spawnSync(process.execPath, [...words, id.split('/')[0]!], {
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
