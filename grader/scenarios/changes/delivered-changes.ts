import { check } from '#harness/scenario/check';
import { equalBytes } from '#kit/bytes';
import type { Change, ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import { printTimestamp } from '#kit/timestamp';

import { describeChange, describeTransaction } from './committed-changes';
import type { RegionAnswers } from './region-answers';

const PROPERTY = 'whole feed';

/** What a feed has delivered, over all restarts of its reader. */
export class DeliveredChanges {
  private readonly transactions: ChangedTransaction[] = [];
  /** After so many transactions the feed said that it was complete up to a timestamp. */
  private readonly marks: { readonly count: number; readonly resolved: bigint }[] = [];

  /** Where a reader continues after a restart. */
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
   * A copy that follows the feed must equal the source at each resolved timestamp.
   * @param committed all transactions of the source @param answers of the regions to the readers
   */
  check(committed: readonly ChangedTransaction[], answers: RegionAnswers): void {
    let [at, next] = [0, 0];
    for (const { count, resolved } of this.marks) {
      while (next < committed.length && committed[next]!.commitTimestamp <= resolved) next++;
      for (; at < Math.max(count, next); at++) {
        const expected = at < next ? committed[at] : undefined;
        const found = at < count ? this.transactions[at] : undefined;
        check(
          textOf(expected) === textOf(found),
          PROPERTY,
          () =>
            `The feed said that it was complete up to ${printTimestamp(resolved)}. ` +
            `${explain(expected, found, answers)}`,
        );
      }
    }
  }
}

function textOf(transaction: ChangedTransaction | undefined): string {
  return transaction === undefined ? 'no other transaction' : describeTransaction(transaction);
}

function explain(
  expected: ChangedTransaction | undefined,
  found: ChangedTransaction | undefined,
  answers: RegionAnswers,
): string {
  const missing = expected && missingChanges(expected, found);
  if (missing?.[0] === undefined)
    return `The next transaction is wrong.\n  expected ${textOf(expected)}\n  found    ${textOf(found)}`;
  const { startTimestamp, commitTimestamp, changes } = expected!;
  const delivered = missing.length === changes.length ? 'had not delivered' : 'had delivered only a part of';
  const transaction =
    `transaction ${printTimestamp(startTimestamp)}, which committed at ` + `${printTimestamp(commitTimestamp)}`;
  return (
    `But it ${delivered} ${transaction}.\n  missing: ${missing.map(describeChange).join(', ')}\n` +
    `${answers.explainMissing(missing[0])}`
  );
}

/** The changes that the feed has left out, if it has delivered `found` at the place of `expected`. */
function missingChanges(
  { commitTimestamp, changes }: ChangedTransaction,
  found: ChangedTransaction | undefined,
): readonly Change[] {
  if (found === undefined || found.commitTimestamp > commitTimestamp) return changes;
  if (found.commitTimestamp < commitTimestamp) return [];
  return changes.filter(({ key }) => !found.changes.some((change) => equalBytes(change.key, key)));
}
