/** Shorthand builders for transaction requests. */
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { EMPTY_BYTES } from '#kit/bytes';
import { type CommitRequest, type GetRequest, type Mutation, Op, PrewriteRequest } from '#kit/wire/kvrpc';

export function put(key: Data, value: Data): Mutation {
  return { op: Op.Put, key: dataBytes(key), value: dataBytes(value) };
}

export function remove(key: Data): Mutation {
  return { op: Op.Del, key: dataBytes(key), value: EMPTY_BYTES };
}

/** Locks the key and does not change it. */
export function lockOnly(key: Data): Mutation {
  return { op: Op.Lock, key: dataBytes(key), value: EMPTY_BYTES };
}

export function getAt(version: bigint, key: Data): GetRequest {
  return { key: dataBytes(key), version };
}

/** @param primary default: the key of the first mutation */
export function prewriteOf(
  startVersion: bigint,
  mutations: readonly Mutation[],
  { primary = mutations[0]!.key, ttlMs = 3000 }: { readonly primary?: Data; readonly ttlMs?: number } = {},
): PrewriteRequest {
  return PrewriteRequest.create({
    startVersion,
    mutations: [...mutations],
    primaryLock: dataBytes(primary),
    lockTtl: ttlMs,
  });
}

export function commitOf(startVersion: bigint, commitVersion: bigint, ...keys: readonly Data[]): CommitRequest {
  return { startVersion, commitVersion, keys: keys.map(dataBytes) };
}
