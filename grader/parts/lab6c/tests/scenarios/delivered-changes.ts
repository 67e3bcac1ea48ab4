import { check } from '#harness/scenario/check';
import { equalBytes } from '#kit/bytes';
import type { Change, ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import { printTimestamp } from '#kit/timestamp';
import {
  describeChange,
  describeTransaction,
  isSameTransaction,
} from '#grader/parts/scenarios/changes/committed-changes';

import { hasWrongTransactions } from './feed-harm';
import type { RegionAnswers } from './region-answers';

const PROPERTY = 'whole feed';

/** Records the transactions that a change feed has delivered, across all restarts of its reader. */
export class DeliveredChanges {
  private readonly transactions: ChangedTransaction[] = [];
  /** Each resolved timestamp that the feed reported, with the number of transactions it had delivered by then. */
  private readonly marks: { readonly count: number; readonly resolved: bigint }[] = [];

  /** The timestamp from which the reader resumes after a restart. */
  get position(): bigint {
    return this.marks.at(-1)?.resolved ?? 0n;
  }

  add({ transactions, resolved }: ResolvedChanges): void {
    const { position } = this;
    check(
      resolved >= position,
      PROPERTY,
      () =>
        `The feed was complete up to ${printTimestamp(position)}. ` +
        `Expected that this timestamp never decreases, found ${printTimestamp(resolved)}.`,
    );
    this.transactions.push(...transactions);
    this.marks.push({ count: this.transactions.length, resolved });
  }

  /**
   * Checks that a copy built from the feed equals the source at each resolved timestamp.
   * @param committed all transactions of the source
   * @param answers the responses that the regions sent to the readers
   */
  check(committed: readonly ChangedTransaction[], answers: RegionAnswers): void {
    let [at, next] = [0, 0];
    for (const { count, resolved } of this.marks) {
      while (next < committed.length && committed[next]!.commitTimestamp <= resolved) next++;
      for (; at < Math.max(count, next); at++) {
        const expected = at < next ? committed[at] : undefined;
        const found = at < count ? this.transactions[at] : undefined;
        check(
          isSameTransaction(expected, found),
          PROPERTY,
          () =>
            `The feed said that it was complete up to ${printTimestamp(resolved)}. ` +
            `${explain(expected, found, answers)}`,
          () => ({
            unsafe: hasWrongTransactions(committed, { transactions: this.transactions.slice(0, count), resolved }),
          }),
        );
      }
    }
  }
}

function describeNext(transaction: ChangedTransaction | undefined): string {
  return transaction === undefined ? 'no other transaction' : describeTransaction(transaction);
}

function explain(
  expected: ChangedTransaction | undefined,
  found: ChangedTransaction | undefined,
  answers: RegionAnswers,
): string {
  const missing = expected && missingChanges(expected, found);
  if (missing?.[0] === undefined)
    return `The next transaction is wrong.\n  expected ${describeNext(expected)}\n  found    ${describeNext(found)}`;
  const { startTimestamp, commitTimestamp, changes } = expected!;
  const delivered = missing.length === changes.length ? 'had not delivered' : 'had delivered only a part of';
  const committedAt = printTimestamp(commitTimestamp);
  const transaction = `transaction ${printTimestamp(startTimestamp)}, which committed at ${committedAt}`;
  return (
    `But it ${delivered} ${transaction}.\n  missing: ${missing.map(describeChange).join(', ')}\n` +
    `${answers.explainMissing(missing[0])}`
  );
}

/** Returns the changes that the feed skipped by delivering `found` instead of `expected`. */
function missingChanges(
  { commitTimestamp, changes }: ChangedTransaction,
  found: ChangedTransaction | undefined,
): readonly Change[] {
  if (found === undefined || found.commitTimestamp > commitTimestamp) return changes;
  if (found.commitTimestamp < commitTimestamp) return [];
  return changes.filter(({ key }) => !found.changes.some((change) => equalBytes(change.key, key)));
}
