/**
 * The data grow far beyond the memory, and just a few old keys change. So a new version or a deletion lies several
 * levels above the value that it hides, and merges see only some of these levels.
 */
import type { ScenarioContext } from '#harness/scenario/context';

import { EngineStore } from './scenarios/engine-store';
import { DataSet } from './data-set';
import { drawsOf } from './rounds';

const [BATCHES, BATCH_SIZE] = [300, 4];

export async function growData(context: ScenarioContext): Promise<void> {
  const draws = drawsOf(context, 0);
  const store = new EngineStore(context, 2048);
  const data = new DataSet(store, 8, 100);
  const changed: number[] = [];
  await store.start();
  for (let number = 1; number <= BATCHES; number++) {
    const batch = Array.from({ length: BATCH_SIZE }, (_, i) => data.put((number - 1) * BATCH_SIZE + i));
    if (number % 4 === 0) {
      const key = draws.below(number * BATCH_SIZE);
      changed.push(key);
      batch.push(draws.oneIn(3) ? data.put(key) : data.delete(key));
    }
    await store.engine.write(batch, { sync: true });
    if (number % 100 === 0) {
      store.crash();
      await store.start();
    }
    if (number % 50 === 0) for (const key of changed) await data.checkKey(key);
  }
  await data.checkScan();
}
