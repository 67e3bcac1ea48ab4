import { lockKey } from '#kit/mvcc/keys';

/**
 * The prefix of all keys of transactions in a real cluster. The raw API and transactions share the column families, so
 * each gets its own key range, and a raw write cannot damage a transaction. Raw keys sort before this prefix.
 *
 * The prefix has 8 bytes, exactly one group of the key encoding (`kit/codec/memcomparable`). So the encoded prefix is
 * also a prefix of every encoded key. The last byte is a `t`. The ranges of SQL and of copiers follow; later keys are
 * reserved.
 */
export const TRANSACTION_PREFIX = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x74);

/**
 * The prefix of all keys of the SQL server. SQL uses transactions too. Its own prefix keeps other clients from
 * overwriting or scanning its keys.
 */
export const SQL_PREFIX = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x75);

/** The prefix of the keys in which copiers of change feeds store their progress. */
export const COPIER_PREFIX = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x76);

/** The first of the reserved keys. Only a client without a key prefix can write them. */
export const RESERVED_KEYS_START = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x77);

/** The key at which the range of raw keys ends and that of transactions begins. */
export const RAW_KEYS_END = lockKey(TRANSACTION_PREFIX).slice(0, TRANSACTION_PREFIX.length + 1);
