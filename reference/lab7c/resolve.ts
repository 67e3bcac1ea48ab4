/**
 * Lazy recovery (Percolator, section 2.2). A client that meets a lock asks the primary key for the
 * outcome of the lock's transaction, and copies this outcome to the lock. It never decides by
 * itself: only the primary key can, atomically.
 */
import type { ClientHost } from '#kit/design/transaction-client';
import type { LockInfo } from '#kit/wire/kvrpc';

import { Retries, groupBy } from './retries';

/** Callers meet the lock again if it stays, so there is no reason to try for long. */
const PATIENCE_MS = 500;

/**
 * Removes the locks of transactions that have ended or expired. Returns the locks that may still be
 * there.
 */
export async function resolveLocks(
  host: ClientHost,
  locks: readonly LockInfo[],
): Promise<readonly LockInfo[]> {
  const retries = new Retries(host, PATIENCE_MS);
  const currentTs = await retries.timestamp();
  if (currentTs === undefined) return locks;
  const byOwner = groupBy(locks, ({ lockVersion }) => lockVersion);
  const kept = await Promise.all(
    byOwner.map(async ([, owned]) =>
      (await resolveOwner(retries, owned, currentTs)) ? [] : owned,
    ),
  );
  return kept.flat();
}

/** Resolves locks of one transaction. Returns whether they are gone. */
async function resolveOwner(
  retries: Retries,
  locks: readonly LockInfo[],
  currentTs: bigint,
): Promise<boolean> {
  const { primaryLock: primaryKey, lockVersion: lockTs } = locks[0]!;
  const asked = await retries.send('kvCheckTxnStatus', [{ key: primaryKey }], () => ({
    primaryKey,
    lockTs,
    currentTs,
  }));
  const status = asked.responses[0];
  if (status === undefined || status.lockTtl > 0) return false;
  // The status of a transaction that is rolled back has the commit timestamp 0, and 0 makes
  // `kvResolveLock` roll back.
  const resolved = await retries.send('kvResolveLock', locks, () => ({
    startVersion: lockTs,
    commitVersion: status.commitVersion,
  }));
  return resolved.isComplete;
}
