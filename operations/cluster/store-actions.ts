/** The actions that change the stores of a running cluster. */
import { ClusterError } from '#server/system/cluster-error';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import type { Pending } from '#server/system/waiting';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { waitUntil } from '#cli/progress/waits';
import { quantity } from '#kit/quantity';

import { adviceFor } from './advice';
import { type ActionFlags, askCluster } from './ask-cluster';
import { lacksStores, pendingRemoval, pendingRestart, regionsToMove } from './cluster-waits';
import { describeWarnings } from './describe-status';

interface Added {
  readonly store: number;
}

export async function addStore(flags: ActionFlags): Promise<ExitCode> {
  const { store } = await askCluster<Added>(flags, 'POST', '/stores', 'the new store to start');
  await printJoined(flags, store);
  return EXIT.pass;
}

export async function removeStore(flags: ActionFlags, storeId: number): Promise<ExitCode> {
  await askCluster(flags, 'POST', `/stores/${storeId}/remove`, 'the scheduler to accept the removal');
  await untilGone(flags, storeId);
  print(`store ${storeId} was removed.`);
  await printWarnings(flags);
  return EXIT.pass;
}

export async function replaceStore(flags: ActionFlags, storeId: number): Promise<ExitCode> {
  const what = 'the new store to start, and the scheduler to accept the removal';
  const { store } = await askCluster<Added>(flags, 'POST', `/stores/${storeId}/replace`, what);
  await printJoined(flags, store);
  await untilGone(flags, storeId);
  print(`store ${storeId} was replaced by store ${store}.`);
  await printWarnings(flags);
  return EXIT.pass;
}

/** Stops the store if it runs, and starts it. Completes when it has caught up. */
export async function restartStore(flags: ActionFlags, storeId: number): Promise<ExitCode> {
  await askCluster(flags, 'POST', `/stores/${storeId}/restart`, `store ${storeId} to stop and to start`);
  await printJoined(flags, storeId);
  await untilStatus(flags, (status) => pendingRestart(status, storeId), {
    stalled: 'Do not restart another store yet.',
    stopped: 'The cluster has stopped.',
  });
  print(`store ${storeId} was restarted.`);
  return EXIT.pass;
}

/** Prints what the cluster lacks after a store has gone. */
async function printWarnings(flags: ActionFlags): Promise<void> {
  const status = await askCluster<ClusterStatus>(flags, 'GET', '/status');
  if (lacksStores(status))
    print(`Too few stores run for ${quantity(status.replicas, 'replica')}. Start or add one: npx typekv cluster join`);
  const advice = adviceFor({ ...status, directory: flags.directory }, { isDisturbed: true });
  for (const line of [...advice, ...describeWarnings(status)]) print(line);
}

async function printJoined(flags: ActionFlags, storeId: number): Promise<void> {
  const { stores } = await askCluster<ClusterStatus>(flags, 'GET', '/status');
  const { address, process: pid } = stores.find(({ id }) => id === storeId)!;
  print(`store ${storeId}  ${address}  process ${pid}`);
}

/** Completes when the store has left. Prints how many regions are left. */
function untilGone(flags: ActionFlags, storeId: number): Promise<void> {
  let last: number | undefined;
  const pending = (status: ClusterStatus): Promise<Pending | undefined> => {
    const left = regionsToMove(status, storeId).length;
    if (left !== last && left > 0 && !lacksStores(status))
      print(`${quantity(left, 'region needs', 'regions need')} a replica on another store.`);
    last = left;
    return pendingRemoval(status, storeId);
  };
  return untilStatus(flags, pending, {
    stalled: `The cluster continues to remove store ${storeId}. Watch it: npx typekv cluster status`,
    stopped: `The cluster has stopped. Its next start continues to remove store ${storeId}.`,
  });
}

const POLL_MS = 500;

/**
 * Polls the status until nothing is pending.
 * @param advice what the user reads if there is no progress, or if the cluster stops
 * @throws ClusterError
 */
function untilStatus(
  { directory }: ActionFlags,
  pending: (status: ClusterStatus) => Promise<Pending | undefined>,
  advice: { readonly stalled: string; readonly stopped: string },
): Promise<void> {
  const look = async (): Promise<Pending | { result: undefined }> => {
    const status = await callCluster<ClusterStatus>(directory, 'GET', '/status', { say: printError });
    if (status === undefined) throw new ClusterError(advice.stopped);
    // The supervisor names the directory relative to its own working directory.
    return (await pending({ ...status, directory })) ?? { result: undefined };
  };
  return waitUntil(look, { say: printError, advice: advice.stalled, intervalMs: POLL_MS });
}
