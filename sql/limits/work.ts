/**
 * Counts the work of a synchronous evaluation, which nothing else can interrupt. A **step** is about the work for one
 * character. A store counts the lengths of all operands in one place, so a function that is linear in its arguments
 * needs no code for it. A function that can do more work calls `spend` in its loop.
 */
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';

export interface WorkMeter {
  /** Throws to end the evaluation. */
  spend(steps: number): void;
  /** Is told the length of each string that an operation gets. Only work that cannot pause must add these up. */
  read?(length: number): void;
}

/** A SQL server's limit for work without a pause. It is above the limits of a value and of a pattern together. */
export const STEPS_MAX = 200_000_000;
/** The steps that a slow operation, such as `REPLACE` or a comparison by a collation, needs for each character. */
export const STEPS_PER_READ = 4;

export function tooManySteps(): SqlError {
  return sqlError('ER_REGEXP_TIME_OUT', 'An expression needs too many steps for its values: use fewer or smaller ones');
}

/** Evaluation is synchronous, so at most one meter is in use at a time. */
let current: WorkMeter | undefined;

/** Reports work, if possible before it is done. The caller must be able to stop here, because it can throw. */
export function spend(steps: number): void {
  current?.spend(steps);
}

/** Reports that an operation gets a value. */
export function noteRead(value: Value): void {
  current?.read?.(stepsToRead(value));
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

class LimitedWork implements WorkMeter {
  private steps = 0;

  spend(steps: number): void {
    this.steps += steps;
    if (this.steps > STEPS_MAX) throw tooManySteps();
  }

  read(length: number): void {
    this.spend(STEPS_PER_READ * length);
  }
}

/** Evaluates expressions in a place where a SQL server cannot pause. Together they get `STEPS_MAX` steps. */
export function withoutPause<Argument, Result>(work: (argument: Argument) => Result, argument: Argument): Result {
  return current === undefined ? metered(new LimitedWork(), work, argument) : work(argument);
}

export function currentMeter(): WorkMeter | undefined {
  return current;
}

/** The steps for reading a value once. Numbers have a bounded size. */
export function stepsToRead(value: Value): number {
  return typeof value === 'string' || value instanceof Uint8Array ? 1 + value.length : 1;
}
