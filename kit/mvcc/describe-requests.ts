/** Describes the requests of transactions and their errors for people. */
import { printBytes } from '#kit/bytes';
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

/** How a description prints timestamps. Default: short, for people. */
export type PrintTimestamp = (timestamp: bigint) => string;

/** `get "k" at 7`. */
export function describeGet({ key, version }: GetRequest, print: PrintTimestamp = printTimestamp): string {
  return `get ${printBytes(key)} at ${print(version)}`;
}

/** `prewrite of transaction 5, primary key "a", TTL 3000 ms: put "a"="1", delete "b"`. */
export function describePrewrite(
  { mutations, primaryLock, startVersion, lockTtl }: PrewriteRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  const changes = mutations.map(describeMutation).join(', ');
  return (
    `prewrite of transaction ${print(startVersion)}, primary key ${printBytes(primaryLock)}, TTL ${lockTtl} ms: ` +
    `${changes || 'nothing'}`
  );
}

function describeMutation({ op, key, value }: Mutation): string {
  if (op === Op.Put) return `put ${printBytes(key)}=${printBytes(value)}`;
  return `${op === Op.Del ? 'delete' : Op[op].toLowerCase()} ${printBytes(key)}`;
}

/** `commit of transaction 5 at 8: "a", "b"`. */
export function describeCommit(
  { startVersion, commitVersion, keys }: CommitRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  return `commit of transaction ${print(startVersion)} at ${print(commitVersion)}: ${describeKeys(keys)}`;
}

/** `scan at 7 from "a", limit 10`. */
export function describeScan(
  { startKey, limit, version }: ScanRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  return `scan at ${print(version)} from ${printBytes(startKey)}, limit ${limit}`;
}

/** `rollback of transaction 5: "a", "b"`. */
export function describeBatchRollback(
  { startVersion, keys }: BatchRollbackRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  return `rollback of transaction ${print(startVersion)}: ${describeKeys(keys)}`;
}

/** `status of transaction 5 at 9, primary key "a"`. */
export function describeCheckTxnStatus(
  { primaryKey, lockTs, currentTs }: CheckTxnStatusRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  return `status of transaction ${print(lockTs)} at ${print(currentTs)}, primary key ${printBytes(primaryKey)}`;
}

/** `resolve locks of transaction 5: commit at 8`. */
export function describeResolveLock(
  { startVersion, commitVersion }: ResolveLockRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  return (
    `resolve locks of transaction ${print(startVersion)}: ` +
    `${commitVersion === 0n ? 'roll back' : `commit at ${print(commitVersion)}`}`
  );
}

/** `heartbeat of transaction 5: TTL 3000 ms for the primary key "a"`. */
function describeHeartBeat(
  { startVersion, primaryLock, adviseLockTtl }: TxnHeartBeatRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  return (
    `heartbeat of transaction ${print(startVersion)}: TTL ${adviseLockTtl} ms for the primary key ` +
    `${printBytes(primaryLock)}`
  );
}

/** `locks of transaction 5: "a", "b"`. */
function describeCheckSecondaryLocks(
  { startVersion, keys }: CheckSecondaryLocksRequest,
  print: PrintTimestamp = printTimestamp,
): string {
  return `locks of transaction ${print(startVersion)}: ${describeKeys(keys)}`;
}

function describeKeys(keys: readonly Uint8Array[]): string {
  return keys.map((key) => printBytes(key)).join(', ') || 'no keys';
}

/**
 * Describes a key error: `"k" is locked by transaction 5, primary key "a", TTL 3000 ms`, `write conflict of transaction
 * 5 on "k", written at 7`, or `abort: …` with the message. If several fields are set, all are described.
 */
export function describeKeyError({ locked, conflict, abort, retryable }: KeyError): string {
  const parts = [
    locked &&
      `${printBytes(locked.key)} is locked by transaction ${printTimestamp(locked.lockVersion)}, primary key ` +
        `${printBytes(locked.primaryLock)}, TTL ${locked.lockTtl} ms`,
    conflict &&
      `write conflict of transaction ${printTimestamp(conflict.startTs)} on ${printBytes(conflict.key)}, written ` +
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
  print?: PrintTimestamp,
): string {
  return (DESCRIPTIONS[method] as (request: unknown, print?: PrintTimestamp) => string)(request, print);
}

export function isDescribed(method: string): method is DescribedMethod {
  return Object.hasOwn(DESCRIPTIONS, method);
}
