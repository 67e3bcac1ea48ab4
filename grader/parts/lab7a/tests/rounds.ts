/** What the tests with a workload of batches share. */
import { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';

import { BatchWorkload } from './scenarios/batch-workload';
import { EngineStore } from './scenarios/engine-store';

const PLAN = purpose('engine test: plan');

export const ABOUT = {
  references: 'Pillai et al., All File Systems Are Not Created Equal (2014)',
  maxEvents: 1_000_000,
};

/** The draws of one stage. They do not depend on the stages that shrinking has removed. */
export function drawsOf(context: ScenarioContext, stage: number): Draws {
  return new Draws(context, PLAN, stage + 1);
}

export function begin(context: ScenarioContext): [EngineStore, BatchWorkload] {
  const draws = new Draws(context, PLAN);
  const store = new EngineStore(context, 2048 << draws.below(4));
  return [store, new BatchWorkload(context, store, draws.between(1, 3), false)];
}

/** Opens and checks the engine, unless it is open. */
export async function recover(store: EngineStore, workload: BatchWorkload): Promise<void> {
  if (!store.node.isUp && (await store.start())) await workload.checkRecovered();
}

export async function close(store: EngineStore, workload: BatchWorkload): Promise<void> {
  await store.close();
  workload.expectDurable(workload.completed, 'It was acknowledged before the engine was closed');
  store.crash();
}

/**
 * Runs `run` as parts with the numbers from 1 to `runsMax`, until they have made `callsMax` calls of `Files`. So a
 * design that makes few calls gets more runs, and a test takes about the same time for all designs.
 */
export async function runWithin(
  context: ScenarioContext,
  { runsMax, callsMax }: { readonly runsMax: number; readonly callsMax: number },
  run: (number: number) => Promise<EngineStore>,
): Promise<void> {
  let calls = 0;
  // The parts are counted to the end, so that a later part has the same number when it runs alone.
  for (let number = 1; number <= runsMax; number++)
    await context.part(async () => {
      if (calls < callsMax) calls += (await run(number)).directory.counters.calls;
    });
}
