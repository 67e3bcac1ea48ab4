/** The actions that change the stores of a running cluster. */
import { ClusterError } from '#server/directory/cluster-error';
import { type ClusterStatus, isComplete, type RegionStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print } from '#cli/print';
import { quantity } from '#kit/quantity';

import { type ActionFlags, askCluster } from './ask-cluster';

interface Added {
  readonly store: number;
}

export async function addStore(flags: ActionFlags): Promise<ExitCode> {
  const { store } = await askCluster<Added>(flags, 'POST', '/stores');
  await printJoined(flags, store);
  return EXIT.pass;
}

export async function removeStore(flags: ActionFlags, storeId: number): Promise<ExitCode> {
  await askCluster(flags, 'POST', `/stores/${storeId}/remove`);
  await untilGone(flags, storeId);
  print(`store ${storeId} was removed.`);
  return EXIT.pass;
}

export async function replaceStore(flags: ActionFlags, storeId: number): Promise<ExitCode> {
  const { store } = await askCluster<Added>(flags, 'POST', `/stores/${storeId}/replace`);
  await printJoined(flags, store);
  await untilGone(flags, storeId);
  print(`store ${storeId} was replaced by store ${store}.`);
  return EXIT.pass;
}

async function printJoined(flags: ActionFlags, storeId: number): Promise<void> {
  const { stores } = await askCluster<ClusterStatus>(flags, 'GET', '/status');
  const { address, process: pid } = stores.find(({ id }) => id === storeId)!;
  print(`store ${storeId}  ${address}  process ${pid}`);
}

const POLL_MS = 500;

/**
 * Completes when the store is a tombstone, and every region has all its replicas on other stores. Prints how many
 * regions are left.
 */
async function untilGone(flags: ActionFlags, storeId: number): Promise<void> {
  for (let last: number | undefined; ;) {
    const status = await callCluster<ClusterStatus>(flags.directory, 'GET', '/status');
    if (status === undefined)
      throw new ClusterError(`The cluster has stopped. Its next start continues to remove store ${storeId}.`);
    const left = regionsToMove(status, storeId);
    const isGone = status.stores.some(
      ({ id, process: pid, state }) => id === storeId && pid === null && state === 'tombstone',
    );
    if (left === 0 && isGone && isComplete(status.regions)) return;
    if (left !== last && left > 0)
      print(`${quantity(left, 'region needs', 'regions need')} a replica on another store.`);
    last = left;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

function regionsToMove({ regions, replicas }: ClusterStatus, storeId: number): number {
  const isMoving = ({ stores, pending, learners }: RegionStatus): boolean =>
    stores.includes(storeId) || stores.length < replicas || pending.length > 0 || learners.length > 0;
  return regions.filter(isMoving).length;
}
