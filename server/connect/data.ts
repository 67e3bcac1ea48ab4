import type { ClientTransaction, TransactionPage } from '#cluster/client/transactions/client-transaction';
import { bytesOf, compareBytes } from '#kit/bytes';
import type { KeyRange, KeyValue } from '#kit/engine';
import { intersection, rangeOfPrefix } from '#kit/store/key-range';

/** Keys and values are bytes. A string stands for its UTF-8 bytes. */
export type Bytes = string | Uint8Array;

export interface ScanOptions {
  /** The first key, inclusive. Default: the smallest key. */
  readonly start?: Bytes;
  /** The end, exclusive. Default: no end. */
  readonly end?: Bytes;
  /** Only keys that begin with these bytes. */
  readonly prefix?: Bytes;
  /** The maximum number of entries. Default: no maximum. */
  readonly limit?: number;
}

/** The key-value operations, which are the same inside and outside of a transaction. */
export interface Data {
  /** The value of the key; `undefined` if the key does not exist. */
  get(key: Bytes): Promise<Uint8Array | undefined>;
  put(key: Bytes, value: Bytes): Promise<void>;
  /** Deletes the key. A key that does not exist is not an error. */
  delete(key: Bytes): Promise<void>;
  /**
   * The entries of a range, in ascending order of the bytes of their keys. They are read in pages while you iterate.
   */
  scan(options?: ScanOptions): AsyncIterable<KeyValue>;
}

/** @internal */
export function toBytes(bytes: Bytes): Uint8Array {
  return typeof bytes === 'string' ? bytesOf(bytes) : bytes;
}

/** Reads the first entries of a range, at most `limit`. */
type ReadPage = (range: KeyRange & { readonly start: Uint8Array }, limit: number) => Promise<TransactionPage>;

/** The maximum number of entries that are in memory at once. @internal */
export const PAGE_ENTRIES = 1_000;

/** @internal */
export async function* pages(
  { start = '', end, prefix = '', limit = Infinity }: ScanOptions,
  read: ReadPage,
): AsyncGenerator<KeyValue> {
  const range = intersection(
    { start: toBytes(start), ...(end !== undefined && { end: toBytes(end) }) },
    rangeOfPrefix(toBytes(prefix)),
  );
  let [next, left]: [Uint8Array | undefined, number] = [range.start, limit];
  while (next !== undefined && left > 0 && (range.end === undefined || compareBytes(next, range.end) < 0)) {
    const page: TransactionPage = await read({ ...range, start: next }, Math.min(left, PAGE_ENTRIES));
    yield* page.entries.slice(0, left);
    left -= page.entries.length;
    next = page.next;
  }
}

/**
 * A transaction. All reads see the data as of its start, and its own writes. Its writes take effect together at its
 * end, or not at all.
 */
export class Transaction implements Data {
  readonly #transaction: ClientTransaction;

  /** @internal */
  constructor(transaction: ClientTransaction) {
    this.#transaction = transaction;
  }

  get(key: Bytes): Promise<Uint8Array | undefined> {
    return this.#transaction.get(toBytes(key));
  }

  async put(key: Bytes, value: Bytes): Promise<void> {
    this.#transaction.put(toBytes(key), toBytes(value));
  }

  async delete(key: Bytes): Promise<void> {
    this.#transaction.delete(toBytes(key));
  }

  scan(options: ScanOptions = {}): AsyncIterable<KeyValue> {
    return pages(options, (range, limit) => this.#transaction.scanPage({ ...range, limit }));
  }

  /**
   * Makes this transaction conflict with others that write or lock the key. Use it for keys that you read, if your
   * writes depend on them.
   */
  async lock(key: Bytes): Promise<void> {
    this.#transaction.lock(toBytes(key));
  }

  /** Discards all writes, and ends the transaction. */
  rollback(): void {
    this.#transaction.rollback();
  }
}
