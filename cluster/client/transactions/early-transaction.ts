import type { KeyValue } from '#kit/engine';

import { ClientTransaction, type TransactionPage, type TransactionScan } from './client-transaction';
import type { CommitOutcome } from './commit-outcome';
import type { ComputedPart } from './snapshot-reads';

/** The work needs a transaction with a new timestamp. Nothing was written. */
export class TimestampTooEarly extends Error {
  override readonly name = 'TimestampTooEarly';
}

/**
 * A transaction whose start timestamp is older than the transaction. So it could miss what others have committed before
 * it began. But if it writes every key that it has read, and commits, then nobody has changed them since the timestamp:
 * a new timestamp would have given the same result.
 *
 * It reads single keys only. If anything else happens, its work must be repeated in another transaction: after
 * `TimestampTooEarly`, after a conflict, and also after an error of the work, which may come from old data.
 */
export class EarlyTransaction extends ClientTransaction {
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

  /** @throws TimestampTooEarly if it has read a key that it does not write */
  override commit(): Promise<CommitOutcome> {
    return this.read.every((key) => this.writes.has(this.keys.position(key))) ? super.commit() : refuse();
  }
}

function refuse(): Promise<never> {
  return Promise.reject(new TimestampTooEarly('the transaction reads more than it writes: begin another one'));
}
