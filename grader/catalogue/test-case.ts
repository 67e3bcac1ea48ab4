import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import { milestones } from '#harness/simulation/milestones';

/** One scenario of a test that has several. Create it with `testCase`. */
export interface TestCase extends CaseOptions<unknown> {
  readonly title: string;
  readonly run: (context: ScenarioContext, item: never) => unknown;
  /** Its stack leads to the call of `testCase`. */
  readonly origin: Error;
}

export interface CaseOptions<Item> {
  /** The case runs once for each item, which is the second argument of its function. Default: it runs once. */
  readonly each?: readonly Item[];
  /** The case is skipped while this setting has its default. Default: it runs with all settings. */
  readonly onlyWith?: Setting;
  /** Overrides `Cases.casesAreParts` for this case. */
  readonly isPart?: boolean;
}

/** The fields of a test that is a list of cases. */
export interface Cases {
  /** Lists the cases in the order in which they run. It may first set up what several of them share. */
  readonly cases: (context: ScenarioContext) => readonly TestCase[] | Promise<readonly TestCase[]>;
  /**
   * Whether each run of a case is a `context.part`, so that a shrunk run has only the failing one. Replay files store
   * the number of a part, so a change of this option breaks the stored ones. Default: true.
   */
  readonly casesAreParts?: boolean;
}

/**
 * @param title one sentence that says what the case expects. A failure shows it instead of the test's title
 * @param run a function with the steps of the case. A failure names the line of this function that made the check
 */
export function testCase<Item = undefined>(
  title: string,
  run: (context: ScenarioContext, item: Item) => unknown,
  options: CaseOptions<Item> = {},
): TestCase {
  return { title, run, origin: new Error(), ...options };
}

export async function runCases(context: ScenarioContext, { cases, casesAreParts = true }: Cases): Promise<void> {
  for (const listed of await cases(context)) {
    const { each = [undefined], isPart = casesAreParts } = listed;
    for (const item of each) {
      // A skipped part keeps its number. So shrinking can reset the setting of one case, and still select a later one.
      const run = (): Promise<void> => runCase(context, listed, item);
      await (isPart ? context.part(run) : run());
    }
  }
}

async function runCase(context: ScenarioContext, listed: TestCase, item: unknown): Promise<void> {
  const { title, run, origin, onlyWith } = listed;
  if (onlyWith !== undefined && context.setting(onlyWith) === onlyWith.default) return;
  // If a clause breaks in several cases, the failure must show a call of the last one, even if that is not a part.
  milestones.subjects++;
  if (!context.simulation.hasFailed) context.runningCase = { title, functionName: run.name, origin };
  await run(context, item as never);
  if (!context.simulation.hasFailed) context.runningCase = undefined;
}
