/**
 * Counts the work of a synchronous evaluation, which nothing else can interrupt. A **step** is about the work for one
 * character. A store counts the lengths of all operands in one place, so a function that is linear in its arguments
 * needs no code for it. A function that can do more work calls `spend` in its loop.
 */
import type { Value } from '#kit/sql/value';

export interface WorkMeter {
  /** Throws to end the evaluation. */
  spend(steps: number): void;
}

/** Evaluation is synchronous, so at most one meter is in use at a time. */
let current: WorkMeter | undefined;

/** Reports work, if possible before it is done. The caller must be able to stop here, because it can throw. */
export function spend(steps: number): void {
  current?.spend(steps);
}

/** Calls a synchronous function, and reports its work to `meter`. */
export function metered<Argument, Result>(
  meter: WorkMeter,
  work: (argument: Argument) => Result,
  argument: Argument,
): Result {
  const outer = current;
  current = meter;
  try {
    return work(argument);
  } finally {
    current = outer;
  }
}

/** Calls a synchronous function that has its own limit of steps. They count for the enclosing meter, too. */
export function withStepLimit<Result>(stepsMax: number, tooMany: () => Error, work: () => Result): Result {
  const outer = current;
  let stepsLeft = stepsMax;
  const meter: WorkMeter = {
    spend(steps) {
      outer?.spend(steps);
      stepsLeft -= steps;
      if (stepsLeft < 0) throw tooMany();
    },
  };
  return metered(meter, work, undefined);
}

export function currentMeter(): WorkMeter | undefined {
  return current;
}

/** The steps for reading a value once. Numbers have a bounded size. */
export function stepsToRead(value: Value): number {
  return typeof value === 'string' || value instanceof Uint8Array ? 1 + value.length : 1;
}
