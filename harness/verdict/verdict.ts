import type { Anomaly } from '#harness/verdict/anomaly';
import type { Cause, Diagnosis } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import { type DescribeSubject, type CheckSubject, currentSubject } from '#harness/verdict/subject';

/**
 * How a run ended.
 *
 * - `pass`;
 * - `violation`: a property was violated;
 * - `stuck`: no progress within the bounds of virtual time and events;
 * - `crash`: the solution threw, left a rejection unhandled, looped endlessly, exited, or used too much memory or
 *   output;
 * - `unknown`: a checker exceeded its step budget, or a file of TypeKV is missing. This is an internal error: it
 *   neither lowers the grade nor counts as a pass.
 */
export type Verdict = 'pass' | 'violation' | 'stuck' | 'crash' | 'unknown';

/** Why a run did not pass. */
export interface Failure extends Diagnosis {
  readonly verdict: Exclude<Verdict, 'pass'>;
  /** The property that was violated: `linearizability`, `durability`. For a crash its kind: `exception`. */
  readonly property: string;
  /** Describes the failure for the student, with values, keys and times. May have several lines. */
  readonly message: string;
  /** What the failed check is about. Missing if it does not say. */
  readonly subject?: CheckSubject;
  /** The client calls that violate the property, if they are known. */
  readonly operations?: readonly ClientOperation[];
  /** The transactions that violate snapshot isolation. */
  readonly anomaly?: Anomaly;
  /** The sentence of the case that has failed, if the test is a list of cases. The grader adds it. */
  readonly case?: string | undefined;
  /** The line of the test at which the run has failed. The grader adds it. */
  readonly testPlace?: TestPlace | undefined;
}

/** A line in the source of a test. */
export interface TestPlace {
  /** The path in TypeKV's folder. For an extra test, it is the path among the sources of its course. */
  readonly file: string;
  readonly line: number;
  readonly isExtra: boolean;
}

/** The property of a run that has no verdict, because its test is wrong. */
export const MISTAKE_IN_TEST = 'error in the test';

/** The property of a run that has no verdict, because its history is too hard for a checker. */
export const CHECKER_BUDGET = 'checker budget';

/** A client call, as the trace's `invoke` and `return` name it. */
export interface ClientOperation {
  readonly actor: string;
  readonly operation: number;
}

/** The maximum number of characters that a message quotes. A solution can throw or return texts of any length. */
const MAX_QUOTED = 10_000;
const MAX_MESSAGE = 2 * MAX_QUOTED;

/** Truncates a text to `length` characters, and appends its full length if it was longer. */
export function shorten(text: string, length: number = MAX_QUOTED): string {
  return text.length <= length ? text : `${text.slice(0, length)}… (${text.length} characters)`;
}

type Listener = (failure: RunFailed) => void;

let listener: Listener | undefined;

/** Ends a run with `failure`. Thrown by scenarios and checkers; never by solutions. */
export class RunFailed extends Error {
  override readonly name = 'RunFailed';
  readonly failure: Failure;
  readonly #made = true;

  constructor(failure: Failure) {
    const message = shorten(failure.message, MAX_MESSAGE);
    super(message);
    this.failure = Object.freeze({ ...failure, message });
    Object.freeze(this);
    listener?.(this);
  }

  /**
   * Whether `thrown` is a `RunFailed`. Unlike `instanceof`, this runs no code of a solution, which may have thrown a
   * proxy.
   */
  static is(thrown: unknown): thrown is RunFailed {
    return typeof thrown === 'object' && thrown !== null && #made in thrown && thrown.#made;
  }

  /**
   * Calls `hear` whenever a failure is created, until the returned function is called. This is needed because a failure
   * that is thrown inside a call from the solution may be caught by the solution.
   */
  static onMade(hear: Listener): () => void {
    const before = listener;
    listener = hear;
    return () => void (listener = before);
  }

  /**
   * Returns the first failure that is created during `run`, even if the solution catches it. The failure does not end
   * the simulation's run.
   */
  static during(run: () => void): RunFailed | undefined {
    let first: RunFailed | undefined;
    const stopHearing = RunFailed.onMade((failure) => (first ??= failure));
    try {
      run();
    } catch (error) {
      if (!RunFailed.is(error)) throw error;
    } finally {
      stopHearing();
    }
    return first;
  }
}

export function violation(
  property: Property,
  message: string,
  operations: readonly ClientOperation[] = [],
  about?: DescribeSubject,
): RunFailed {
  return new RunFailed({ verdict: 'violation', property, message, operations, ...currentSubject(about) });
}

export function stuck(message: string, cause?: Cause): RunFailed {
  return new RunFailed({ verdict: 'stuck', property: 'liveness', message, cause });
}

export function unknown(message: string): RunFailed {
  return new RunFailed({ verdict: 'unknown', property: CHECKER_BUDGET, message });
}

/** @param what the file or package of TypeKV that cannot be loaded, and why */
export function brokenInstallation(what: string): RunFailed {
  return machineProblem(
    `The installation of TypeKV is incomplete: ${what}\nYour code is not the cause. ` +
      'Delete node_modules/ and install again.',
  );
}

/** The machine prevents a run, so the run has no verdict. @param message names the cause */
export function machineProblem(message: string): RunFailed {
  return new RunFailed({ verdict: 'unknown', property: 'internal error', message });
}

/**
 * @param kind `exception`, `not implemented`, `unhandled rejection`, `forbidden call`, `output`, `exit`, `spinning`,
 *   `memory`
 */
export function crash(kind: string, message: string, diagnosis?: Diagnosis): RunFailed {
  return new RunFailed({ verdict: 'crash', property: kind, message, ...diagnosis });
}
