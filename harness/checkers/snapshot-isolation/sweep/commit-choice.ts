import type { Transaction } from '../transaction';
import type { TransactionHistory } from '../transaction-history';
import { type SweepFailure, type ReadOf, Sweep } from './sweep';
import type { TimestampEvent } from './timestamp-order';

/**
 * Decides which transactions with an unknown outcome have committed: those whose writes were read. If only one
 * transaction wrote the value that was read, it must have committed. If several did, as is common for deletes, the
 * check first runs without them, and only if it fails assumes one after another that they committed.
 */
export class CommitChoice {
  private readonly sweep: Sweep;
  /** The failure with the highest timestamp among all attempts so far. It is reported if no attempt succeeds. */
  private furthest: SweepFailure | undefined;

  constructor(
    private readonly history: TransactionHistory,
    timeline: readonly TimestampEvent[],
    private readonly maxSteps: number,
  ) {
    this.sweep = new Sweep(timeline, history.sources);
    for (const transaction of certainlyCommitted(history)) this.sweep.choose(transaction, true);
  }

  get steps(): number {
    return this.sweep.steps;
  }

  /**
   * Searches for outcomes of the indeterminate transactions that explain all reads. Returns undefined on success,
   * `unknown` if the step budget is exhausted, and otherwise the failure.
   */
  search(): SweepFailure | 'unknown' | undefined {
    const found = this.explains(new Set());
    return found === 'no' ? this.furthest : found === 'unknown' ? found : undefined;
  }

  /**
   * Whether all reads can be explained by assuming that more indeterminate transactions committed, other than those in
   * `excluded`. If not, the sweep's assumptions are left unchanged.
   */
  private explains(excluded: ReadonlySet<Transaction>): 'yes' | 'no' | 'unknown' {
    if (this.steps >= this.maxSteps) return 'unknown';
    const failure = this.sweep.run();
    if (failure === undefined) return 'yes';
    if (this.furthest === undefined || failure.timestamp > this.furthest.timestamp) this.furthest = failure;
    const tried = new Set(excluded);
    for (const candidate of this.candidates(failure.doubtful)) {
      if (tried.has(candidate)) continue;
      this.sweep.choose(candidate, true);
      const found = this.explains(tried);
      if (found !== 'no') return found;
      this.sweep.choose(candidate, false);
      tried.add(candidate);
    }
    return 'no';
  }

  /**
   * The indeterminate transactions that wrote the value of one of these reads, and so might explain it if they had
   * committed.
   */
  private candidates(doubtful: readonly ReadOf[]): Set<Transaction> {
    const candidates = new Set<Transaction>();
    for (const { reader, read } of doubtful) {
      for (const { transaction, isFinal } of this.history.sources.of(read.key, read.value)) {
        const isOpen =
          transaction.status === 'indeterminate' && !this.sweep.hasCommitted(transaction) && transaction !== reader;
        const isVisible =
          isFinal && (transaction.commitTimestamp ?? transaction.startTimestamp) < reader.startTimestamp;
        if (isOpen && isVisible) candidates.add(transaction);
      }
    }
    return candidates;
  }
}

/** The indeterminate transactions that wrote a value that another transaction read and nobody else wrote. */
function certainlyCommitted({ footprints, sources }: TransactionHistory): Set<Transaction> {
  const observed = new Set<Transaction>();
  for (const { transaction, reads } of footprints) {
    for (const { key, value } of reads.values()) {
      const writers = value === null ? [] : sources.of(key, value);
      const writer = writers[0]?.transaction;
      if (writers.length === 1 && writer !== transaction && writer!.status === 'indeterminate') observed.add(writer!);
    }
  }
  return observed;
}
