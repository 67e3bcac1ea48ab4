/**
 * Describes the data of transactions for people: `commit "k" at 7 by transaction 5: put`. Clients of raw requests store
 * other data in the same column families. The result is `undefined` for data that do not belong to a transaction.
 */
import { printBytes } from '#kit/bytes';
import { GROUP_BYTES } from '#kit/codec/memcomparable';
import { UINT64_BYTES } from '#kit/codec/uint64';
import type { WriteOperation } from '#kit/engine';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';

import { decodeLockKey, decodeVersionKey } from './keys';
import { type Lock, decodeLock } from './lock';
import { type Write, WriteKind, decodeWrite } from './write';

/** Describes the effect of an operation of a batch. */
export function describeMvccOperation(operation: WriteOperation): string | undefined {
  if (!canBeOfTransaction(operation)) return undefined;
  return orUndefined(() => (operation.type === 'put' ? describePut(operation) : describeDelete(operation)));
}

/** Describes a stored record: `write of "k" at 7: put by transaction 5`. */
export function describeMvccRecord(cf: string, key: Uint8Array, value: Uint8Array): string | undefined {
  const place = describeMvccKey(cf, key);
  return place && orUndefined(() => `${place}: ${describeValue(cf, value)}`);
}

/** Describes the key of a record: `lock of "k"`, `write of "k" at 7`, `value of "k" by transaction 5`. */
export function describeMvccKey(cf: string, key: Uint8Array): string | undefined {
  if (!canBeOfTransaction({ cf, key })) return undefined;
  return orUndefined(() => {
    if (cf === 'lock') return `lock of ${printEnds(decodeLockKey(key))}`;
    if (cf !== 'write' && cf !== 'default') return undefined;
    const { userKey, timestamp } = decodeVersionKey(key);
    return cf === 'write'
      ? `write of ${printEnds(userKey)} at ${printTimestamp(timestamp)}`
      : `value of ${printEnds(userKey)} by transaction ${printTimestamp(timestamp)}`;
  });
}

/** `put by transaction 5, primary key "a", TTL 3000 ms`. */
export function describeLock({ kind, startTimestamp, primary, ttlMs }: Lock): string {
  return (
    `${WriteKind[kind].toLowerCase()} by transaction ${printTimestamp(startTimestamp)}, primary key ` +
    `${printEnds(primary)}, TTL ${ttlMs} ms`
  );
}

/** A record of the column family `write`: `put by transaction 5`. */
export function describeWrite({ kind, startTimestamp }: Write): string {
  return `${describeKind(kind)} by transaction ${printTimestamp(startTimestamp)}`;
}

/** Describes what a transaction did to a key. The bare word `Lock` would suggest that the lock still exists. */
export function describeKind(kind: WriteKind): string {
  return kind === WriteKind.Lock ? 'no change (kind Lock)' : WriteKind[kind].toLowerCase();
}

function describePut({ cf, key, value }: { cf: string; key: Uint8Array; value: Uint8Array }): string | undefined {
  if (cf === 'lock') return `lock ${printEnds(decodeLockKey(key))}: ${describeLock(decodeLock(value))}`;
  if (cf !== 'write') {
    const record = describeMvccRecord(cf, key, value);
    return record && `put ${record}`;
  }
  const { userKey, timestamp } = decodeVersionKey(key);
  const { kind, startTimestamp } = decodeWrite(value);
  if (kind === WriteKind.Rollback && timestamp === startTimestamp)
    return `roll back ${printEnds(userKey)} of transaction ${printTimestamp(startTimestamp)}`;
  return (
    `commit ${printEnds(userKey)} at ${printTimestamp(timestamp)} by transaction ` +
    `${printTimestamp(startTimestamp)}: ${describeKind(kind)}`
  );
}

function describeDelete({ cf, key }: { cf: string; key: Uint8Array }): string | undefined {
  const place = describeMvccKey(cf, key);
  if (place === undefined) return undefined;
  return cf === 'lock' ? `unlock ${printEnds(decodeLockKey(key))}` : `delete ${place}`;
}

function describeValue(cf: string, value: Uint8Array): string {
  if (cf === 'lock') return describeLock(decodeLock(value));
  return cf === 'write' ? describeWrite(decodeWrite(value)) : printBytes(value);
}

/** A quick filter: the key's length rules out most raw keys, which is much cheaper than a failed decoding. */
function canBeOfTransaction({ cf, key }: { readonly cf: string; readonly key: Uint8Array }): boolean {
  return key.length > GROUP_BYTES && key.length % (GROUP_BYTES + 1) === (cf === 'lock' ? 0 : UINT64_BYTES);
}

/** Returns `undefined` if `describe` throws: data that cannot be decoded does not belong to a transaction. */
function orUndefined(describe: () => string | undefined): string | undefined {
  try {
    return describe();
  } catch {
    return undefined;
  }
}
