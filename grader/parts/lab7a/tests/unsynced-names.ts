/** The power fails while several changes of names are not synced, so that a later one can survive an earlier one. */
import type { ScenarioContext } from '#harness/scenario/context';

import { EngineRun } from './scenarios/model/engine-run';
import { type Shape, drawQueue, drawValue } from './scenarios/model/shape';
import { drawsOf, runWithin } from './rounds';

const STEPS = 50;

export function reorderNames(context: ScenarioContext): Promise<void> {
  return runWithin(context, { runsMax: 4, callsMax: 2000 }, async (number) => {
    const shaping = drawsOf(context, 100 + number);
    const { keys, drawBatch: drawUsual } = drawQueue(shaping);
    // A large value comes and goes, so that much garbage appears at once, and one cleanup removes several files.
    const drawBatch: Shape['drawBatch'] = (draws, step) => [
      ...drawUsual(draws, step),
      ...(draws.oneIn(6) ? [[keys[0]!, drawValue(draws, 6000)] as const] : []),
    ];
    const memoryBytes = shaping.oneOf([2048, 4096]);
    const run = new EngineRun(context, { memoryBytes, keys, writers: 1, syncOneIn: 2, readers: 0, drawBatch }, number);
    run.aimAt = () => {
      const draws = run.drawsOfStage();
      return (about, call) =>
        about.call === 'syncDirectory' && draws.below(5) < Math.min(4, run.store.directory.unsyncedNames - 1)
          ? { kind: 'power failure', call }
          : undefined;
    };
    run.faultyOpensMax = 1;
    for (let step = 1; step <= STEPS; step++) {
      run.beginStep(step);
      await run.work();
      await run.recover();
    }
    return run.store;
  });
}
