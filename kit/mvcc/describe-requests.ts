/** Describes the requests of transactions and their errors for people. */
import { printBytes } from '#kit/bytes';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';
import {
  type BatchRollbackRequest,
  type CheckSecondaryLocksRequest,
  type CheckTxnStatusRequest,
  type CommitRequest,
  type GetRequest,
  type KeyError,
  type Mutation,
  Op,
  type PrewriteRequest,
  type ResolveLockRequest,
  type ScanRequest,
  type TxnHeartBeatRequest,
} from '#kit/wire/kvrpc';

/** How a description prints timestamps and keys. Default: `FOR_PEOPLE`. */
export interface Notation {
  timestamp(timestamp: bigint): string;
  key(key: Uint8Array): string;
}

const FOR_PEOPLE: Notation = { timestamp: printTimestamp, key: printEnds };

/** For the name of an operation, which is a part of trace hashes, so its text must never change. */
export const FOR_HASHES: Notation = { timestamp: String, key: printBytes };

/** `get "k" at 7`. */
export function describeGet({ key, version }: GetRequest, print: Notation = FOR_PEOPLE): string {
  return `get ${print.key(key)} at ${print.timestamp(version)}`;
}

/** `prewrite of transaction 5, primary key "a", TTL 3000 ms: put "a"="1", delete "b"`. */
export function describePrewrite(
  { mutations, primaryLock, startVersion, lockTtl }: PrewriteRequest,
  print: Notation = FOR_PEOPLE,
): string {
  const changes = mutations.map((mutation) => describeMutation(mutation, print)).join(', ');
  return (
    `prewrite of transaction ${print.timestamp(startVersion)}, primary key ${print.key(primaryLock)}, ` +
    `TTL ${lockTtl} ms: ${changes || 'nothing'}`
  );
}

function describeMutation({ op, key, value }: Mutation, print: Notation): string {
  if (op === Op.Put) return `put ${print.key(key)}=${printBytes(value)}`;
  return `${op === Op.Del ? 'delete' : Op[op].toLowerCase()} ${print.key(key)}`;
}

/** `commit of transaction 5 at 8: "a", "b"`. */
export function describeCommit(
  { startVersion, commitVersion, keys }: CommitRequest,
  print: Notation = FOR_PEOPLE,
): string {
  const [start, commit] = [print.timestamp(startVersion), print.timestamp(commitVersion)];
  return `commit of transaction ${start} at ${commit}: ${describeKeys(keys, print)}`;
}

/** `scan at 7 from "a", limit 10`. */
export function describeScan({ startKey, limit, version }: ScanRequest, print: Notation = FOR_PEOPLE): string {
  return `scan at ${print.timestamp(version)} from ${print.key(startKey)}, limit ${limit}`;
}

/** `rollback of transaction 5: "a", "b"`. */
export function describeBatchRollback(
  { startVersion, keys }: BatchRollbackRequest,
  print: Notation = FOR_PEOPLE,
): string {
  return `rollback of transaction ${print.timestamp(startVersion)}: ${describeKeys(keys, print)}`;
}

/** `status of transaction 5 at 9, primary key "a"`. */
export function describeCheckTxnStatus(
  { primaryKey, lockTs, currentTs }: CheckTxnStatusRequest,
  print: Notation = FOR_PEOPLE,
): string {
  const [start, now] = [print.timestamp(lockTs), print.timestamp(currentTs)];
  return `status of transaction ${start} at ${now}, primary key ${print.key(primaryKey)}`;
}

/** `resolve locks of transaction 5: commit at 8`. */
export function describeResolveLock(
  { startVersion, commitVersion }: ResolveLockRequest,
  print: Notation = FOR_PEOPLE,
): string {
  return (
    `resolve locks of transaction ${print.timestamp(startVersion)}: ` +
    `${commitVersion === 0n ? 'roll back' : `commit at ${print.timestamp(commitVersion)}`}`
  );
}

/** `heartbeat of transaction 5: TTL 3000 ms for the primary key "a"`. */
function describeHeartBeat(
  { startVersion, primaryLock, adviseLockTtl }: TxnHeartBeatRequest,
  print: Notation = FOR_PEOPLE,
): string {
  return (
    `heartbeat of transaction ${print.timestamp(startVersion)}: TTL ${adviseLockTtl} ms for the primary key ` +
    `${print.key(primaryLock)}`
  );
}

/** `locks of transaction 5: "a", "b"`. */
function describeCheckSecondaryLocks(
  { startVersion, keys }: CheckSecondaryLocksRequest,
  print: Notation = FOR_PEOPLE,
): string {
  return `locks of transaction ${print.timestamp(startVersion)}: ${describeKeys(keys, print)}`;
}

function describeKeys(keys: readonly Uint8Array[], print: Notation): string {
  return keys.map((key) => print.key(key)).join(', ') || 'no keys';
}

/**
 * Describes a key error: `"k" is locked by transaction 5, primary key "a", TTL 3000 ms`, `write conflict of transaction
 * 5 on "k", written at 7`, or `abort: …` with the message. If several fields are set, all are described.
 */
export function describeKeyError({ locked, conflict, abort, retryable }: KeyError): string {
  const parts = [
    locked &&
      `${printEnds(locked.key)} is locked by transaction ${printTimestamp(locked.lockVersion)}, primary key ` +
        `${printEnds(locked.primaryLock)}, TTL ${locked.lockTtl} ms`,
    conflict &&
      `write conflict of transaction ${printTimestamp(conflict.startTs)} on ${printEnds(conflict.key)}, written ` +
        `at ${printTimestamp(conflict.conflictTs)}`,
    abort && `abort: ${abort}`,
    retryable && `retryable: ${retryable}`,
  ];
  return parts.filter(Boolean).join('; ') || 'an error without a field';
}

const DESCRIPTIONS = {
  kvGet: describeGet,
  kvPrewrite: describePrewrite,
  kvCommit: describeCommit,
  kvScan: describeScan,
  kvBatchRollback: describeBatchRollback,
  kvCheckTxnStatus: describeCheckTxnStatus,
  kvResolveLock: describeResolveLock,
  kvTxnHeartBeat: describeHeartBeat,
  kvCheckSecondaryLocks: describeCheckSecondaryLocks,
};

/** The methods of a store whose requests can be described. */
export type DescribedMethod = keyof typeof DESCRIPTIONS;

/** Describes a request to the given method in words. */
export function describeRequest<Method extends DescribedMethod>(
  method: Method,
  request: Parameters<(typeof DESCRIPTIONS)[Method]>[0],
  print?: Notation,
): string {
  return (DESCRIPTIONS[method] as (request: unknown, print?: Notation) => string)(request, print);
}

export function isDescribed(method: string): method is DescribedMethod {
  return Object.hasOwn(DESCRIPTIONS, method);
}
