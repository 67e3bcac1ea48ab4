/** The checks of the reference that `two-sided` runs for the four labs, and `optional-labs` for the others. */
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { EDITION } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { REFERENCE_FIGURES } from '#grader/catalogue/reference-figures';
import { planWorkloads } from '#grader/costs/measure-costs';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { allStates } from '#grader/parts/scenarios/all-states';
import type { Part } from '#kit/parts';

/**
 * Whether a test is a random simulation. Such tests depend on their seed more than scripted tests do, which begin in
 * the same way with every seed.
 */
const isSimulation = (test: GradedTest): boolean => test.kind === 'simulated' && test.method === 'simulation';

function gradeReference(plans: readonly PlannedTest[], pool: GradePool): Promise<readonly TestRun[]> {
  const folders = foldersFor(findSolution('reference', EDITION), EDITION.parts, new Set());
  // Do not rerun failures to confirm and explain them. Other tests cover that.
  return runTests(pool, folders, plans, { course: EDITION, confirm: false });
}

/**
 * @param pool the caller closes it
 * @param states for each test that explores, the numbers of explored states. If one changes, then the exploration or
 *   the reference has changed
 */
export function describeReference(
  parts: readonly Part[],
  pool: GradePool,
  states: Readonly<Record<string, readonly number[]>>,
): void {
  const names = parts.map(({ name }) => name);
  const ids = CATALOGUE.filter(({ part }) => names.includes(part)).map(({ id }) => id);

  const grades = new Map<string, Promise<readonly TestRun[]>>();
  const gradeOnce = (part: string): Promise<readonly TestRun[]> => {
    if (!grades.has(part)) grades.set(part, gradeReference(select({ parts: [part] }, EDITION).tests, pool));
    return grades.get(part)!;
  };
  const gradeAll = async (): Promise<readonly TestRun[]> => (await Promise.all(names.map(gradeOnce))).flat();

  describe('the reference', () => {
    test.each(names)('passes every graded test of %s', async (name) => {
      const found = (await gradeOnce(name)).map((run) => [run.test.id, run.smallestFailure ?? 'pass']);
      const expected = CATALOGUE.filter(({ part }) => part === name).map(({ id }) => [id, 'pass']);
      expect(Object.fromEntries(found)).toEqual(Object.fromEntries(expected));
    });

    test('has the recorded figures (npx typekv figures PART records them)', async () => {
      const measured = [...(await gradeAll()), ...(await gradeReference(planWorkloads(names, EDITION), pool))];
      const otherParts = EDITION.parts.map(({ name }) => name).filter((name) => !names.includes(name));
      const others = new Set([
        ...CATALOGUE.map(({ id }) => id).filter((id) => !ids.includes(id)),
        ...planWorkloads(otherParts, EDITION).map(({ test }) => test.id),
      ]);
      const recorded = Object.entries(REFERENCE_FIGURES).filter(([id]) => !others.has(id));
      expect(Object.fromEntries(measured.map((run) => [run.test.id, run.figures()]))).toEqual(
        Object.fromEntries(recorded),
      );
    });

    test.each(Object.entries(states))('has the same states in %s as before', async (id, counts) => {
      const { covered } = (await gradeOnce(id.split('/')[0]!)).find((run) => run.test.id === id)!;
      expect([...covered].filter((point) => point.startsWith('all ')).sort()).toEqual(counts.map(allStates).sort());
    });

    // Use the last seed, because in a full grade it runs after all other seeds, so leftover state would affect it most.
    test('gives the same trace for a seed alone in a new worker as among the others', async () => {
      const simulations = (await gradeAll()).filter((run) => isSimulation(run.test));
      const lastSeeds = simulations.map(({ test, seedsPlanned }) => ({ test, firstSeed: seedsPlanned, seeds: 1 }));
      const fresh = makePool(1);
      const alone = await gradeReference(lastSeeds, fresh).finally(() => fresh.close());
      const hashesOf = (runs: readonly TestRun[]): unknown =>
        runs.map((run, i) => [run.test.id, run.runOf(lastSeeds[i]!.firstSeed)!.traceHash]);
      expect(hashesOf(alone)).toEqual(hashesOf(simulations));
      expect(alone.length).toBeGreaterThan(15);
    });

    test('gives each test a trace of its own', async () => {
      // Skip the tests without events, such as those that write directly to a disk: they all have the same empty trace.
      const hashes = (await gradeAll())
        .map((run) => run.summary())
        .filter(({ events }) => events > 0)
        .map(({ traceHash }) => traceHash);
      expect(hashes.length).toBeGreaterThan(ids.length / 2);
      expect(new Set(hashes).size).toBe(hashes.length);
    });
  });
}
