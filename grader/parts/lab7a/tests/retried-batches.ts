/**
 * After a power failure, a client writes the first of its last batches again, with other values of the same lengths.
 * In any format, the new records then fit exactly in front of the remains of the old ones.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';

import { EngineRun } from './scenarios/model/engine-run';
import { type Change, drawValue, numberedKeys } from './scenarios/model/shape';
import { drawsOf } from './rounds';

const ROUNDS = 6;
const KEYS = numberedKeys(8);

export async function retryLostBatches(context: ScenarioContext): Promise<void> {
  const draws = drawsOf(context, 100);
  const length = draws.oneOf([300, 600, 1100, 4200]);
  let key = KEYS[0]!;
  const drawBatch = (values: Draws): Change[] => [[key, drawValue(values, length)]];
  const memoryBytes = 1024 * draws.oneOf([4, 64, 1024]);
  const run = new EngineRun(context, { memoryBytes, keys: KEYS, writers: 1, syncOneIn: 64, readers: 0, drawBatch }, 1);
  let step = 0;
  const write = async (keys: typeof KEYS, sync: boolean): Promise<void> => {
    for (key of keys) {
      run.beginStep(++step);
      await run.work(sync);
    }
  };
  await run.recover();
  for (let round = 0; round < ROUNDS; round++) {
    // The torn record is often the first one of its log.
    await write(draws.some(KEYS, draws.oneOf([0, 0, 0, 1, 6])), true);
    const keys = draws.some(KEYS, draws.between(2, 3));
    await write(keys, false);
    run.store.crash();
    await run.recover();
    await write(keys.slice(0, draws.oneOf([1, 1, keys.length - 1])), draws.oneIn(2));
    if (draws.oneIn(4)) await run.close();
    else run.store.crash(draws.oneIn(2) ? 'cached' : undefined);
    await run.recover();
  }
}
