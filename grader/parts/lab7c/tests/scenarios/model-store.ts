/** The stores of lab7c: the requests of lab4 on the model of a region. So lab7c needs no solution of lab4. */
import * as model from '#grader/parts/scenarios/mvcc/region-model';
import { bytesOf, textOf } from '#kit/bytes';
import type { Requests, Responses } from '#kit/design/transaction-client';
import { aborted, lockInfo, locked, writeConflict } from '#kit/mvcc/key-errors';
import { WriteKind } from '#kit/mvcc/write';
import { decomposeTimestamp } from '#kit/timestamp';
import { Action, type LockInfo, PrewriteRequest } from '#kit/wire/kvrpc';

/** The keys from `start` up to the start of the next region. */
export interface RegionStart {
  readonly id: number;
  readonly start: string;
}

export function regionWith(regions: readonly RegionStart[], key: Uint8Array): number {
  const text = textOf(key);
  return regions.filter(({ start }) => start <= text).at(-1)!.id;
}

/** The data of all regions. A real region is replicated, so no crash loses anything. */
export class ModelStore {
  data = model.EMPTY_REGION;
  regions: readonly RegionStart[] = [
    { id: 1, start: '' },
    { id: 2, start: 'c' },
    { id: 3, start: 'e' },
  ];

  split(at: string): void {
    const old = this.regions.find(({ id }) => id === regionWith(this.regions, bytesOf(at)))!;
    if (old.start === at) return;
    const next = Math.max(...this.regions.map(({ id }) => id)) + 1;
    const halves = [old.start, at].map((start, i) => ({ id: next + i, start }));
    this.regions = this.regions.flatMap((region) => (region === old ? halves : region));
  }

  /** The lock that stops a read of the key at this timestamp. */
  lockBefore(key: Uint8Array, timestamp: bigint): LockInfo | undefined {
    const lock = model.lockOf(this.data, key);
    return lock !== undefined && lock.startTimestamp <= timestamp ? lockInfo(key, lock) : undefined;
  }

  kvPrewrite(request: Requests['kvPrewrite']): Responses['kvPrewrite'] {
    const { region, obstacles } = model.prewrite(this.data, PrewriteRequest.create(request));
    this.data = region;
    const own = { startTs: request.startVersion, primary: request.primaryLock };
    const errors = obstacles.map(({ key, ...why }) =>
      'lock' in why ? locked(key, why.lock) : writeConflict({ ...own, key, conflictTs: why.conflict }),
    );
    return { errors };
  }

  kvCommit(request: Requests['kvCommit']): Responses['kvCommit'] {
    const after = model.commit(this.data, request);
    if (after === undefined) return { error: aborted('a key has neither a lock nor a commit of the transaction') };
    this.data = after;
    return {};
  }

  kvBatchRollback({ keys, startVersion }: Requests['kvBatchRollback']): Responses['kvBatchRollback'] {
    if (keys.some((key) => this.commitOf(key, startVersion) > 0n))
      return { error: aborted('the transaction has committed a key') };
    for (const key of keys) this.data = model.rollback(this.data, key, startVersion);
    return {};
  }

  kvCheckTxnStatus({
    primaryKey: key,
    lockTs,
    currentTs,
  }: Requests['kvCheckTxnStatus']): Responses['kvCheckTxnStatus'] {
    const none = { lockTtl: 0, commitVersion: 0n, action: Action.NoAction };
    if (model.writeOf(this.data, key, lockTs) !== undefined)
      return { ...none, commitVersion: this.commitOf(key, lockTs) };
    const found = model.lockOf(this.data, key);
    const ttlMs = found?.startTimestamp === lockTs ? found.ttlMs : undefined;
    const ageMs = decomposeTimestamp(currentTs).physicalMs - decomposeTimestamp(lockTs).physicalMs;
    if (ttlMs !== undefined && ageMs <= ttlMs) return { ...none, lockTtl: ttlMs };
    this.data = model.rollback(this.data, key, lockTs);
    return { ...none, action: ttlMs === undefined ? Action.LockNotExistRollback : Action.TTLExpireRollback };
  }

  kvResolveLock(request: Requests['kvResolveLock'], region: number): Responses['kvResolveLock'] {
    const keys = this.data.locks
      .filter((lock) => lock.startTimestamp === request.startVersion && regionWith(this.regions, lock.key) === region)
      .map(({ key }) => key);
    return request.commitVersion === 0n
      ? this.kvBatchRollback({ ...request, keys })
      : this.kvCommit({ ...request, keys });
  }

  /** The timestamp at which a transaction has committed the key; 0 if it has not. */
  commitOf(key: Uint8Array, startTimestamp: bigint): bigint {
    const record = model.writeOf(this.data, key, startTimestamp);
    return record === undefined || record.kind === WriteKind.Rollback ? 0n : record.commitTimestamp;
  }
}
