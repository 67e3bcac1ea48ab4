/** Reads stay in flight while large batches make the engine move its data, reuse their space, or shrink its files. */
import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';

import { EngineRun } from './scenarios/model/engine-run';
import { type Change, type Shape, drawValue, numberedKeys } from './scenarios/model/shape';
import { drawsOf, runWithin } from './rounds';

/** The other runs of the test have lower numbers. */
const FIRST_RUN = 100;
const ROUNDS = 6;
const STEPS_PER_ROUND = 6;

type Key = Change[0];

/** The data that a run writes. */
interface Workload {
  readonly keys: readonly Key[];
  readonly valueLengthMax: number;
  /** Whether every value has the maximum length, so that a new one fits exactly into the space of an old one. */
  readonly hasEqualLengths: boolean;
}

function drawWorkload(draws: Draws): Workload {
  return {
    keys: numberedKeys(draws.oneOf([12, 24, 40])),
    valueLengthMax: draws.oneOf([100, 400, 1500, 5000]),
    hasEqualLengths: draws.oneIn(2),
  };
}

/**
 * The first batch of a round puts all keys. The second deletes or overwrites most of them, so the engine has much to
 * clean up. Each later batch does the same, or puts a single key.
 */
function drawBatch(workload: Workload, draws: Draws, step: number): Change[] {
  const { keys } = workload;
  const isFirst = step % STEPS_PER_ROUND === 0;
  const isSecond = step % STEPS_PER_ROUND === 1;
  if (isFirst) return drawPuts(workload, draws, keys);
  if (!isSecond && draws.oneIn(2)) return drawPuts(workload, draws, [draws.oneOf(keys)]);

  const changedKeys = drawMostKeys(draws, keys);
  // The second batch usually deletes, because that lets the engine shrink its files.
  const overwrites = draws.oneIn(isSecond ? 4 : 2);
  if (overwrites) return drawPuts(workload, draws, changedKeys);
  return changedKeys.map(deletion);
}

function drawPuts({ valueLengthMax, hasEqualLengths }: Workload, draws: Draws, keys: readonly Key[]): Change[] {
  return keys.map((key) => {
    const length = hasEqualLengths ? valueLengthMax : draws.below(valueLengthMax);
    return [key, drawValue(draws, length)];
  });
}

function deletion(key: Key): Change {
  return [key, undefined];
}

/** Leaves out up to a quarter of the keys: the first ones, the last ones, or random ones. */
function drawMostKeys(draws: Draws, keys: readonly Key[]): readonly Key[] {
  const leftOut = draws.between(1, keys.length / 4);
  const randomKeys = draws.some(keys, keys.length - leftOut);
  return draws.oneOf([keys.slice(leftOut), keys.slice(0, -leftOut), randomKeys]);
}

/** One engine, which gets one batch per step. */
class HeldReadsRun {
  readonly engine: EngineRun;
  /** Rounds count from 1. */
  private nextStep = STEPS_PER_ROUND;

  constructor(context: ScenarioContext, number: number) {
    const shapeDraws = drawsOf(context, number);
    const workload = drawWorkload(shapeDraws);
    const shape: Shape = {
      memoryBytes: shapeDraws.oneOf([2048, 8192]),
      keys: workload.keys,
      writers: 1,
      syncOneIn: 2,
      readers: 0,
      drawBatch: (draws, step) => drawBatch(workload, draws, step),
    };
    this.engine = new EngineRun(context, shape, number);
  }

  async run(): Promise<void> {
    await this.engine.recover();
    for (let round = 1; round <= ROUNDS; round++) await this.holdReadsInRound(round);
    // These lengths let the engine close after batches of each kind.
    for (let steps = 1; steps <= STEPS_PER_ROUND; steps++) await this.closeDuringSnapshot(steps);
  }

  private async holdReadsInRound(round: number): Promise<void> {
    const { engine } = this;
    const firstStep = round * STEPS_PER_ROUND;
    await this.writeUntil(firstStep + 1);

    // An older snapshot delays the cleanup of the second batch until the reads have begun.
    const hasOlderSnapshot = !engine.draws.oneIn(3);
    if (hasOlderSnapshot) await engine.checkSnapshot(() => this.writeUntil(firstStep + 2));

    const closesSnapshotEarly = engine.draws.oneIn(4);
    await engine.checkHeldReads(closesSnapshotEarly, () => this.writeUntil(firstStep + STEPS_PER_ROUND));
  }

  /** Closes the engine after some more steps, while a snapshot still needs its old files. Then opens it again. */
  private async closeDuringSnapshot(steps: number): Promise<void> {
    await this.engine.checkSnapshot(async () => {
      await this.writeUntil(this.nextStep + steps);
      await this.engine.close();
    });
    await this.engine.recover();
  }

  /** @param endStep the first step that does not run */
  private async writeUntil(endStep: number): Promise<void> {
    while (this.nextStep < endStep) {
      this.engine.beginStep(this.nextStep++);
      await this.engine.work();
    }
  }
}

export function holdReads(context: ScenarioContext): Promise<void> {
  return runWithin(context, { runsMax: 4, callsMax: 2000 }, async (number) => {
    const heldReads = new HeldReadsRun(context, FIRST_RUN + number);
    await heldReads.run();
    return heldReads.engine.store;
  });
}
