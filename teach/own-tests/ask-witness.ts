import { print } from '#cli/print';
import { asStep, showProgress } from '#cli/progress/progress';
import type { Course } from '#grader/catalogue/course';
import { type GradePool, makePool } from '#grader/run/make-pool';
import type { PlannedTest } from '#grader/run/plan/plan';
import { Witness } from '#grader/run/witness';

/**
 * Runs the instructor's solution on the instructor's tests among `tests`, and prints those that it does not pass.
 *
 * @param advice what follows from such a test for this command
 */
export async function askWitness(
  { course, tests }: { readonly course: Course; readonly tests: readonly PlannedTest[] },
  flags: { readonly course?: string; readonly workers?: number },
  advice: string,
): Promise<Witness> {
  let pool: GradePool | undefined;
  const findOptions = flags.course === undefined ? [] : ['--course', flags.course];
  const witness = new Witness(course.with({ findOptions }), () => (pool ??= startPool(flags.workers)));
  await asStep(() => Promise.all(tests.map((plan) => witness.fails(plan)))).finally(() => pool?.close());
  if (witness.hasFailed) print([...witness.describe(), advice, ''].join('\n'));
  return witness;
}

function startPool(workers: number | undefined): GradePool {
  showProgress('Running your tests on your solution');
  return makePool(workers);
}
