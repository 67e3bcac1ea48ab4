/**
 * Goal: by trying other decisions, the search finds a bug that the seed's unchanged run does not reveal. It finds
 * nothing in correct code.
 */
import type { Searched } from '#cli/debug/messages';
import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { NO_SOLUTION, replicatedSet } from '#grader/lab/testing/replicated-set';
import { runScenario } from '#harness/scenario/run-scenario';
import type { DecisionAt } from '#harness/simulation/decisions/decision';

import { WorkerSession } from './session';
import { shorten } from './shorten';

const CORRECT = replicatedSet({ faults: ['crash'] });
const WITH_BUG = replicatedSet({ faults: ['crash'], answersEarly: true });
const NO_FAULTS = { faults: [] };
const SEED = 2;

function search(test: SimulatedTest, maxRuns: number): Promise<Searched> {
  const session = new WorkerSession({
    course: EDITION,
    test,
    folders: {},
    code: NO_SOLUTION,
    seed: SEED,
    variation: NO_FAULTS,
  });
  return session.answer({ kind: 'search', step: 20, decisions: [], maxRuns }) as Promise<Searched>;
}

test('a violation is found with the decisions that lead to it', async () => {
  const run = (variation: object): ReturnType<typeof runScenario> =>
    runScenario(WITH_BUG, {
      seed: SEED,
      code: NO_SOLUTION,
      keepEvents: false,
      variation: { ...NO_FAULTS, ...variation },
    });
  expect((await run({})).failure).toBeUndefined();
  const { found } = await search(WITH_BUG, 300);
  const { failure, events } = await run({ decisions: found!.decisions });
  expect(found).toMatchObject({ step: events, end: { verdict: 'violation', property: failure!.property } });
});

test('in correct code nothing is found, and the answer says how much was tried', async () => {
  const { found, runs, states, depth } = await search(CORRECT, 25);
  expect([found, runs, depth]).toEqual([undefined, 25, 0]);
  expect(states).toBeGreaterThan(15);
});

test('decisions that a failure does not need are left out', async () => {
  const { found } = await search(WITH_BUG, 300);
  const last = found!.decisions.at(-1)!.step;
  const needless: DecisionAt[] = [
    { step: 2, do: 'pause', store: 3 },
    { step: 3, do: 'resume', store: 3 },
  ];
  const all = [
    ...needless,
    ...found!.decisions.map((decision) => ({ ...decision, step: decision.step + needless.length })),
  ];
  const options = { seed: SEED, code: NO_SOLUTION, variation: NO_FAULTS };
  const failed = await runScenario(WITH_BUG, {
    ...options,
    keepEvents: false,
    variation: { ...NO_FAULTS, decisions: all },
  });
  expect(failed.failure).toBeDefined();
  const kept = await shorten(WITH_BUG, options, all, failed);
  expect(kept.length).toBeLessThanOrEqual(found!.decisions.length);
  expect(kept.at(-1)!.step).toBeLessThanOrEqual(last);
});
