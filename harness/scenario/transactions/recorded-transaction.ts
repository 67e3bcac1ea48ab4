import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { Transaction } from '#harness/checkers/snapshot-isolation/transaction';
import { bytesOf } from '#kit/bytes';

const decoder = new TextDecoder();

export interface TextRange {
  readonly start: string;
  /** The end of the scanned range. Default: unbounded. */
  readonly end?: string;
  readonly limit: number;
}

/** A transaction whose operations are recorded for the checkers. Keys and values are texts. */
export class RecordedTransaction {
  readonly operations: Transaction['operations'][number][] = [];

  /**
   * @param transaction the underlying transaction; calls that go directly to it are not recorded
   * @param checkIsolation checks snapshot isolation for all transactions so far, including this one. A scenario that
   *   reads impossible data should call it first, because its failure message names the transactions that caused the
   *   problem
   */
  constructor(
    readonly transaction: ClientTransaction,
    readonly checkIsolation: () => void,
  ) {}

  /** `null` if the key does not exist. */
  async get(key: string): Promise<string | null> {
    const found = await this.transaction.get(bytesOf(key));
    const value = found === undefined ? null : decoder.decode(found);
    this.operations.push({ kind: 'read', key, value });
    return value;
  }

  async scan({ start, end, limit }: TextRange): Promise<readonly { readonly key: string; readonly value: string }[]> {
    const range = { start: bytesOf(start), ...(end === undefined ? {} : { end: bytesOf(end) }), limit };
    const found = await this.transaction.scan(range);
    const entries = found.map(({ key, value }) => ({ key: decoder.decode(key), value: decoder.decode(value) }));
    this.operations.push({ kind: 'scan', start, ...(end === undefined ? {} : { end }), limit, entries });
    return entries;
  }

  put(key: string, value: string): void {
    this.transaction.put(bytesOf(key), bytesOf(value));
    this.operations.push({ kind: 'write', key, value });
  }

  delete(key: string): void {
    this.transaction.delete(bytesOf(key));
    this.operations.push({ kind: 'write', key, value: null });
  }

  /** See `ClientTransaction.lock`. */
  lock(key: string): void {
    this.transaction.lock(bytesOf(key));
  }
}
