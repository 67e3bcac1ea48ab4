import type { KeyValue } from '#kit/engine';

import { ClientTransaction, type TransactionPage, type TransactionScan } from './client-transaction';
import type { CommitOutcome } from './commit-outcome';
import type { CommitFence } from './commit-requests';
import type { ComputedPart } from './snapshot-reads';

/** The operation is not safe with a prefetched timestamp. Nothing was written: retry in a normal transaction. */
export class FreshTimestampNeeded extends Error {
  override readonly name = 'FreshTimestampNeeded';
}

/**
 * A transaction with a prefetched start timestamp. The timestamp was allocated before the transaction began, so its
 * reads can miss recent commits. That is harmless if the transaction writes every key that it has read: the commit then
 * succeeds only if none of these keys has changed, so a fresh timestamp would have given the same result.
 *
 * It supports only reads of single keys. After any failure, the caller must retry in a normal transaction: after
 * `FreshTimestampNeeded`, after a conflict, and also after an error of its own logic, which stale data may have caused.
 */
export class PrefetchedTransaction extends ClientTransaction {
  private readonly read: Uint8Array[] = [];

  override get(key: Uint8Array): Promise<Uint8Array | undefined> {
    this.read.push(key);
    return super.get(key);
  }

  override scan(_: TransactionScan): Promise<KeyValue[]> {
    return refuse();
  }

  override scanPage(_: TransactionScan): Promise<TransactionPage> {
    return refuse();
  }

  override scanPageBack(): Promise<TransactionPage> {
    return refuse();
  }

  override compute(): Promise<ComputedPart> {
    return refuse();
  }

  /** @throws FreshTimestampNeeded if the transaction has read a key that it does not write */
  override commit(fence?: CommitFence): Promise<CommitOutcome> {
    return this.read.every((key) => this.writes.has(this.keys.position(key))) ? super.commit(fence) : refuse();
  }
}

function refuse(): Promise<never> {
  return Promise.reject(new FreshTimestampNeeded('the transaction reads more than it writes: begin another one'));
}
