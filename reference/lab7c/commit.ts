/**
 * Two-phase commit without a coordinator's log (Percolator, figure 6). The first key is the primary
 * key, and its commit record is the commit point. Before it, every failure aborts. After it, no
 * failure matters: readers finish the work.
 */
import type { ClientHost, Outcome, PendingTransaction } from '#kit/design/transaction-client';
import type { Mutation } from '#kit/wire/kvrpc';

import { prewrite } from './prewrite';
import { Retries } from './retries';

/**
 * How long each phase tries. The first phase must be able to outwait the lock of a crashed client.
 */
const PATIENCE_MS = 5000;

/**
 * Commits the transaction. The locks that are left when the outcome is known are removed in the
 * background.
 */
export async function commitTransaction(
  host: ClientHost,
  transaction: PendingTransaction,
): Promise<Outcome> {
  const commitTimestamp = await prepare(host, transaction);
  if (commitTimestamp === undefined) return abort(host, transaction);

  const { startTimestamp: startVersion, mutations } = transaction;
  const commitKeys = (some: readonly Mutation[]) =>
    new Retries(host, PATIENCE_MS).send('kvCommit', some, (group) => ({
      startVersion,
      commitVersion: commitTimestamp,
      keys: keysOf(group),
    }));

  const decision = await commitKeys(mutations.slice(0, 1));
  const answer = decision.responses[0];
  // An attempt without an answer may have committed. A rollback of the other keys would then tear
  // the transaction apart.
  if (answer === undefined) {
    return decision.isInDoubt ? { kind: 'unknown' } : abort(host, transaction);
  }
  // The lock has expired, and another client has rolled the transaction back.
  if (answer.error !== undefined) return abort(host, transaction);
  void commitKeys(mutations.slice(1));
  return { kind: 'committed', commitTimestamp };
}

/**
 * The first phase: locks all keys. Returns the commit timestamp, or `undefined` if the transaction
 * cannot commit.
 */
async function prepare(
  host: ClientHost,
  transaction: PendingTransaction,
): Promise<bigint | undefined> {
  const retries = new Retries(host, PATIENCE_MS);
  const lock = (some: readonly Mutation[]) => prewrite(host, retries, transaction, some);
  // A reader that meets a secondary lock and finds no primary lock rolls the transaction back. So
  // the primary key is first.
  if (!(await lock(transaction.mutations.slice(0, 1)))) return undefined;
  if (!(await lock(transaction.mutations.slice(1)))) return undefined;
  // Every reader with a greater timestamp than this one starts after all keys are locked, so it
  // cannot miss a write.
  return retries.timestamp();
}

/**
 * Call this only if no request can commit the transaction any more. The rollback saves others the
 * wait for the TTL.
 */
function abort(
  host: ClientHost,
  { startTimestamp: startVersion, mutations }: PendingTransaction,
): Outcome {
  void new Retries(host, PATIENCE_MS).send('kvBatchRollback', mutations, (group) => ({
    startVersion,
    keys: keysOf(group),
  }));
  return { kind: 'aborted' };
}

function keysOf(mutations: readonly Mutation[]): Uint8Array[] {
  return mutations.map((mutation) => mutation.key);
}
