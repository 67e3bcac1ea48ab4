import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';

import type { Program, Values } from './program';

/** One transaction, as its client saw it. */
export interface TransactionView {
  readonly program: Program;
  readonly startTimestamp: bigint | undefined;
  /** The values that the transaction read before it ended, or before its client crashed. */
  readonly read: Values;
  /** The outcome that the client knows; `undefined` if it crashed before. */
  readonly outcome: CommitOutcome | undefined;
}

export type Explanation = 'serial order' | 'write skew';

/** A transaction, and whether its writes have taken effect: all of them or none. */
interface Ended extends TransactionView {
  readonly hasCommitted: boolean;
}

/**
 * Searches by brute force for an execution that explains the reads of two transactions and the final values. It tries
 * both orders, and both commit and abort for a transaction whose client crashed.
 *
 * @returns `undefined` if there is no explanation, which means that snapshot isolation was violated
 */
export function explain(
  before: Values,
  [left, right]: readonly [TransactionView, TransactionView],
  after: Values,
): Explanation | undefined {
  const ends = endsOf(before, left).flatMap((first) => endsOf(before, right).map((second) => [first, second] as const));
  if (
    ends.some(([first, second]) => isSerial(before, [first, second], after) || isSerial(before, [second, first], after))
  )
    return 'serial order';
  return ends.some((both) => isWriteSkew(before, both, after)) ? 'write skew' : undefined;
}

function endsOf(before: Values, transaction: TransactionView): Ended[] {
  const { outcome, read } = transaction;
  const hasReadAll = Object.keys(before).every((key) => key in read);
  const isPossible = (hasCommitted: boolean): boolean =>
    outcome === undefined ? !hasCommitted || hasReadAll : (outcome.kind === 'committed') === hasCommitted;
  return [true, false].filter(isPossible).map((hasCommitted) => ({ ...transaction, hasCommitted }));
}

/** Whether the results are those of one transaction after the other, in this order. */
function isSerial(before: Values, [first, second]: readonly [Ended, Ended], after: Values): boolean {
  if (hasEndedBefore(second, first)) return false;
  const between = applied(before, first);
  return isPartOf(first.read, before) && isPartOf(second.read, between) && isPartOf(after, applied(between, second));
}

function hasEndedBefore({ outcome }: Ended, { startTimestamp }: Ended): boolean {
  const committedAt = outcome?.kind === 'committed' ? outcome.commitTimestamp : undefined;
  return committedAt !== undefined && startTimestamp !== undefined && committedAt < startTimestamp;
}

/**
 * Whether the results are write skew: both transactions read the initial values and wrote disjoint keys. Snapshot
 * isolation allows this (Berenson et al., 1995, section 4.2).
 */
function isWriteSkew(before: Values, [left, right]: readonly [Ended, Ended], after: Values): boolean {
  if (!left.hasCommitted || !right.hasCommitted || hasEndedBefore(left, right) || hasEndedBefore(right, left))
    return false;
  const written = Object.keys(right.program.writes(right.read));
  const areDisjoint = Object.keys(left.program.writes(left.read)).every((key) => !written.includes(key));
  return (
    areDisjoint &&
    isPartOf(left.read, before) &&
    isPartOf(right.read, before) &&
    isPartOf(after, applied(applied(before, left), right))
  );
}

function applied(values: Values, { program, read, hasCommitted }: Ended): Values {
  return hasCommitted ? { ...values, ...program.writes(read) } : values;
}

function isPartOf(part: Values, values: Values): boolean {
  return Object.entries(part).every(([key, value]) => values[key] === value);
}
