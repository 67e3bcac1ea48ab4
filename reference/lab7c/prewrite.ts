/** Locks keys, and deals with the locks of other transactions that are in the way. */
import type { ClientHost, PendingTransaction } from '#kit/design/transaction-client';
import type { Mutation } from '#kit/wire/kvrpc';

import { resolveLocks } from './resolve';
import type { Retries } from './retries';

/**
 * How long a new lock lives. A shorter time aborts slow clients; a longer time blocks others for
 * longer after a crash.
 */
const LOCK_LIFE_MS = 2000;

/**
 * Locks the keys of `some` of the transaction's mutations. Returns false if the transaction has to
 * abort.
 */
export async function prewrite(
  host: ClientHost,
  retries: Retries,
  transaction: PendingTransaction,
  some: readonly Mutation[],
): Promise<boolean> {
  const { startTimestamp: startVersion, beganAtMs } = transaction;
  const primaryLock = transaction.mutations[0]!.key;
  // A TTL counts from the start timestamp, so it includes the age of the transaction.
  const ttlMs = () => Math.ceil(host.runtime.now() - beganAtMs) + LOCK_LIFE_MS;
  do {
    const sent = await retries.send('kvPrewrite', some, (mutations) => ({
      mutations,
      primaryLock,
      startVersion,
      lockTtl: ttlMs(),
    }));
    if (!sent.isComplete) return false;
    const obstacles = sent.responses.flatMap(({ errors }) => errors);
    if (obstacles.length === 0) return true;
    const locks = obstacles.flatMap(({ locked }) => locked ?? []);
    // An obstacle that is no lock is a write conflict, which no waiting removes.
    if (locks.length < obstacles.length) return false;
    const held = await resolveLocks(host, locks);
    // A transaction waits only for older ones, so there is no cycle of waiting transactions.
    if (held.some(({ lockVersion }) => lockVersion > startVersion)) return false;
  } while (await retries.pause());
  return false;
}
