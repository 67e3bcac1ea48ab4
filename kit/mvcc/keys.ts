/**
 * The keys under which a region stores the data of transactions. Every version of a user key has a key of its own:
 *
 * | column family | key | value |
 * | --- | --- | --- |
 * | `lock` | encoded user key | `Lock` |
 * | `write` | encoded user key, commit timestamp | `Write` |
 * | `default` | encoded user key, start timestamp | the value that was written |
 *
 * The user key is encoded so that the order stays when a timestamp follows (`kit/codec/memcomparable`). Timestamps are
 * in descending order: the newest version of a key comes first. The ranges of regions are ranges of encoded user keys.
 * So the lock, the writes and the values of a user key are always in the same region.
 */
import { concatBytes } from '#kit/bytes';
import {
  GROUP_BYTES,
  MARKER_MORE,
  decodeBytes,
  decodeFirstBytes,
  encodeBytes,
  encodeWithRoom,
  encodedLength,
} from '#kit/codec/memcomparable';
import { UINT64_BYTES, putUint64Descending, uint64At } from '#kit/codec/uint64';
import type { KeyRange } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';

/** The greatest possible timestamp. */
export const MAX_TIMESTAMP = 2n ** 64n - 1n;

/**
 * Checks the length of a transaction's key.
 * @throws TypeKVError `KeyTooLarge` if the key has more than `MAX_TRANSACTION_KEY_BYTES` bytes
 */
export function checkUserKey(userKey: Uint8Array): void {
  checkKeyLength(userKey, MAX_TRANSACTION_KEY_BYTES);
}

/** @throws TypeKVError `KeyTooLarge` if the key has more than `max` bytes */
export function checkKeyLength(userKey: Uint8Array, max: number): void {
  if (userKey.length <= max) return;
  throw new TypeKVError('KeyTooLarge', `a key has ${userKey.length} bytes; the most in a transaction is ${max}`);
}

/** The key under which a user key's lock is stored. The keys of all its versions begin with it. */
export function lockKey(userKey: Uint8Array): Uint8Array {
  return encodeBytes(userKey);
}

/**
 * The inverse of `lockKey`.
 * @throws TypeKVError `InvalidArgument` if `key` is not the key of a lock
 */
export function decodeLockKey(key: Uint8Array): Uint8Array {
  const { bytes: userKey, rest } = decodeBytes(key);
  if (rest.length > 0) throw new TypeKVError('InvalidArgument', `${rest.length} bytes follow the user key of a lock`);
  return userKey;
}

/**
 * The key under which one version of a user key is stored: in `write` with the commit timestamp, in `default` with the
 * start timestamp.
 */
export function versionKey(userKey: Uint8Array, timestamp: bigint): Uint8Array {
  return versionBytes(userKey, timestamp, 0);
}

/** @param room the number of zero bytes to append to the key */
function versionBytes(userKey: Uint8Array, timestamp: bigint, room: number): Uint8Array {
  const key = encodeWithRoom(userKey, UINT64_BYTES + room);
  putUint64Descending(key, key.length - UINT64_BYTES - room, timestamp);
  return key;
}

/**
 * The range of the versions of a user key whose timestamps are from `oldest` to `newest`, both included. The newest
 * comes first.
 */
export function versionRange(
  userKey: Uint8Array,
  { newest = MAX_TIMESTAMP, oldest = 0n }: { newest?: bigint; oldest?: bigint },
): KeyRange {
  // The end is exclusive, so use the successor of the oldest version's key: that key followed by a zero byte.
  return { start: versionKey(userKey, newest), end: versionBytes(userKey, oldest, 1) };
}

export interface Version {
  readonly userKey: Uint8Array;
  readonly timestamp: bigint;
}

/**
 * The inverse of `versionKey`.
 * @throws TypeKVError `InvalidArgument` if `key` is not the key of a version
 */
export function decodeVersionKey(key: Uint8Array): Version {
  const userKey = decodeFirstBytes(key);
  const rest = key.length - encodedLength(userKey);
  if (rest !== UINT64_BYTES)
    throw new TypeKVError('InvalidArgument', `${rest} bytes follow a user key, not a timestamp`);
  return { userKey, timestamp: MAX_TIMESTAMP - uint64At(key, key.length - UINT64_BYTES) };
}

/**
 * The user key of a key of any of the three column families.
 * @throws TypeKVError `InvalidArgument` if `key` does not begin with an encoded user key
 */
export function decodeUserKey(key: Uint8Array): Uint8Array {
  return decodeFirstBytes(key);
}

/**
 * The nearest valid region boundary at or before `key`. All versions of a user key must be in one region, so for the
 * key of a version, the boundary is the key of its lock. Raw keys have no versions, so each of them is a valid
 * boundary.
 */
export function regionBoundary(key: Uint8Array): Uint8Array {
  const end = key.length - UINT64_BYTES;
  const isVersion = end > 0 && isEncodedKey(key.subarray(0, end));
  return isVersion ? key.slice(0, end) : key;
}

function isEncodedKey(key: Uint8Array): boolean {
  try {
    return decodeBytes(key).rest.length === 0;
  } catch {
    return false;
  }
}

/**
 * The smallest user key whose encoding is at or after `key`. It is the first user key in a region that starts at `key`.
 * `key` need not be a valid encoding, because a region can also start at a raw, non-transactional key.
 */
export function firstUserKeyFrom(key: Uint8Array): Uint8Array {
  return concatBytes(...piecesFrom(key));
}

function piecesFrom(key: Uint8Array): Uint8Array[] {
  const group = key.subarray(0, GROUP_BYTES);
  const marker = key[GROUP_BYTES] ?? 0;
  const rest = key.subarray(GROUP_BYTES + 1);
  if (marker === MARKER_MORE) return [group, ...piecesFrom(rest)];
  // The encoding pads the last group with zeros, so trailing zeros may be padding. The user key needs at least the
  // bytes up to the last non-zero one.
  const filled = group.findLastIndex((byte) => byte !== 0) + 1;
  // The marker tells how many bytes of the last group belong to the user key. If more bytes follow the marker, `key`
  // sorts after that user key's encoding, so take the next user key, which is one zero byte longer.
  const marked = marker - (MARKER_MORE - GROUP_BYTES) + (rest.length > 0 ? 1 : 0);
  return [key.slice(0, Math.max(filled, marked))];
}

/** The greatest user key before `userKey`. `userKey` must not be empty. */
export function lastUserKeyBefore(userKey: Uint8Array): Uint8Array {
  const last = userKey.at(-1)!;
  if (last === 0) return userKey.slice(0, -1);
  const before = new Uint8Array(MAX_TRANSACTION_KEY_BYTES).fill(0xff);
  before.set(userKey);
  before[userKey.length - 1] = last - 1;
  return before;
}

/** The smallest user key after `userKey`. */
export function nextUserKey(userKey: Uint8Array): Uint8Array {
  const next = new Uint8Array(userKey.length + 1);
  next.set(userKey);
  return next;
}
