import { ASYNC_COMMIT_KEYS_MAX, AsyncCommit } from './async-commit';
import type { CommitOutcome } from './commit-outcome';
import type { CommitRequests } from './commit-requests';
import { OnePhaseCommit } from './one-phase-commit';
import type { TransactionOptions } from './transaction-options';
import { TwoPhaseCommit } from './two-phase-commit';

/** Commits a transaction with the fastest protocol that the options allow: one-phase commit, then async commit, then two-phase commit. A fallback repeats the prewrites, which is safe because they are idempotent. */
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
