import { RunFailed } from '#harness/verdict/verdict';

import type { Call, Clause, Effect } from './contract';

const PASSES_ERROR: Clause = {
  broken: 'did not reject with the error that it had got',
  hint: 'The caller decides whether to try again, and tells its client why it waits. How does it learn of this error?',
};

/**
 * Checks that a function rejects with the error of an operation that has failed. If several have failed, any of their
 * errors is right.
 */
export class PassedErrors {
  private readonly failed = new Map<unknown, Effect>();

  /** @param isComplete whether this result does not depend on the operations that have failed. Default: never */
  constructor(call: Call, isComplete: (result: unknown) => boolean = () => false) {
    const check = (holds: boolean, yours: () => string): void => {
      const [first] = this.failed;
      if (first === undefined) return;
      const [error, effect] = first;
      call.check(holds, PASSES_ERROR, () => ({ ending: [`rejects with ${String(error)}`, yours()] }), effect);
    };
    call.onReturn((result) => check(isComplete(result), () => 'returns'));
    call.onThrow((error) =>
      check(this.failed.has(error) || RunFailed.is(error), () => `rejects with another error: ${String(error)}`),
    );
  }

  get hasFailed(): boolean {
    return this.failed.size > 0;
  }

  /** @param mustPass selects the errors that count. The verdict of a test's check never does */
  follow(effect: Effect, mustPass: (error: unknown) => boolean = () => true): void {
    effect.onThrow((error) => {
      if (!RunFailed.is(error) && mustPass(error) && !this.failed.has(error)) this.failed.set(error, effect);
    });
  }
}
