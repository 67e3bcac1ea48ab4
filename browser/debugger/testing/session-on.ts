import { join } from 'node:path';

import { WorkerSession } from '#browser/debugger/worker/session';
import type { DebuggedRun } from '#cli/debug/messages';
import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { loaderFor, onStart } from '#grader/worker/run-task';
import { PART_FOLDERS } from '#kit/parts';

export const REFERENCE = join(PROJECT_ROOT, 'reference');

/** The debugger's worker for a test of the course, inside the test process. */
export function sessionOn(
  testId: string,
  solution = REFERENCE,
  { seed = 1, variation = {} }: Partial<Pick<DebuggedRun, 'seed' | 'variation'>> = {},
): WorkerSession {
  const folders = Object.fromEntries(PART_FOLDERS.map((part) => [part, join(solution, part)]));
  const test = testById(testId, EDITION) as SimulatedTest;
  const code = loaderFor(folders, EDITION);
  return new WorkerSession({ course: EDITION, test, folders, code, seed, variation, onStart });
}
