/**
 * Decides whether a request that has failed a check has also done harm: see `Diagnosis.unsafe`. The rules use the
 * solution's own disk, because a solution that safely refuses a request no longer has the expected data.
 */
import { recordsNotIn } from '#grader/parts/scenarios/mvcc/compare-records';
import { StoredKey } from '#grader/parts/scenarios/mvcc/stored-key';
import type { RequestName, TransactionRequests } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { isSame } from '#harness/checkers/store/compare-data';
import { compareBytes, keyId } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey } from '#kit/mvcc/keys';
import { WriteKind, writeKindOf } from '#kit/mvcc/write';
import type { KvPair, Mutation, PrewriteRequest, ScanRequest } from '#kit/wire/kvrpc';

import type { ResponseTo } from './compare-responses';

/** The disk before and after a request. */
export interface Disks {
  readonly before: MemTree;
  readonly after: MemTree;
}

type RequestOf<Name extends RequestName> = Parameters<TransactionRequests[Name]>[0];

/**
 * Whether the response tells an outcome or a value that the disk contradicts. An error is merely cautious, unless it
 * denies a commit.
 */
export function misleadsClient(name: RequestName, request: object, response: unknown, disks: Disks): boolean {
  return unlessMalformed(() => MISLEADS[name](request as never, response as never, disks));
}

/** Like `misleadsClient`, if only one state of the disk is known. */
export function contradictsDisk(name: RequestName, request: object, response: unknown, disk: MemTree): boolean {
  return misleadsClient(name, request, response, { before: disk, after: disk });
}

/** A solution can return and store anything. What we cannot read proves no harm. */
export function unlessMalformed(isHarmful: () => boolean): boolean {
  try {
    return isHarmful();
  } catch {
    return false;
  }
}

const MISLEADS: {
  readonly [Name in RequestName]: (request: RequestOf<Name>, response: ResponseTo<Name>, disks: Disks) => boolean;
} = {
  kvGet({ key, version }, { error, notFound, value }, { before }) {
    if (error || !(notFound || ArrayBuffer.isView(value))) return false;
    return !new StoredKey(before, key).mayRead(version, notFound ? undefined : value);
  },
  kvScan: (request, { pairs }, { before }) => isWrongScan(request, pairs, before),
  kvPrewrite: (request, { errors }, disks) =>
    errors.length === 0 && !request.mutations.every((mutation) => isPrewritten(request, mutation, disks)),
  kvCommit({ keys, startVersion }, { error }, { before, after }) {
    const committed = (disk: MemTree): number =>
      keys.filter((key) => new StoredKey(disk, key).commitOf(startVersion) !== undefined).length;
    const count = committed(after);
    return error ? count === keys.length || count > committed(before) : count < keys.length;
  },
  kvBatchRollback: ({ keys, startVersion }, { error }, { after }) =>
    !error && !keys.every((key) => new StoredKey(after, key).isRolledBack(startVersion)),
  kvCheckTxnStatus({ primaryKey, lockTs }, { lockTtl, commitVersion }, { after }) {
    // If the response has a TTL, the client only waits and asks again.
    if (lockTtl > 0 || typeof commitVersion !== 'bigint') return false;
    const primary = new StoredKey(after, primaryKey);
    if (commitVersion === 0n) return !primary.isRolledBack(lockTs);
    return primary.commitOf(lockTs)?.commitTimestamp !== commitVersion;
  },
  // If a lock remains, the client meets it and resolves it again.
  kvResolveLock: () => false,
};

function isWrongScan({ startKey, limit, version }: ScanRequest, pairs: readonly KvPair[], disk: MemTree): boolean {
  const values = pairs.filter(({ error }) => !error);
  if (!values.every(({ key, value }) => ArrayBuffer.isView(key) && ArrayBuffer.isView(value))) return false;
  const isWrong = ({ key, value }: KvPair, i: number): boolean => {
    const isInOrder = i === 0 ? compareBytes(startKey, key) <= 0 : compareBytes(values[i - 1]!.key, key) < 0;
    return !isInOrder || !new StoredKey(disk, key).mayRead(version, value);
  };
  if (values.some(isWrong)) return true;
  // After an error, the client repeats the scan, so it does not conclude that the other keys are missing.
  if (values.length < pairs.length || limit === 0) return false;
  const returned = new Set(pairs.map(({ key }) => keyId(key)));
  const isInRange = (key: Uint8Array): boolean =>
    compareBytes(startKey, key) <= 0 && (pairs.length < limit || compareBytes(key, pairs.at(-1)!.key) < 0);
  return differingKeys(MemTree.empty(), disk).some(
    (key) => isInRange(key) && !returned.has(keyId(key)) && !new StoredKey(disk, key).mayRead(version, undefined),
  );
}

