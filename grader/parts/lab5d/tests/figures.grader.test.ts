/**
 * Goal: the figures that a failure quotes are true. Method: measure the naive replicator of the page, and the
 * reference.
 */
import { NaiveReplicator } from '#harness/scenario/replicator/testing/naive-replicator';
import { codeWith } from '#harness/scenario/replicator/testing/replicator-code';
import type { ScenarioContext } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import { Replicator as Reference } from '#labs/lab5d/replicator';

import { CATCH_UP_LIMITS, catchUpFigure, measureCatchUp } from './scenarios/catch-up';
import { type FigureLimit, checkFigure, figureOf } from './scenarios/figure-limits';
import { type Measured, NETWORK, measure } from './scenarios/measure';
import { FIGURE_LIMITS } from './figures';

type ReplicatorClass = Parameters<typeof codeWith>[0];

/** Caches the runs, because several figures are measured under the same load. */
const runs = new Map<string, Promise<Measured>>();

function measured({ load }: FigureLimit, Replicator: ReplicatorClass): Promise<Measured> {
  const key = JSON.stringify([load, Replicator === NaiveReplicator]);
  if (!runs.has(key))
    runs.set(
      key,
      run((context) => measure(context, load), Replicator),
    );
  return runs.get(key)!;
}

async function run(
  measuring: (context: ScenarioContext) => Promise<Measured>,
  Replicator: ReplicatorClass,
): Promise<Measured> {
  let result: Measured | undefined;
  const scenario = {
    id: 'figures',
    faults: [],
    network: NETWORK,
    run: async (context: ScenarioContext) => void (result = await measuring(context)),
  };
  const { failure } = await runScenario(scenario, { seed: 1, code: codeWith(Replicator), keepEvents: false });
  expect(failure).toBeUndefined();
  return result!;
}

test.each(Object.entries<FigureLimit>(FIGURE_LIMITS))(
  '%s: the figures of the naive solution and of the reference are as quoted',
  async (_, limit) => {
    const [naive, reference] = [await measured(limit, NaiveReplicator), await measured(limit, Reference)];
    for (const [found, quoted] of [
      [figureOf(naive, limit), limit.naive],
      [figureOf(reference, limit), limit.reference],
    ] as const)
      expect(Math.abs(found - quoted)).toBeLessThan(quoted * 0.05);
    expect(() => checkFigure(reference, limit)).not.toThrow();
    expect(() => checkFigure(naive, limit)).toThrow(/Expected at most [\d,]+ .* per 1,000 commands, found [\d,]+\./);
  },
);

test('the figures of the reference for a follower that catches up are as quoted', async () => {
  const caughtUp = await run(async (context) => {
    const { group } = await measure(context, FIGURE_LIMITS['few-syncs'].load);
    return measureCatchUp(context, group);
  }, Reference);
  for (const figure of ['messages', 'syncs', 'milliseconds'] as const) {
    const quoted = CATCH_UP_LIMITS[figure].reference;
    expect(Math.abs(catchUpFigure(caughtUp, figure) - quoted)).toBeLessThan(quoted * 0.1);
  }
});
