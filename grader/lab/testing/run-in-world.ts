/** Runs a test of `typekv/lab` in this process, with nodes that the test writes itself. */
import type { TestOptions, World } from '#grader/lab/api';
import { collectTests, declareTest } from '#grader/lab/declare-test';
import { type RunOptions, type RunResult, runScenario } from '#harness/scenario/run-scenario';

type Body = (world: World) => Promise<void> | void;
type Options = Pick<TestOptions, 'faults'> & Partial<RunOptions>;

export function runInWorld(body: Body, { faults, ...options }: Options = {}): Promise<RunResult> {
  const [declared] = collectTests('lab1', () => declareTest('A title', { faults }, body));
  const code = { instance: () => ({ load: () => ({}) as never }) };
  return runScenario(declared!.test, { seed: 1, keepEvents: true, code, ...options });
}

/** Throws the message of the first failure among the seeds 1 to `seeds`. */
export async function passes(body: Body, { seeds = 1, ...options }: Options & { seeds?: number } = {}): Promise<void> {
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runInWorld(body, { ...options, seed });
    if (failure !== undefined) throw new Error(`seed ${seed}: ${failure.property}: ${failure.message}`);
  }
}
