import { lockKey } from '#kit/mvcc/keys';

/**
 * Raw requests and transactions store their data in the same column families. In a real cluster, each has a key range
 * of its own, so no raw write can damage a transaction: the keys of transactions have this prefix, and raw keys come
 * before it.
 *
 * It is one whole group of the encoding of keys (`kit/codec/memcomparable`), so the encoded prefix is a prefix of every
 * encoded key. The last byte is a `t`. After these keys come those of SQL. Keys after those are reserved.
 */
export const TRANSACTION_PREFIX = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x74);

/**
 * The prefix of all keys of the SQL server. They belong to transactions, too; but no program writes them by mistake,
 * and none sees them in a scan.
 */
export const SQL_PREFIX = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x75);

/** The prefix of the positions of copiers: up to which timestamp of another cluster this one has its changes. */
export const COPIER_PREFIX = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x76);

/** The key at which the range of raw keys ends and that of transactions begins. */
export const RAW_KEYS_END = lockKey(TRANSACTION_PREFIX).slice(0, TRANSACTION_PREFIX.length + 1);
