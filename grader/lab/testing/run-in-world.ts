/** Runs a test of `typekv/lab` in this process, with nodes that the test writes itself. */
import type { TestOptions, World } from '#grader/lab/api';
import { collectTests, declareTest } from '#grader/lab/declare-test';
import { standInFor } from '#grader/lab/solution-module';
import { type RunOptions, type RunResult, runScenario } from '#harness/scenario/run-scenario';

type Body = (world: World) => Promise<void> | void;
type Options = Pick<TestOptions, 'faults'> & Partial<RunOptions>;

const solution: Record<string, unknown> = {};

/** Makes a function an export of the solution, and returns what a test gets if it imports that. */
export function ofSolution<Exported>(exported: Exported): Exported {
  const name = `export${Object.keys(solution).length}`;
  solution[name] = exported;
  return standInFor('#labs/tiny/node')[name] as Exported;
}

export function runInWorld(body: Body, { faults, ...options }: Options = {}): Promise<RunResult> {
  const [declared] = collectTests('lab1', () => declareTest('A title', { faults }, body));
  const code = { instance: () => ({ load: () => solution as never }) };
  return runScenario(declared!.test, { seed: 1, keepEvents: true, code, ...options });
}

/** Throws the message of the first failure among the seeds 1 to `seeds`. */
export async function passes(body: Body, { seeds = 1, ...options }: Options & { seeds?: number } = {}): Promise<void> {
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runInWorld(body, { ...options, seed });
    if (failure !== undefined) throw new Error(`seed ${seed}: ${failure.property}: ${failure.message}`);
  }
}

/** The property of the first failure among the seeds 1 to `seeds`; `undefined` if all pass. */
export async function brokenProperty(body: Body, seeds = 1, options: Options = {}): Promise<string | undefined> {
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runInWorld(body, { ...options, seed });
    if (failure !== undefined) return failure.property;
  }
  return undefined;
}
