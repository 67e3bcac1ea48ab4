import type { ClusterTarget } from '#cluster/changes/cluster-target';
import { NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { printErrorUnwrapped } from '#cli/print';
import { findParts, loadModules } from '#operations/solution-code';
import { Unavailable } from '#kit/unavailable';

import type { ChangeSink } from './follow';

/**
 * While the source cluster has no changes, the feed's position is saved in the target cluster only at this interval, in
 * milliseconds.
 */
const IDLE_MS = 5_000;

/**
 * Applies changes to another cluster. If that cluster does not answer, a retry is safe: the target knows
 * which changes it has applied.
 */
export function copier(target: ClusterTarget, solution: string): ChangeSink {
  const { folders } = findParts(solution, ['lab6c'], 'A copier');
  const { load } = loadModules(folders, [], printErrorUnwrapped);
  const { copyChanges } = load('#labs/lab6c/copy-changes');
  let copiedAt = -Infinity;
  return async (found) => {
    if (found.transactions.length === 0 && performance.now() - copiedAt < IDLE_MS) return undefined;
    try {
      await copyChanges(target, found);
    } catch (error) {
      if (error instanceof Unavailable || error instanceof NotCommitted || error instanceof OutcomeUnknown)
        return { what: 'the other cluster to take the changes', reason: error.message };
      throw error;
    }
    copiedAt = performance.now();
    return undefined;
  };
}
