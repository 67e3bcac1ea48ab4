/**
 * Lets a SQL server pause within one row. A synchronous function cannot wait, so a slow evaluation is abandoned, and
 * starts again after the pause. A journal makes the second attempt quick: each **checkpoint** that has finished returns
 * its recorded result. An operation must be a checkpoint if it can be slow, as one on strings can, or if repeating it
 * would change something, as with `RAND()` and `:=`.
 */
import type { Row } from '#kit/sql/value';

import { STEPS_MAX, type WorkMeter, currentMeter, metered, tooManySteps } from './work';

type Evaluate<Result> = (row: Row) => Result;

/** Starting again repeats a little work, so a slice within a row is longer than one between rows. */
const SLICE_MS = 20;

/** Unwinds an evaluation. It never leaves this module. */
const PAUSE = new Error('the evaluation pauses');

/** The part of an `Interruption` that is needed here. */
export interface Pausable {
  readonly isDue: boolean;
  now(): number;
  pause(): Promise<void>;
}

/** The evaluation of one row. */
class SlicedEvaluation implements WorkMeter {
  /** The finished checkpoints, in order. A checkpoint replaces those inside of it, so their memory is free again. */
  private readonly journal: { readonly key: object; readonly result: unknown }[] = [];
  /** How many entries of the journal this attempt has passed. */
  private position = 0;
  private steps = 0;
  private sliceEndMs: number | undefined;

  constructor(private readonly thread: Pausable) {}

  get isRepeating(): boolean {
    return this.position < this.journal.length;
  }

  spend(steps: number): void {
    this.steps += steps;
    if (this.steps > STEPS_MAX) throw tooManySteps();
  }

  pass<Result>(key: object, evaluate: Evaluate<Result>, row: Row): Result {
    const { journal, position: start } = this;
    if (this.isRepeating && journal[start]!.key === key) return this.recorded() as Result;
    const result = evaluate(row);
    if (journal.length > start) journal.length = start;
    this.position = journal.push({ key, result });
    this.steps = 0;
    // The slice begins at the first checkpoint, so a row without one never reads the clock.
    const nowMs = this.thread.now();
    this.sliceEndMs ??= nowMs + SLICE_MS;
    if (nowMs >= this.sliceEndMs) throw PAUSE;
    return result;
  }

  private recorded(): unknown {
    const { result } = this.journal[this.position++]!;
    if (!this.isRepeating) this.sliceEndMs = this.thread.now() + SLICE_MS;
    return result;
  }

  async resume<Result>(evaluate: Evaluate<Result>, row: Row): Promise<Result> {
    for (;;) {
      await this.thread.pause();
      this.position = 0;
      try {
        return metered(this, evaluate, row);
      } catch (error) {
        if (error !== PAUSE) throw error;
      }
    }
  }
}

/**
 * @param evaluate can be abandoned at any checkpoint, and is then called again
 * @returns a promise only if the evaluation has paused, because awaiting one for each row would be slow
 */
export function evaluateInSlices<Result>(
  thread: Pausable,
  evaluate: Evaluate<Result>,
  row: Row,
): Result | Promise<Result> {
  const evaluation = new SlicedEvaluation(thread);
  try {
    return metered(evaluation, evaluate, row);
  } catch (error) {
    if (error !== PAUSE) throw error;
    return evaluation.resume(evaluate, row);
  }
}

/**
 * Calls `evaluate` as a checkpoint.
 * @param key identifies the checkpoint. It must be the same object in each attempt
 */
export function passCheckpoint<Result>(key: object, evaluate: Evaluate<Result>, row: Row): Result {
  const meter = currentMeter();
  return meter instanceof SlicedEvaluation ? meter.pass(key, evaluate, row) : evaluate(row);
}

/** Makes each call of a function a checkpoint. */
export function checkpoint<Result>(evaluate: Evaluate<Result>): Evaluate<Result> {
  return (row) => passCheckpoint(evaluate, evaluate, row);
}

/** Whether the evaluation is repeating what it did before its pause. */
export function isRepeating(): boolean {
  const meter = currentMeter();
  return meter instanceof SlicedEvaluation && meter.isRepeating;
}
