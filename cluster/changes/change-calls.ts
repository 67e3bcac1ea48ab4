import { type Caller, CallerLeft } from '#cluster/services/caller';
import type { StoreCalls } from '#cluster/services/store-methods';
import { ReadBarrier } from '#cluster/transactions/read-barrier';
import type { SafePointGuard } from '#cluster/transactions/safe-point-guard';
import {
  type TransactionServiceOptions,
  type TransactionCalls,
  transactionCalls,
} from '#cluster/transactions/transaction-service';
import { EMPTY_BYTES } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { KeyRange } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { lockKey } from '#kit/mvcc/keys';
import type { SchedulerClient } from '#kit/scheduler-client';
import { intersection } from '#kit/store/key-range';
import { versionOf } from '#kit/store/region';
import { RegionRefusal } from '#kit/store/region-errors';
import { ChangedKey, type ChangesRequest, ChangesResponse } from '#kit/wire/kvrpc';

import { RegionAccess, type RegionHost } from '#cluster/store/service/kv-service';
import { RegionFeeds } from './region-feeds';

export type CallsWithChanges = TransactionCalls & Pick<StoreCalls, 'kvChanges'>;

export interface ChangeServiceOptions extends TransactionServiceOptions {
  /** See `RegionFeedsEnvironment`. */
  readonly feedBytes?: number;
}

/**
 * The handlers of a store for transactions and for change feeds. They share one `ReadBarrier`, because both must wait
 * for prewrites that are choosing a commit timestamp.
 */
export function callsWithChanges(
  store: RegionHost,
  scheduler?: Pick<SchedulerClient, 'timestamp'>,
  storage: ChangeServiceOptions = {},
): CallsWithChanges {
  const barrier = storage.barrier ?? new ReadBarrier();
  const feeds = new RegionFeeds({
    store,
    barrier,
    timestamp: () => timestampOf(scheduler),
    feedBytes: storage.feedBytes,
  });
  const regions = new RegionAccess(store);
  return {
    ...transactionCalls(store, scheduler, { ...storage, barrier }),
    kvChanges: (request, caller) =>
      changes({ feeds, regions, rawEnd: storage.rawEnd, safePoint: storage.safePoint }, request, caller),
  };
}

function timestampOf(scheduler: Pick<SchedulerClient, 'timestamp'> | undefined): Promise<bigint> {
  if (scheduler !== undefined) return scheduler.timestamp();
  return Promise.reject(new TypeKVError('InvalidArgument', 'a change feed needs a cluster with a scheduler'));
}

interface Environment {
  readonly feeds: RegionFeeds;
  readonly regions: RegionAccess;
  /** The end of the key range of the raw API. Feeds skip the keys before it. */
  readonly rawEnd: Uint8Array | undefined;
  readonly safePoint: SafePointGuard | undefined;
}

async function changes(
  { feeds, regions, rawEnd, safePoint }: Environment,
  request: ChangesRequest,
  caller: Caller | undefined,
): Promise<ChangesResponse> {
  const { context, feedId, fromVersion, fromKey, skipCopies: skipsCopies } = request;
  const header = regions.headerOf(context, lockKey(request.startKey));
  const name = `${feedId} ${header.regionId} ${versionOf(header)}`;
  const from = { timestamp: fromVersion, key: fromKey };
  try {
    const range = intersection(rangeOf(request), { start: rawEnd ?? EMPTY_BYTES });
    const page = await feeds.page(name, { header, range, from, skipsCopies }, caller);
    if (safePoint !== undefined) {
      const local = regions.leaderSnapshot(header);
      local?.reader.close();
      // The collector can delete a change at the safe point itself.
      const position = fromVersion > 0n ? fromVersion - 1n : 0n;
      await safePoint.check(position, local && { regionId: header.regionId, term: local.term });
    }
    return ChangesResponse.create({
      changes: page.changes.map(encodeChange),
      hasMore: page.hasMore,
      resolvedVersion: page.resolved,
    });
  } catch (error) {
    // A retry of a dropped request may already wait in the same session.
    if (!(error instanceof CallerLeft)) feeds.forget(name);
    if (error instanceof RegionRefusal) return ChangesResponse.create({ regionError: error.regionError });
    throw error;
  }
}

function rangeOf({ startKey, endKey }: ChangesRequest): KeyRange {
  return { start: lockKey(startKey), ...(endKey.length > 0 && { end: lockKey(endKey) }) };
}

function encodeChange({ key, value, startTimestamp, commitTimestamp }: Change): ChangedKey {
  const deleted = value === undefined;
  return ChangedKey.create({
    key,
    value: value ?? EMPTY_BYTES,
    deleted,
    startVersion: startTimestamp,
    commitVersion: commitTimestamp,
  });
}
