/** Draws the states that clients leave if they stop between two keys of a transaction. */
import type { Draws } from '#grader/parts/scenarios/draws';
import { mustPass } from '#grader/parts/scenarios/transactions/prewrite-errors';
import { lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import { type Write, WriteKind, writeKindOf } from '#kit/mvcc/write';
import type { PrewriteRequest } from '#kit/wire/kvrpc';

import { EMPTY_REGION, type RegionModel, union } from './region-model';
import type { RunData } from './settings';

/** The history is short, because a search only runs into the next key if its own key has no matching record. */
const STARTS = [10, 20, 30];
const END = 50;

/** A key that still has a lock of async commit. */
export interface AsyncLock {
  readonly key: Uint8Array;
  /** The request that has locked it. */
  readonly request: PrewriteRequest;
  /** 0 if the transaction does not commit. */
  readonly commitVersion: bigint;
}

export interface UnfinishedRegion {
  readonly model: RegionModel;
  /** Timestamps to read at: the start of each transaction, and one after all commits. */
  readonly timestamps: readonly bigint[];
  readonly asyncLocks: readonly AsyncLock[];
}

/**
 * Builds a region in which each transaction has prewritten, committed or rolled back only some of its keys. With the
 * inputs of a cluster, the transactions use async commit, or are copies from another cluster.
 */
export function unfinishedTransactions(data: RunData, draws: Draws, allKeys: readonly Uint8Array[]): UnfinishedRegion {
  const asyncLocks: AsyncLock[] = [];
  let model = EMPTY_REGION;
  for (const i of draws.steps('unfinished transactions', STARTS.length)) {
    const startVersion = data.timestamp(STARTS[i]!);
    // Two transactions can get the same commit timestamp, as they can with async commit.
    const commitVersion = startVersion + draws.oneOf([5n, 15n]);
    const commits = !draws.oneIn(3);
    const drawn = draws.some(allKeys, draws.between(3, allKeys.length));
    const keys = drawn.filter((key) => !commits || mustPass(model, key, startVersion));
    const primary = draws.oneIn(3) ? data.key('in another region') : keys[0]!;
    // These need no draw of their own, so the setting leaves the rest of the history as it is.
    const isCopy = data.hasClusterInputs && commits && (i + drawn.length) % 3 === 0;
    const isAsync = data.hasClusterInputs && !isCopy;
    for (const [position, key] of keys.entries()) {
      const value = data.value(draws.oneIn(6) ? '' : `v${i}.${position}`);
      const mutation = draws.oneIn(4) ? draws.oneOf([remove(key), lockOnly(key)]) : put(key, value);
      const request = prewriteOf(startVersion, [mutation], { primary, ttlMs: data.ttlMs(1 + position) });
      const wasLocked = (commits || !draws.oneIn(3)) && mustPass(model, key, startVersion);
      // A client commits the primary key before all others.
      const hasEnded = (commits && key === primary) || draws.oneIn(2);

      const [own, kind] = [{ key, startTimestamp: startVersion }, writeKindOf(mutation.op)];
      const values = kind === WriteKind.Put ? [{ ...own, value: mutation.value }] : [];
      if (hasEnded && commits) {
        model = union(model, { writes: [{ ...own, kind, commitTimestamp: commitVersion }], values });
      } else if (hasEnded) {
        model = union(model, { writes: [{ ...own, kind: WriteKind.Rollback, commitTimestamp: startVersion }] });
      } else if (wasLocked) {
        const secondaries = key === primary ? [...keys.slice(1), data.key('in another region')] : [];
        const protocol = isAsync && { asyncCommit: { minCommitTimestamp: commitVersion, secondaries } };
        const lock = { ...own, primary: request.primaryLock, ttlMs: request.lockTtl, kind, ...protocol };
        model = union(model, { locks: [lock], values });
        if (isAsync) asyncLocks.push({ key, request, commitVersion: commits ? commitVersion : 0n });
      }
    }
    if (isCopy) model = withOrigin(model, startVersion, 1 + i);
  }
  return { model, asyncLocks, timestamps: [...STARTS, END].map((timestamp) => data.timestamp(timestamp)) };
}

function withOrigin(model: RegionModel, start: bigint, origin: number): RegionModel {
  const marked = <Item extends Write>(item: Item): Item =>
    item.startTimestamp === start && item.kind !== WriteKind.Rollback ? { ...item, origin } : item;
  return { ...model, locks: model.locks.map(marked), writes: model.writes.map(marked) };
}
