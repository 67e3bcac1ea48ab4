import { type AddressProblem, withProblems } from '#cluster/client/connection-problem';

/**
 * The transaction could not commit in time, for example because others write the same keys again and again. It has no
 * effect.
 */
export class NotCommitted extends Error {
  override readonly name = 'NotCommitted';
}

/**
 * Adds advice to the reason of the last attempt, when a transaction has been retried until its timeout. Transactions
 * are optimistic: the first commit wins, and the clients have no common queue.
 */
export function withAdviceForLoser(reason: string): string {
  return (
    `${reason}. If other clients keep writing the same data, a slow transaction can lose every attempt: ` +
    'make it shorter, split it, or let the others pause'
  );
}

/** A write got no answer. It may have taken effect, or may still do so. Read the data before you write again. */
export class OutcomeUnknown extends Error {
  override readonly name = 'OutcomeUnknown';
}

/** An `OutcomeUnknown` that knows why there was no answer. Its message names the causes. */
export class UnansweredWrite extends OutcomeUnknown {
  constructor(
    what: 'write' | 'commit',
    readonly problems: readonly AddressProblem[] = [],
  ) {
    super(withProblems(`the ${what} has no answer: it may have taken effect`, problems));
  }
}

/** The cluster has no scheduler, so nothing issues timestamps. */
export class NoTransactions extends Error {
  override readonly name = 'NoTransactions';

  constructor() {
    super('this cluster has no transactions: it runs a solution without lab3, so it has no scheduler');
  }
}
