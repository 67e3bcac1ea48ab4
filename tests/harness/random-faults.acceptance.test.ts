/** Goal: random faults reveal a bug of a protocol that is not Raft, and the failure can be repeated and shrunk. */
import { FAULTS } from '#grader/lab/api';
import { NO_SOLUTION as code, replicatedSet } from '#grader/lab/testing/replicated-set';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { shrink } from '#harness/shrinking/shrink';

const SEEDS_MAX = 200;
const WITH_BUG = replicatedSet({ faults: FAULTS, answersEarly: true });

async function firstFailure(): Promise<RunResult> {
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    const run = await runScenario(WITH_BUG, { seed, code, keepEvents: false });
    if (run.failure !== undefined) return run;
  }
  throw new Error(`None of ${SEEDS_MAX} seeds fails.`);
}

test('correct code survives all faults, and each seed repeats its trace', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const first = await runScenario(replicatedSet({ faults: FAULTS }), { seed, code, keepEvents: false });
    const again = await runScenario(replicatedSet({ faults: FAULTS }), { seed, code, keepEvents: false });
    expect([first.failure, again.traceHash]).toEqual([undefined, first.traceHash]);
  }
});

test('a failing seed fails again in the same way, also if its events are kept', async () => {
  const first = await firstFailure();
  const again = await runScenario(WITH_BUG, { seed: first.seed, code, keepEvents: true });
  expect(first.failure?.property).toBe('Durability');
  expect([again.failure, again.traceHash]).toEqual([first.failure, first.traceHash]);
});

test('shrinking leaves only the crash that the failure needs, and few events', async () => {
  const run = await firstFailure();
  const shrunk = await shrink({ scenario: WITH_BUG, code, run, maxEvents: 200_000 });
  expect(run.faults.length).toBeGreaterThan(1);
  expect(shrunk.run.failure?.property).toBe('Durability');
  expect(shrunk.run.faults.map(({ kind }) => kind)).toEqual([expect.stringMatching(/^crash/)]);
  expect(shrunk.events).toBeLessThanOrEqual(20);
});
