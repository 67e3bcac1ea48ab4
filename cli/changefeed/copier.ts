import type { copyChanges } from '#labs/lab6c/copy-changes';
import type { ClusterTarget } from '#cluster/changes/cluster-target';
import { NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { printError } from '#cli/print';
import { findParts, loadModules } from '#cli/solution-code';
import type { ResolvedChanges } from '#kit/changes/change';
import { Unavailable } from '#kit/unavailable';

/**
 * While the source cluster has no changes, the feed's position is saved in the target cluster only at this interval, in
 * milliseconds.
 */
const IDLE_MS = 5_000;
const RETRY_MS = 500;

/**
 * Applies changes to another cluster, and retries if that cluster does not answer. A retry is safe: the target knows
 * which changes it has applied.
 */
export function copier(target: ClusterTarget, solution: string): (found: ResolvedChanges) => Promise<void> {
  const { folders } = findParts(solution, ['lab6c'], 'A copier');
  const { load } = loadModules(folders, [], printError);
  const { copyChanges: copy } = load<{ copyChanges: typeof copyChanges }>('#labs/lab6c/copy-changes');
  let copiedAt = -Infinity;
  return async (found) => {
    if (found.transactions.length === 0 && performance.now() - copiedAt < IDLE_MS) return;
    while (!(await isCopied(copy(target, found)))) await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    copiedAt = performance.now();
  };
}

async function isCopied(copying: Promise<void>): Promise<boolean> {
  try {
    await copying;
    return true;
  } catch (error) {
    if (error instanceof Unavailable || error instanceof NotCommitted || error instanceof OutcomeUnknown) return false;
    throw error;
  }
}
