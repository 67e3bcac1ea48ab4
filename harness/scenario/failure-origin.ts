import { type PrintedFrame, stackFramesIn } from '#harness/trace/stack-frame';
import type { RunFailed } from '#harness/verdict/verdict';

/** One of several scenarios that a run goes through. */
export interface NamedCase {
  /** One sentence that says what the case expects. */
  readonly title: string;
  /** The name of the function with its steps. */
  readonly functionName: string;
  /** Its stack leads to the place at which the case is listed. */
  readonly origin: Error;
}

/** Shows where in its scenario a run has failed. It has no errors, because an error keeps the whole run in memory. */
export interface FailureOrigin {
  /** The stack of the solution's exception, if there was one, and then the stack in which the failure was created. */
  readonly stacks: readonly (readonly PrintedFrame[])[];
  readonly case?: (Omit<NamedCase, 'origin'> & { readonly listing: readonly PrintedFrame[] }) | undefined;
}

export function originOf(error: RunFailed, runningCase?: NamedCase): FailureOrigin {
  const stacks = [error.failure.stack ?? [], framesOf(error)];
  // Node reports an unhandled rejection late, when a later case may have begun.
  if (runningCase === undefined || error.failure.property === 'unhandled rejection') return { stacks };
  const { origin, ...names } = runningCase;
  return { stacks, case: { ...names, listing: framesOf(origin) } };
}

export function framesOf(error: Error | undefined): readonly PrintedFrame[] {
  return stackFramesIn(error?.stack ?? '');
}
