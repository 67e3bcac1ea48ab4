import { CpuBudget } from '#harness/workers/pool/cpu-budget';
import type { SubmitOptions } from '#harness/workers/pool/worker-pool';

import type { PlannedTest } from './plan/plan';

/** The CPU budget of one test with its default seeds, in seconds. It covers all runs and shrinking. */
const CPU_SECONDS_PER_TEST = 300;

/** The CPU budget of one grade with the default seeds, in seconds. */
const CPU_SECONDS_PER_GRADE = 3_600;

/** Returns the CPU budget of a grade. It grows in proportion if more than the default seeds are planned. */
export function gradeBudget(planned: readonly PlannedTest[]): CpuBudget {
  return new CpuBudget('grade', CPU_SECONDS_PER_GRADE * Math.max(1, ...planned.map(shareOfSeeds)));
}

/** The CPU budget of all measurements of costs in one grade, in seconds. The reference needs about three. */
const CPU_SECONDS_FOR_COSTS = 60;

/** The measurements have their own budget, so that they never take time from a test. */
export function costsBudget(): CpuBudget {
  return new CpuBudget('grade', CPU_SECONDS_FOR_COSTS);
}

export function testBudget(plan: PlannedTest, whole?: CpuBudget): CpuBudget {
  return new CpuBudget('test', CPU_SECONDS_PER_TEST * Math.max(1, shareOfSeeds(plan)), whole);
}

/**
 * Limits of CPU time, in seconds. A guess or a preview limits itself by counting, and normally needs about one second.
 * These limits only end a worker that has run into an endless loop.
 */
const [URGENT_CPU_SECONDS_MAX, URGENT_SPIN_CPU_SECONDS_MAX] = [20, 2];

/** The options of a short task that runs ahead of all waiting tests, with a CPU budget of its own. */
export function urgently(): SubmitOptions<number> & { readonly budget: CpuBudget } {
  const budget = new CpuBudget('test', URGENT_CPU_SECONDS_MAX);
  return { budget, spinCpuSeconds: () => URGENT_SPIN_CPU_SECONDS_MAX, order: -1 };
}

function shareOfSeeds({ test, seeds }: PlannedTest): number {
  return test.kind === 'real' ? 1 : seeds / test.seeds;
}
