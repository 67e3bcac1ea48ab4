import { toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import type { SqlTransaction } from '#kit/sql/transaction';

type Reads = SqlTransaction & {
  batchGet(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]>;
};

/**
 * A transaction that remembers what it has at some keys. So many keys are read at once, before the functions that need
 * them ask for one after the other.
 */
export class KnownKeys implements SqlTransaction {
  /** By the key in hexadecimal digits; `undefined`: the key does not exist. */
  private readonly values = new Map<string, Uint8Array | undefined>();

  constructor(private readonly transaction: Reads) {}

  async load(keys: readonly Uint8Array[]): Promise<void> {
    const missing = keys.filter((key) => !this.values.has(toHex(key)));
    const values = await this.transaction.batchGet(missing);
    for (const [i, key] of missing.entries()) this.values.set(toHex(key), values[i]);
  }

  /** @param entries all that exist of `keys`, and maybe others */
  remember(keys: readonly Uint8Array[], entries: readonly KeyValue[]): void {
    for (const key of keys) this.values.set(toHex(key), undefined);
    for (const { key, value } of entries) this.values.set(toHex(key), value);
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    const id = toHex(key);
    if (this.values.has(id)) return this.values.get(id);
    const value = await this.transaction.get(key);
    // lab6a may start several reads, and return at the first conflict. So the statement can write the key before this
    // read is answered.
    if (!this.values.has(id)) this.values.set(id, value);
    return value;
  }

  scan(range: Parameters<SqlTransaction['scan']>[0]): Promise<readonly KeyValue[]> {
    return this.transaction.scan(range);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.transaction.put(key, value);
    this.values.set(toHex(key), value);
  }

  delete(key: Uint8Array): void {
    this.transaction.delete(key);
    this.values.set(toHex(key), undefined);
  }

  lock(key: Uint8Array): void {
    this.transaction.lock(key);
  }
}
