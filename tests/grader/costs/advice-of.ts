import { EDITION } from '#grader/catalogue/course';
import { type MeasureOptions, measureCosts, planWorkloads } from '#grader/costs/measure-costs';
import type { GradePool } from '#grader/run/make-pool';
import type { CostAdvice, Gain, TestResult } from '#grader/run/results';
import type { PartFolders } from '#grader/worker/task';

export interface Measured {
  readonly advice: Readonly<Record<string, CostAdvice>>;
  readonly gains: readonly Gain[];
  /** The workloads that did not run to their end, each with its message. */
  readonly failures: readonly (readonly [string, string])[];
  readonly results: readonly TestResult[];
}

/** The parts in these folders that have workloads. */
export function measuredParts(folders: readonly string[]): string[] {
  const names = EDITION.parts.filter(({ folder }) => folders.includes(folder)).map(({ name }) => name);
  return names.filter((name) => planWorkloads([name], EDITION).length > 0);
}

/** Whether the workload with this id looks for kept objects. */
export function countsKeptObjects(id: string): boolean {
  return id.includes('/costs/kept');
}

/**
 * Runs only the measurements of the parts, without their graded tests.
 * @param isWanted gets the id of each workload
 */
export async function measureOnly(
  pool: GradePool,
  folders: PartFolders,
  parts: readonly string[],
  isWanted: (id: string) => boolean = () => true,
): Promise<Measured> {
  // A workload with a known result does not run, and one without a verdict gives no advice.
  const known: MeasureOptions['known'] = {
    of: ({ test: { id } }) => (isWanted(id) ? undefined : ({ id, verdict: 'unknown' } as TestResult)),
  };
  const code = { course: EDITION, solution: { name: 'measured', folder: '' }, assumed: new Set<string>() };
  const results: TestResult[] = [];
  const cache = { save: (_: unknown, measured: readonly TestResult[]) => void results.push(...measured) };
  const found = [...(await measureCosts(parts, { pool, folders, code, known, cache }))];
  const advice = found.flatMap(([part, { costs }]) => (costs ? [[part, costs] as const] : []));
  const gains = found.flatMap(([, ofPart]) => ofPart.gains ?? []);
  const failures = results.flatMap(({ id, failure }) =>
    failure === undefined ? [] : [[id, failure.message] as const],
  );
  return { advice: Object.fromEntries(advice), gains, failures, results };
}
