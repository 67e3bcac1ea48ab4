/**
 * Judges one request that has run alone: by the disk before it, its response, and the disk after it. Students get this
 * file, so it only finds faults in an answer, and never makes one.
 */
import { entriesIn } from '#grader/parts/scenarios/mvcc/read-records';
import { type RegionModel, hasLock, lockOf, modelOfKey, writeOf } from '#grader/parts/scenarios/mvcc/region-model';
import type { AnyFields } from '#grader/parts/scenarios/mvcc/situations';
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import type { Overlooked } from '#harness/verdict/detail';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';
import { decomposeTimestamp, printTimestamp } from '#kit/timestamp';
import { Action, type CheckTxnStatusResponse, type PrewriteRequest, type PrewriteResponse } from '#kit/wire/kvrpc';

import { ABORT, type Objection, SUCCESS, printResponses, sameResponse } from './compare-responses';
import { describeAnswer } from './describe-responses';
import type { Disks } from './harm';
import { describeObstacle, hasAllowedErrors, hasCause, mayPass, mustPass, printErrorApart } from './prewrite-errors';
import { objectToGet, objectToScan } from './read-rules';
import {
  type EntryCheck,
  type WriteVerdict,
  checkCommitted,
  checkPrewritten,
  checkRolledBack,
  judgeChanges,
} from './write-rules';

export interface SentRequest {
  readonly name: RequestName;
  readonly request: AnyFields;
}

function startOf({ request }: SentRequest): bigint {
  return (request.startVersion ?? request.lockTs)!;
}

function hasCommit(region: RegionModel, key: Uint8Array, start: bigint): boolean {
  const write = writeOf(region, key, start);
  return write !== undefined && write.kind !== WriteKind.Rollback;
}

/** Whether the key has the lock that a status check asks about, and that lock has not expired. */
function isAlive(region: RegionModel, key: Uint8Array, { lockTs, currentTs }: AnyFields): boolean {
  const ageMs = decomposeTimestamp(currentTs!).physicalMs - decomposeTimestamp(lockTs!).physicalMs;
  return hasLock(region, key, lockTs!) && ageMs <= lockOf(region, key)!.ttlMs;
}

/** Whether the key makes the whole request fail. */
export function forbids(region: RegionModel, key: Uint8Array, sent: SentRequest): boolean {
  const start = startOf(sent);
  if (sent.name === 'kvPrewrite') return !mayPass(region, key, start);
  if (sent.name === 'kvCommit') return !hasLock(region, key, start) && !hasCommit(region, key, start);
  return sent.name === 'kvBatchRollback' && hasCommit(region, key, start);
}

/** Whether the request has work left on the key. */
export function isDue(region: RegionModel, key: Uint8Array, sent: SentRequest): boolean {
  const start = startOf(sent);
  if (sent.name === 'kvPrewrite') return !hasLock(region, key, start);
  if (sent.name === 'kvCommit' || sent.name === 'kvResolveLock') return hasLock(region, key, start);
  if (sent.name === 'kvCheckTxnStatus' && isAlive(region, key, sent.request)) return false;
  return writeOf(region, key, start) === undefined;
}

/** The keys that have a lock of the transaction. */
export function lockedKeys(disk: MemTree, start: bigint): Uint8Array[] {
  const own = [...entriesIn(disk, 'lock', {})].filter(({ value }) => decodeLock(value).startTimestamp === start);
  return own.map(({ key }) => decodeUserKey(key));
}

/** The keys that the request may change. */
function keysOf(disk: MemTree, sent: SentRequest): readonly Uint8Array[] {
  if (sent.name === 'kvResolveLock') return lockedKeys(disk, startOf(sent));
  const { primaryKey, keys, mutations = [] } = sent.request;
  return primaryKey === undefined ? (keys ?? mutations.map(({ key }) => key)) : [primaryKey];
}

/** Whether the request must fail. If the page leaves the choice to a prewrite, its response `found` decides. */
export function mustFail(disk: MemTree, sent: SentRequest, found: unknown): boolean {
  const hasErrors = sent.name === 'kvPrewrite' && (found as PrewriteResponse | undefined)?.errors?.length !== 0;
  return keysOf(disk, sent).some((key) => {
    const region = modelOfKey(disk, key);
    return hasErrors ? !mustPass(region, key, startOf(sent)) : forbids(region, key, sent);
  });
}

export function mustWrite(disk: MemTree, sent: SentRequest, found: unknown): boolean {
  return keysOf(disk, sent).some((key) => isDue(modelOfKey(disk, key), key, sent)) && !mustFail(disk, sent, found);
}

