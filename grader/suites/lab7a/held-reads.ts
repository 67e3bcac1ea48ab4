/** Reads stay in flight while large batches make the engine move its data, reuse their space, or shrink its files. */
import type { Draws } from '#grader/scenarios/draws';
import { EngineRun } from '#grader/scenarios/engine/model/engine-run';
import { type Change, drawValue, numberedKeys } from '#grader/scenarios/engine/model/shape';
import type { ScenarioContext } from '#harness/scenario/context';

import { drawsOf, runWithin } from './rounds';

/** The other runs of the test have lower numbers. */
const FIRST_RUN = 100;
const ROUNDS = 6;
const STEPS_PER_ROUND = 6;

async function runRounds(context: ScenarioContext, number: number): Promise<EngineRun> {
  const shaping = drawsOf(context, number);
  const keys = numberedKeys(shaping.oneOf([12, 24, 40]));
  const length = shaping.oneOf([100, 400, 1500, 5000]);
  const hasEqualLengths = shaping.oneIn(2);
  // A round puts all keys, and then mostly deletes or overwrites most of them. Batches of any kind follow.
  const drawBatch = (draws: Draws, step: number): Change[] => {
    const put = (key: Change[0]): Change => [key, drawValue(draws, hasEqualLengths ? length : draws.below(length))];
    const position = step % STEPS_PER_ROUND;
    if (position === 0) return keys.map(put);
    if (position > 1 && draws.oneIn(2)) return [put(draws.oneOf(keys))];
    const kept = draws.between(1, keys.length / 4);
    const most = draws.oneOf([keys.slice(kept), keys.slice(0, -kept), draws.some(keys, keys.length - kept)]);
    return draws.oneIn(position === 1 ? 4 : 2) ? most.map(put) : most.map((key) => [key, undefined]);
  };
  const memoryBytes = shaping.oneOf([2048, 8192]);
  const run = new EngineRun(context, { memoryBytes, keys, writers: 1, syncOneIn: 2, readers: 0, drawBatch }, number);
  let step = STEPS_PER_ROUND;
  const workUntil = async (end: number): Promise<void> => {
    while (step < end) {
      run.beginStep(step++);
      await run.work();
    }
  };
  await run.recover();
  for (let round = 1; round <= ROUNDS; round++) {
    const first = round * STEPS_PER_ROUND;
    await workUntil(first + 1);
    // An older snapshot delays the cleanup of the second batch until the reads have begun.
    if (!run.draws.oneIn(3)) await run.checkSnapshot(() => workUntil(first + 2));
    await run.checkHeldReads(run.draws.oneIn(4), () => workUntil(first + STEPS_PER_ROUND));
  }
  // The engine closes while a snapshot keeps old files, after batches of each kind.
  for (let count = 1; count <= STEPS_PER_ROUND; count++) {
    await run.checkSnapshot(() => workUntil(step + count).then(() => run.close()));
    await run.recover();
  }
  return run;
}

export function holdReads(context: ScenarioContext): Promise<void> {
  return runWithin(
    context,
    { runsMax: 4, callsMax: 2000 },
    async (number) => (await runRounds(context, FIRST_RUN + number)).store,
  );
}
