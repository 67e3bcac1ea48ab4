import { ASYNC_COMMIT_KEYS_MAX, AsyncCommit } from './async-commit';
import type { CommitOutcome } from './commit-outcome';
import type { CommitRequests } from './commit-requests';
import { OnePhaseCommit } from './one-phase-commit';
import type { TransactionOptions } from './transaction-options';
import { TwoPhaseCommit } from './two-phase-commit';

/**
 * Commits a transaction in the fastest way that the options allow. Two phases are always possible. The prewrites are
 * repeated then, which does no harm to keys that are already locked.
 */
export async function commitTransaction(
  options: Required<TransactionOptions>,
  requests: CommitRequests,
): Promise<CommitOutcome> {
  const isSmall = requests.secondaries.length < ASYNC_COMMIT_KEYS_MAX;
  const inOnePhase = options.usesOnePhaseCommit
    ? await new OnePhaseCommit(options.requests, requests).run()
    : undefined;
  if (inOnePhase !== undefined) return inOnePhase;
  const early = options.usesAsyncCommit && isSmall ? await new AsyncCommit(requests).run() : undefined;
  return early ?? new TwoPhaseCommit(options, requests).run();
}