/** @param keys the keys on which the request must have done its work. Default: all of its keys */
export function judgeWrites(
  disks: Disks,
  sent: SentRequest,
  found: unknown,
  overlooked: Overlooked,
  keys: readonly Uint8Array[] = keysOf(disks.before, sent),
): WriteVerdict {
  const { before, after } = disks;
  const { mutations, commitVersion } = sent.request;
  const checkKey = (key: Uint8Array, position: number): EntryCheck[] => {
    const region = modelOfKey(before, key);
    if (!isDue(region, key, sent)) return [];
    if (mutations) return checkPrewritten(after, sent.request as PrewriteRequest, mutations[position]!);
    if (commitVersion) return checkCommitted(after, key, lockOf(region, key)!, commitVersion);
    return checkRolledBack(after, key, startOf(sent), hasLock(region, key, startOf(sent)));
  };
  return judgeChanges(disks, mustFail(before, sent, found) ? [] : keys.flatMap(checkKey), overlooked);
}

/** `undefined` if `found` is a right response of a request that has met `disk`. */
export function objectToResponse(
  disk: MemTree,
  sent: SentRequest,
  found: unknown,
  overlooked: Overlooked,
): Objection | undefined {
  const { name, request } = sent;
  if (name === 'kvGet')
    return objectToGet({ tree: disk, key: request.key!, version: request.version! }, found, overlooked);
  if (name === 'kvScan') return objectToScan(disk, request as never, found, overlooked);
  if (name === 'kvPrewrite') return objectToErrors(disk, request as PrewriteRequest, found, overlooked);
  if (name === 'kvCheckTxnStatus') return objectToStatus(disk, request, found);
  const outcome = mustFail(disk, sent, found) ? ABORT : SUCCESS;
  return sameResponse(name, outcome, found, overlooked) ? undefined : printResponses(name, outcome, found);
}

function objectToErrors(
  disk: MemTree,
  request: PrewriteRequest,
  found: unknown,
  overlooked: Overlooked,
): Objection | undefined {
  if (hasAllowedErrors((key) => modelOfKey(disk, key), request, found, overlooked)) return undefined;
  const errors = (found as PrewriteResponse | undefined)?.errors;
  // A prewrite that has succeeded may be right to pass some records, so only the others are named.
  const isLenient = errors?.length === 0;
  const start = request.startVersion;
  const failing = request.mutations.flatMap(({ key }) => {
    const region = modelOfKey(disk, key);
    const obstacle = describeObstacle(region, key, start, isLenient);
    return obstacle === undefined ? [] : { key, region, obstacle };
  });
  const expected =
    failing.length === 0 ? 'no errors' : `the errors: ${failing.map((each) => each.obstacle).join('; ')}`;
  const texts: Objection = [expected, describeAnswer('kvPrewrite', found)];
  if (texts[0] !== texts[1] || !Array.isArray(errors)) return texts;
  const wrong = failing.findIndex(({ key, region }, i) => !hasCause(region, key, start, errors[i]!, overlooked));
  return wrong < 0 ? texts : printErrorApart(failing[wrong]!.region, failing[wrong]!.key, errors[wrong]!, texts);
}

function objectToStatus(disk: MemTree, request: AnyFields, found: unknown): Objection | undefined {
  const region = modelOfKey(disk, request.primaryKey!);
  const fields = checkStatus(region, request, isAlive(region, request.primaryKey!, request), found);
  if (fields.every(({ isRight }) => isRight)) return undefined;
  const expected = fields.map(({ field, required }) => `${field} ${required}`).join(', ');
  return [expected, describeAnswer('kvCheckTxnStatus', found)];
}

export interface FieldCheck {
  readonly field: 'lockTtl' | 'commitVersion' | 'action';
  readonly isRight: boolean;
  /** Describes what the field must be. */
  readonly required: string;
}

/**
 * Checks each field of a status.
 * @param isRunning whether the transaction has a lock that has not expired
 */
export function checkStatus(
  region: RegionModel,
  { primaryKey: key, lockTs }: AnyFields,
  isRunning: boolean,
  found: unknown,
): FieldCheck[] {
  const { lockTtl, commitVersion, action } = (found ?? {}) as Partial<CheckTxnStatusResponse>;
  const write = writeOf(region, key!, lockTs!);
  const ttlMs = isRunning ? lockOf(region, key!)!.ttlMs : 0;
  const committedAt = hasCommit(region, key!, lockTs!) ? write!.commitTimestamp : 0n;
  const rollback = hasLock(region, key!, lockTs!) ? 'TTLExpireRollback' : 'LockNotExistRollback';
  const done = isRunning || write !== undefined ? 'NoAction' : rollback;
  return [
    { field: 'lockTtl', isRight: lockTtl === ttlMs, required: String(ttlMs) },
    { field: 'commitVersion', isRight: commitVersion === committedAt, required: printTimestamp(committedAt) },
    { field: 'action', isRight: action === Action[done], required: done },
  ];
}
