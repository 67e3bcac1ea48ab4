/** The states of a cluster for which commands wait, and the reasons why they do not come. */
import { quantity } from '#kit/quantity';
import { securityOf } from '#server/directory/network-record';
import { readClusterFile } from '#server/directory/cluster-file';
import { HealthService } from '#cluster/services/gen/health';
import { askStore } from '#server/grpc/client/ask-store';
import {
  type ClusterStatus,
  isComplete,
  leaderHasAnswered,
  type RegionStatus,
  servesAllKeys,
} from '#server/supervisor/cluster-status';
import { hasMajority, isRunning } from '#server/supervisor/machine-warnings';
import type { Pending } from '#server/system/waiting';

/** What is missing until every key is served; `undefined` if nothing is. */
export async function pendingStart(status: ClusterStatus): Promise<Pending | undefined> {
  const { regions } = status;
  const led = regions.filter(({ leader }) => leader !== null).length;
  const hasScheduler = status.scheduler !== null || readClusterFile(status.directory)?.scheduler === undefined;
  if (servesAllKeys(regions) && hasScheduler) return undefined;
  const leaders = led < regions.length ? `a leader of ${quantity(regions.length - led, 'region')}` : 'all regions';
  const what = servesAllKeys(regions) ? 'the election of the scheduler' : leaders;
  const reason = (await silentStores(status)) ?? 'all stores answer, but no election has succeeded';
  return { what, reason, progress: `${led} ${status.stores.filter(({ answers }) => answers).length}` };
}

/**
 * What is missing until the store is a tombstone, and every region has all its replicas on other stores, if there are
 * enough stores for that.
 */
export async function pendingRemoval(status: ClusterStatus, storeId: number): Promise<Pending | undefined> {
  const moving = regionsToMove(status, storeId);
  const isGone = status.stores.some(
    ({ id, process, state }) => id === storeId && process === null && state === 'tombstone',
  );
  if (isGone && (lacksStores(status) || (moving.length === 0 && isComplete(status.regions)))) return undefined;
  const leaving = status.schedulerMembers.includes(storeId) ? "the scheduler's replica to leave" : 'the end of';
  const what = moving.length > 0 ? `${quantity(moving.length, 'region')} to move` : `${leaving} store ${storeId}`;
  return {
    what: moving.length === 0 && isGone ? 'a leader of every region' : what,
    reason: (await silentStores(status, storeId)) ?? (status.scheduler === null ? 'there is no scheduler' : undefined),
    progress: progressOf(status, moving),
  };
}

/** Whether the regions cannot get all their replicas until a store is added or started. */
export function lacksStores({ stores, replicas }: ClusterStatus): boolean {
  return stores.filter(({ state }) => state === 'up').length < replicas;
}

/**
 * The regions for which the removal of a store waits. A replica on another store that is down never catches up. So its
 * region does not count: it needs the start or the removal of that store.
 */
export function regionsToMove({ regions, replicas, stores: all }: ClusterStatus, storeId: number): RegionStatus[] {
  const isDown = (id: number): boolean => id !== storeId && all.find((store) => store.id === id)?.state === 'down';
  return regions.filter(
    ({ stores, pending, learners }) =>
      (stores.includes(storeId) || stores.length < replicas || pending.length > 0 || learners.length > 0) &&
      ![...pending, ...learners].some(isDown),
  );
}

/**
 * What is missing until a restarted store has caught up, so that the next one can be restarted. A region without a
 * majority does not count: it needs the restart of another store.
 */
export async function pendingRestart(status: ClusterStatus, storeId: number): Promise<Pending | undefined> {
  const running = status.stores.filter(isRunning).map(({ id }) => id);
  const behind = status.regions.filter(
    (region) =>
      region.stores.includes(storeId) &&
      hasMajority(region, running) &&
      (!leaderHasAnswered(region) ||
        [...region.pending, ...(region.stalled ?? []), ...(region.returning ?? [])].includes(storeId)),
  );
  if (behind.length === 0 && running.includes(storeId)) return undefined;
  const what = `store ${storeId} to catch up in ${quantity(behind.length, 'region')}`;
  return { what, reason: await silentStores(status), progress: progressOf(status, behind) };
}

/** A value that changes when a replica of these regions changes, or when a store receives a part of a snapshot. */
function progressOf({ stores, schedulerMembers }: ClusterStatus, regions: readonly RegionStatus[]): string {
  const sum = (count: (region: RegionStatus) => number): number => regions.reduce((all, one) => all + count(one), 0);
  return JSON.stringify([
    [
      sum(({ stores: all }) => all.length),
      sum(({ learners }) => learners.length),
      sum(({ pending }) => pending.length),
    ],
    regions.length,
    schedulerMembers,
    stores.map(({ state, snapshotBytes }) => [state, snapshotBytes]),
  ]);
}

/** Names the stores that do not answer, with the causes; `undefined` if all answer. */
async function silentStores({ directory, stores }: ClusterStatus, except?: number): Promise<string | undefined> {
  const silent = stores.filter(({ id, state, answers }) => !answers && state !== 'tombstone' && id !== except);
  if (silent.length === 0) return undefined;
  const record = readClusterFile(directory);
  const causes = silent.map(async ({ id, address, process, problem, heardBy }) => {
    if (problem?.kind === 'displaced') return `store ${id} at ${address}: a store of another cluster answers there`;
    if (problem !== undefined && record?.addresses.has(id) === false) return problem.message.replace(/\.$/, '');
    if (heardBy !== undefined) return `store ${id} runs, but cannot be reached from this machine at ${address}`;
    if (process !== null) return `store ${id} does not answer (process ${process})`;
    if (record === undefined || record.addresses.has(id)) return `store ${id} does not run`;
    const asked = await askStore({ address: address!, security: securityOf(record) }, HealthService.check, {
      service: '',
    });
    return `store ${id} at ${address}: ${'error' in asked ? asked.error.reason : 'no answer'}`;
  });
  return (await Promise.all(causes)).join('; ');
}
