/**
 * Compares the stores with what clients wanted, read and were told. The checks run after each request, so a run ends at
 * the request that does the damage. The stores refuse conflicting writes by themselves. Together with whole
 * transactions and repeatable reads, that gives snapshot isolation.
 */
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { printBytes, textOf } from '#kit/bytes';
import type { Outcome, PendingTransaction } from '#kit/design/transaction-client';
import { printTimestamp } from '#kit/timestamp';

import type { RequestHistory } from './history';

export interface LedgerEntry extends PendingTransaction {
  readonly name: string;
  readonly history: RequestHistory;
  outcome?: Outcome;
  /** Whether a `kvCommit` of this transaction has ended as `unknown`, or is still in flight. */
  unansweredCommits: number;
}

export class CommitLedger {
  readonly transactions = new Map<bigint, LedgerEntry>();
  readonly issued = new Set<bigint>();
  /** The greatest timestamp at which each key was read. */
  private readonly reads = new Map<string, bigint>();
  /** The keys whose commit was checked, as `start key`. */
  private readonly checked = new Set<string>();

  noteRead(key: string, timestamp: bigint): void {
    if (timestamp > (this.reads.get(key) ?? 0n)) this.reads.set(key, timestamp);
  }

  /** Checks a transaction after a request has changed it. */
  checkStored(entry: LedgerEntry): void {
    const at = this.commitTimestampOf(entry);
    if (at === undefined) return;
    const states = entry.mutations.map(({ key }) => entry.history.stateOf(textOf(key)));
    check(
      states.every((state) => state === 'locked' || state === at),
      'atomicity',
      () => `Once a key is committed, all others must be locked, or committed at that timestamp. ${this.tell(entry)}`,
      alwaysUnsafe,
    );
    check(
      entry.outcome?.kind !== 'aborted',
      'true outcomes',
      () => `commit returned "aborted". ${this.tell(entry)}`,
      alwaysUnsafe,
    );
    check(
      at > entry.startTimestamp && this.issued.has(at),
      'repeatable reads',
      () => `A commit timestamp must come from the oracle, after the start timestamp. ${this.tell(entry)}`,
      // A timestamp that the oracle has not issued can still be late enough.
      () => ({ unsafe: at <= entry.startTimestamp || entry.mutations.some(({ key }) => this.lastReadOf(key) >= at) }),
    );
    for (const { key } of entry.mutations) {
      const name = `${entry.startTimestamp} ${textOf(key)}`;
      if (this.checked.has(name)) continue;
      this.checked.add(name);
      const read = this.lastReadOf(key);
      check(
        read < at,
        'repeatable reads',
        () =>
          `A reader has read ${printBytes(key)} at ${printTimestamp(read)}, and met no lock. Now a write appears ` +
          `before that timestamp, so the reader's snapshot has changed. ${this.tell(entry)}`,
        alwaysUnsafe,
      );
    }
  }

  /** Checks the outcome at the moment at which `commit` returns it. */
  checkOutcome(entry: LedgerEntry, outcome: Outcome): void {
    entry.outcome = outcome;
    this.checkStored(entry);
    if (outcome.kind === 'committed')
      check(
        outcome.commitTimestamp !== undefined && this.commitTimestampOf(entry) === outcome.commitTimestamp,
        'true outcomes',
        () => `commit returned "committed" at ${printTimestamp(outcome.commitTimestamp)}. ${this.tell(entry)}`,
        () => ({ unsafe: this.commitTimestampOf(entry) === undefined }),
      );
    if (outcome.kind === 'unknown')
      check(
        entry.unansweredCommits > 0,
        'known outcomes',
        () =>
          'commit returned "unknown", but the client can know the outcome: it has sent no kvCommit, or each one was ' +
          `answered or refused. A refused request has no effect. ${this.tell(entry)}`,
      );
  }

  commitTimestampOf({ mutations, history }: LedgerEntry): bigint | undefined {
    return mutations.map(({ key }) => history.commitOf(textOf(key))).find((at) => at > 0n);
  }

  /** Says what the stores have of a transaction. */
  tell(entry: LedgerEntry): string {
    const keys = entry.mutations.map(({ key }) => {
      const state = entry.history.stateOf(textOf(key));
      return `${printBytes(key)} is ${typeof state === 'bigint' ? `committed at ${printTimestamp(state)}` : state}`;
    });
    return `Transaction ${printTimestamp(entry.startTimestamp)} of ${entry.name}: ${keys.join(', ')}.`;
  }

  private lastReadOf(key: Uint8Array): bigint {
    return this.reads.get(textOf(key)) ?? 0n;
  }
}
