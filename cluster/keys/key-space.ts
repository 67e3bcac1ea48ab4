import { EMPTY_BYTES, concatBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { checkKeyLength } from '#kit/mvcc/keys';
import { contains, rangeOfPrefix } from '#kit/store/key-range';

/**
 * Translates between the keys that an application uses and the keys on the stores, which have an added prefix. See
 * `TransactionOptions.keyPrefix`.
 */
export class KeySpace {
  /**
   * The exclusive end of the keys with the prefix; `undefined` if they have no upper bound, as with an empty prefix.
   */
  readonly end: Uint8Array | undefined;

  constructor(private readonly prefix: Uint8Array) {
    this.end = rangeOfPrefix(prefix).end;
  }

  /**
   * Adds the prefix to a key.
   * @throws TypeKVError `KeyTooLarge` if the result is too long
   */
  stored(key: Uint8Array): Uint8Array {
    checkKeyLength(key, MAX_TRANSACTION_KEY_BYTES - this.prefix.length);
    return this.position(key);
  }

  /**
   * Adds the prefix to a bound of a scan. The length is not checked, because a bound can be one byte longer than the
   * longest key.
   */
  position(key: Uint8Array = EMPTY_BYTES): Uint8Array {
    return this.prefix.length === 0 ? key : concatBytes(this.prefix, key);
  }

  /** Whether a key on the stores has the prefix. */
  has(key: Uint8Array): boolean {
    return contains({ start: this.prefix, ...(this.end && { end: this.end }) }, key);
  }

  /** Removes the prefix from a stored key. */
  userKey(key: Uint8Array): Uint8Array {
    return this.prefix.length === 0 ? key : key.slice(this.prefix.length);
  }

  entry({ key, value }: KeyValue): KeyValue {
    return { key: this.userKey(key), value };
  }
}