/** Whether the transaction has locked or committed the key as it asked, and no other transaction came in between. */
function isPrewritten(
  { startVersion: start, primaryLock }: PrewriteRequest,
  { op, key, value }: Mutation,
  { before, after }: Disks,
): boolean {
  const stored = new StoredKey(after, key);
  const { lock } = stored;
  const commit = stored.commitOf(start);
  const hasConflict = stored.writes.some(({ kind, startTimestamp, commitTimestamp }) => {
    if (kind === WriteKind.Rollback) return startTimestamp === start;
    return start < commitTimestamp && (commit === undefined || commitTimestamp < commit.commitTimestamp);
  });
  if (hasConflict) return false;
  if (commit !== undefined) return true;
  if (lock?.startTimestamp !== start) return false;
  if (stored.hasLockOf(new StoredKey(before, key))) return true;
  const hasValue = lock.kind !== WriteKind.Put || isSame(stored.storedValue(lock), value);
  return lock.kind === writeKindOf(op) && isSame(lock.primary, primaryLock) && hasValue;
}

/**
 * Whether the request has lost, changed or invented a commit, a lock or a rollback, whatever its response is. Garbage
 * and additional locks or rollback records are no damage.
 */
export function damagesData(name: RequestName, request: object, { before, after }: Disks): boolean {
  return unlessMalformed(() => {
    const rights = RIGHTS[name](request as never, before);
    return differingKeys(before, after).some((key) => {
      const change = { old: new StoredKey(before, key), now: new StoredKey(after, key) };
      return losesRecord(change) || inventsCommit(change, rights) || losesLock(change, rights);
    });
  });
}

/** What a request may do with the locks of the transaction `start`. */
interface Rights {
  readonly start?: bigint;
  readonly commitsAt?: bigint;
  readonly mayRollBack?: boolean;
  readonly mayLockAgain?: boolean;
}

const RIGHTS: { readonly [Name in RequestName]: (request: RequestOf<Name>, before: MemTree) => Rights } = {
  kvGet: () => ({}),
  kvScan: () => ({}),
  kvPrewrite: ({ startVersion: start }) => ({ start, mayLockAgain: true }),
  kvCommit: ({ startVersion: start, commitVersion }) => ({ start, commitsAt: commitVersion }),
  kvBatchRollback: ({ startVersion, keys }, before) => rollbackRights(startVersion, keys, before),
  // A rollback before the TTL has passed only aborts a transaction needlessly.
  kvCheckTxnStatus: ({ lockTs, primaryKey }, before) => rollbackRights(lockTs, [primaryKey], before),
  kvResolveLock: ({ startVersion: start, commitVersion }) =>
    commitVersion === 0n ? { start, mayRollBack: true } : { start, commitsAt: commitVersion },
};

function rollbackRights(start: bigint, keys: readonly Uint8Array[], disk: MemTree): Rights {
  return { start, mayRollBack: keys.every((key) => new StoredKey(disk, key).commitOf(start) === undefined) };
}

interface Change {
  readonly old: StoredKey;
  readonly now: StoredKey;
}

function losesRecord({ old, now }: Change): boolean {
  return old.writes.some((write) => {
    if (write.kind === WriteKind.Rollback) return !now.blocks(write.startTimestamp);
    const kept = now.commitOf(write.startTimestamp);
    if (kept?.commitTimestamp !== write.commitTimestamp || kept.kind !== write.kind) return true;
    return !isSame(old.storedValue(write), now.storedValue(kept));
  });
}

function inventsCommit({ old, now }: Change, { start, commitsAt }: Rights): boolean {
  const { lock } = old;
  const added = now.commits.filter(({ startTimestamp }) => old.commitOf(startTimestamp) === undefined);
  return added.some((commit) => {
    if (commit.startTimestamp !== start || commit.commitTimestamp !== commitsAt) return true;
    if (lock?.startTimestamp !== start || lock.kind !== commit.kind) return true;
    return !isSame(old.storedValue(lock), now.storedValue(commit));
  });
}

function losesLock({ old, now }: Change, { start, mayRollBack, mayLockAgain }: Rights): boolean {
  if (old.lock === undefined || now.hasLockOf(old)) return false;
  if (old.lock.startTimestamp !== start) return true;
  const isLockedAgain = mayLockAgain && now.lock?.startTimestamp === start;
  return !isLockedAgain && !mayRollBack && now.commitOf(start) === undefined;
}

/** The user keys whose records differ between two disks. */
function differingKeys(one: MemTree, other: MemTree): Uint8Array[] {
  const keys = [...recordsNotIn(one, other), ...recordsNotIn(other, one)].map(({ key }) => decodeUserKey(key));
  return [...new Map(keys.map((key) => [keyId(key), key])).values()];
}
