import type { GradedTest, SimulatedTest } from '#grader/catalogue/graded-test';
import type { ScenarioContext } from '#harness/scenario/context';
import { DATABASE_REPORTING } from '#harness/scenario/database/reporting';
import type { Detail } from '#harness/verdict/detail';

import { type Cases, runCases } from './test-case';

export { type TestCase, testCase } from './test-case';

/** The default number of seeds. It suits tests in which only election timeouts and disk latencies are random. */
const DEFAULT_SEEDS = 3;

type Required = Pick<SimulatedTest, 'title' | 'points' | 'references' | 'docsAnchor'>;

/** The fields of a test definition that have defaults. */
interface Optional extends Partial<
  Omit<SimulatedTest, keyof Required | 'run' | 'kind' | 'id' | 'part' | 'definedAt' | 'origin'>
> {
  /**
   * Whether the trace begins with the test's name. Set it in tests that record little else, so that no two tests have
   * the same trace. Default: false.
   */
  readonly recordsName?: boolean;
}

export type TestDefinition = Required & Optional & Pick<SimulatedTest, 'run'>;

/**
 * Defines a graded test that runs in the simulation. Defaults: 3 seeds, no random faults, no coverage points, the
 * database's reporting, and the limits and network of `Scenario`. The method is `simulation` if there are random
 * faults, and `scripted` otherwise. A test with one scenario has `run`, and a test with several has `cases`.
 *
 * @param name the test's name within its part; its id is `part/name`
 */
export function gradedTest(
  part: string,
  name: string,
  { recordsName = false, ...definition }: TestDefinition | (Required & Optional & Cases),
): SimulatedTest {
  // Because this function awaits the test, a stack shows where the test's own frames end.
  const run = async (context: ScenarioContext): Promise<void> => {
    if (recordsName) context.simulation.record('world', 'examine', { test: name });
    await ('cases' in definition ? runCases(context, definition) : definition.run(context));
  };
  return {
    kind: 'simulated',
    method: (definition.faults ?? []).length > 0 ? 'simulation' : 'scripted',
    id: `${part}/${name}`,
    part,
    seeds: DEFAULT_SEEDS,
    faults: [],
    coveragePoints: [],
    reporting: DATABASE_REPORTING,
    ...definition,
    definedAt: new Error(),
    run,
  };
}

/**
 * Lets the tests of a part overlook each named detail, except for the tests that are listed for it. One mistake must
 * fail at most two of those: usually the test that is about it, and one with random inputs.
 */
export function checkDetailsOnlyIn(
  strict: { readonly [Name in Detail]?: readonly GradedTest[] },
  tests: readonly GradedTest[],
): readonly GradedTest[] {
  const details = Object.keys(strict) as Detail[];
  return tests.map((test) =>
    test.kind === 'real' ? test : { ...test, overlooked: details.filter((detail) => !strict[detail]!.includes(test)) },
  );
}
