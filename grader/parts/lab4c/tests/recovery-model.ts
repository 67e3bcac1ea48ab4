/** Runs any transaction request on the model of a region. This file adds the requests of lab4c to those of lab4b. */
import type { RequestName, TransactionRequests } from '#grader/parts/scenarios/mvcc/transaction-requests';
import {
  type RegionModel,
  commit,
  lockOf,
  rollback,
  valueAt,
  writeOf,
} from '#grader/parts/scenarios/mvcc/region-model';
import { type Executed, executeOnModel, executed } from '#grader/parts/scenarios/transactions/any-request';
import { ABORT, SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import type { Overlooked } from '#harness/verdict/detail';
import { EMPTY_BYTES, compareBytes, toHex } from '#kit/bytes';
import { locked } from '#kit/mvcc/key-errors';
import { WriteKind } from '#kit/mvcc/write';
import { decomposeTimestamp } from '#kit/timestamp';
import {
  Action,
  type CheckTxnStatusRequest,
  type CheckTxnStatusResponse,
  type KvPair,
  type ResolveLockRequest,
  type ScanRequest,
  type TxnHeartBeatRequest,
} from '#kit/wire/kvrpc';

import { statusWith } from './expect-request';

type Execute = {
  readonly [Name in RequestName]: (
    region: RegionModel,
    request: Parameters<TransactionRequests[Name]>[0],
    found: unknown,
    overlooked: Overlooked,
  ) => Executed;
};

const EXECUTE: Execute = {
  kvGet: (region, request) => executeOnModel(region, { kind: 'get', request }),
  kvPrewrite: (region, request, found, overlooked) =>
    executeOnModel(region, { kind: 'prewrite', request }, found, overlooked),
  kvCommit: (region, request) => executeOnModel(region, { kind: 'commit', request }),
  kvScan: (region, request) => executed('kvScan', region, { pairs: scan(region, request) }),
  kvBatchRollback: (region, { keys, startVersion }) => rollbackKeys(region, keys, startVersion),
  kvCheckTxnStatus: checkStatus,
  kvResolveLock: (region, request) => resolveKeys(region, lockedKeys(region, request.startVersion), request),
};

/**
 * The response to a request and the region after it, if no other request runs at the same time.
 * @param found see `executeOnModel`
 */
export function execute<Name extends RequestName>(
  region: RegionModel,
  name: Name,
  request: Parameters<TransactionRequests[Name]>[0],
  found?: unknown,
  overlooked: Overlooked = [],
): Executed {
  return EXECUTE[name](region, request, found, overlooked);
}

function scan(region: RegionModel, { startKey, limit, version }: ScanRequest): KvPair[] {
  const all = new Map([...region.locks, ...region.writes].map(({ key }) => [toHex(key), key]));
  const inRange = [...all.values()].sort(compareBytes).filter((key) => compareBytes(key, startKey) >= 0);
  const found = inRange.flatMap((key): KvPair[] => {
    const lock = lockOf(region, key);
    if (lock !== undefined && lock.startTimestamp <= version)
      return [{ key, value: EMPTY_BYTES, error: locked(key, lock) }];
    const value = valueAt(region, key, version);
    return value === undefined ? [] : [{ key, value }];
  });
  return found.slice(0, limit);
}

function rollbackKeys(region: RegionModel, keys: readonly Uint8Array[], start: bigint): Executed {
  const isCommitted = (key: Uint8Array): boolean =>
    (writeOf(region, key, start)?.kind ?? WriteKind.Rollback) !== WriteKind.Rollback;
  if (keys.some(isCommitted)) return executed('kvBatchRollback', region, ABORT);
  const after = keys.reduce((before, key) => rollback(before, key, start), region);
  return executed('kvBatchRollback', after, SUCCESS);
}

function checkStatus(region: RegionModel, { primaryKey: key, lockTs, currentTs }: CheckTxnStatusRequest): Executed {
  const respond = (after: RegionModel, fields: Partial<CheckTxnStatusResponse>): Executed =>
    executed('kvCheckTxnStatus', after, statusWith(fields));
  const lock = lockOf(region, key);
  const isOwn = lock?.startTimestamp === lockTs;
  const passedMs = decomposeTimestamp(currentTs).physicalMs - decomposeTimestamp(lockTs).physicalMs;
  if (isOwn && passedMs <= lock.ttlMs) return respond(region, { lockTtl: lock.ttlMs });
  const write = writeOf(region, key, lockTs);
  if (write !== undefined)
    return respond(region, write.kind === WriteKind.Rollback ? {} : { commitVersion: write.commitTimestamp });
  return respond(rollback(region, key, lockTs), {
    action: isOwn ? Action.TTLExpireRollback : Action.LockNotExistRollback,
  });
}

/** The region after a heartbeat. */
export function extendTtl(region: RegionModel, request: TxnHeartBeatRequest): RegionModel {
  const { primaryLock, startVersion, adviseLockTtl: ttlMs } = request;
  const primary = lockOf(region, primaryLock);
  if (primary?.startTimestamp !== startVersion || primary.ttlMs >= ttlMs) return region;
  return { ...region, locks: region.locks.map((lock) => (lock === primary ? { ...lock, ttlMs } : lock)) };
}

/** The keys that have a lock of the transaction. */
export function lockedKeys({ locks }: RegionModel, start: bigint): Uint8Array[] {
  return locks.filter(({ startTimestamp }) => startTimestamp === start).map(({ key }) => key);
}

/** Resolves the locks of some keys. */
export function resolveKeys(
  region: RegionModel,
  keys: Uint8Array[],
  { startVersion, commitVersion }: ResolveLockRequest,
): Executed {
  if (commitVersion === 0n) return rollbackKeys(region, keys, startVersion);
  const after = commit(region, { startVersion, commitVersion, keys });
  return executed('kvResolveLock', after ?? region, after === undefined ? ABORT : SUCCESS);
}
