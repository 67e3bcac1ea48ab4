/**
 * `kvResolveLock` reads the locks before it has their latches. Other requests may lock or unlock keys in between, so
 * these checks accept a write for any subset of the locks. A request may also write several batches.
 */
import { modelOf } from '#grader/parts/scenarios/mvcc/region-model';
import { ABORT, SUCCESS, sameResponse } from '#grader/parts/scenarios/transactions/compare-responses';
import { COMMITTED, describeAnswer } from '#grader/parts/scenarios/transactions/describe-responses';
import type { Disks } from '#grader/parts/scenarios/transactions/harm';
import { lockedKeys } from '#grader/parts/scenarios/transactions/request-rules';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import type { MemTree } from '#kit/engines/mem-tree';
import { lockKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';
import type { ResolveLockRequest } from '#kit/wire/kvrpc';

function isLocked(disk: MemTree, key: Uint8Array, start: bigint): boolean {
  const lock = disk.get('lock', lockKey(key));
  return lock !== undefined && decodeLock(lock).startTimestamp === start;
}

/** The keys of the transaction that a write has unlocked. */
export function unlockedKeys({ before, after }: Disks, start: bigint): Uint8Array[] {
  return lockedKeys(before, start).filter((key) => !isLocked(after, key, start));
}

export interface ResolveAnswer {
  readonly request: ResolveLockRequest;
  readonly found: unknown;
  /** All states of the region that the request may have read, from its start to its response. */
  readonly seen: readonly MemTree[];
  readonly property: Property;
  /** Builds the failure message for a problem. */
  readonly fail: (problem: string) => string;
}

/**
 * Checks that all locks that the transaction held when the request began are gone, whether this request or another
 * removed them.
 */
export function checkResolved({ request, found, seen, property, fail }: ResolveAnswer): void {
  const { startVersion } = request;
  const isRefused = sameResponse('kvResolveLock', ABORT, found);
  // Also accepted: an error, if a key of the transaction already has the opposite outcome.
  if (isRefused && seen.some((disk) => hasOppositeOutcome(disk, request))) return;
  const text = describeAnswer('kvResolveLock', found);
  const succeeded = sameResponse('kvResolveLock', SUCCESS, found);
  check(succeeded, property, () => fail(`Expected ${COMMITTED}; found ${text}.`));
  const left = lockedKeys(seen[0]!, startVersion).filter((key) =>
    seen.every((disk) => isLocked(disk, key, startVersion)),
  );
  const names = (): string => left.map((key) => printEnds(key)).join(', ');
  check(left.length === 0, property, () =>
    fail(`Expected no lock of transaction ${printTimestamp(startVersion)} afterwards; found its lock on ${names()}.`),
  );
}

/**
 * Whether another request has rolled back a key that this request should commit, or has committed a key that this
 * request should roll back.
 */
function hasOppositeOutcome(disk: MemTree, { startVersion, commitVersion }: ResolveLockRequest): boolean {
  const own = modelOf(disk).writes.filter(({ startTimestamp }) => startTimestamp === startVersion);
  const hasRollback = own.some(({ kind }) => kind === WriteKind.Rollback);
  const hasCommit = own.some(({ kind }) => kind !== WriteKind.Rollback);
  const shouldRollBack = commitVersion === 0n;
  return shouldRollBack ? hasCommit : hasRollback;
}
