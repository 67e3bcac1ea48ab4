/** Tells the operator when the cluster depends on a single machine. */
import { canSurviveMachineLoss, minReplicasPerMachine } from '#cluster/scheduler/machines';
import { quantity } from '#kit/quantity';
import type { JointVoters } from '#server/store-process/store-inspection';
import { ClusterError } from '#server/system/cluster-error';

/** The fields of `ClusterStatus` that say where the replicas are. */
interface Placement {
  readonly replicas: number;
  readonly schedulerMembers: readonly number[];
  readonly schedulerStalled?: readonly number[] | undefined;
  readonly stores: readonly PlacedStore[];
  readonly regions: readonly Group[];
}

interface PlacedStore {
  readonly id: number;
  readonly machine: string | null;
  readonly process: number | null;
  readonly heardBy?: readonly number[] | undefined;
  readonly isStarting?: true | undefined;
  readonly state: 'up' | 'down' | 'leaving' | 'tombstone';
}

/** The stores with a replica of a region, or of the scheduler. */
export interface Voters {
  readonly stores: readonly number[];
  readonly learners: readonly number[];
  readonly joint: JointVoters | null;
  /** See `RegionStatus`. */
  readonly departed?: readonly number[] | undefined;
}

interface Group extends Voters {
  /** See `RegionStatus`. */
  readonly stalled?: readonly number[] | undefined;
}

const JOIN = 'npx typekv cluster join';

/** Whether the store's process runs, even if it cannot be reached from this machine. */
export function isRunning({ process, heardBy }: Pick<PlacedStore, 'process' | 'heardBy'>): boolean {
  return process !== null || heardBy !== undefined;
}

/**
 * Whether the running stores form a quorum of the region's voters. A joint configuration needs a quorum of both sets.
 */
export function hasMajority({ stores, learners, joint, departed = [] }: Voters, running: readonly number[]): boolean {
  const groups = joint === null ? [stores.filter((id) => !learners.includes(id))] : [joint.old, joint.new];
  const votes = (id: number): boolean => running.includes(id) && !departed.includes(id);
  return groups.every((voters) => 2 * voters.filter(votes).length > voters.length);
}

/**
 * One sentence for each machine whose loss would stop a region or the scheduler, and then one that says what to do.
 * Empty if there is no such machine, or if the whole cluster is on one machine.
 * @param here the stores of this machine
 */
export function machineWarnings(status: Placement, here: readonly number[]): string[] {
  const present = status.stores.filter(({ state }) => state !== 'tombstone');
  const machines = [...new Set(machinesOfStores(present))];
  if (machines.length < 2) return [];
  const running = present.filter(isRunning);
  const scheduler = { stores: status.schedulerMembers, learners: [], joint: null, stalled: status.schedulerStalled };
  const warnings = machines.flatMap((lost) => {
    const remaining = running.filter(({ machine }) => machine !== lost);
    // The stores of this machine cannot form a majority with a store that they cannot reach.
    const sides = [
      remaining.filter(({ heardBy }) => heardBy === undefined),
      remaining.filter(({ id }) => !here.includes(id)),
    ];
    const stops = (group: Group): boolean => canCommit(group, running) && !sides.some((side) => canCommit(group, side));
    const regions = status.regions.filter(stops).length;
    const stopped = [
      ...(regions > 0 ? [quantity(regions, 'region')] : []),
      ...(stops(scheduler) ? ['the scheduler'] : []),
    ];
    return stopped.length === 0 ? [] : [`The loss of machine ${lost} would stop ${stopped.join(' and ')}.`];
  });
  return warnings.length === 0 ? [] : [...warnings, advice(status)];
}

/** A stalled replica acknowledges no entries, so it does not count. */
function canCommit(group: Group, stores: readonly PlacedStore[]): boolean {
  const working = idsOf(stores).filter((id) => group.stalled?.includes(id) !== true);
  return hasMajority(group, working);
}

function advice({ stores, replicas, regions, schedulerStalled }: Placement): string {
  if (stores.some(({ isStarting }) => isStarting)) return 'The reason is that a store is still starting.';
  // `diagnose` says what to do about such a store.
  if (stores.some(({ state }) => state === 'down')) return 'The reason is that a store is down.';
  if (schedulerStalled !== undefined || regions.some(({ stalled }) => stalled !== undefined))
    return 'The reason is that a replica makes no progress.';
  if (stores.some(({ heardBy }) => heardBy !== undefined))
    return 'The reason is that a store cannot be reached from this machine.';
  if (replicas < 3) return 'A region needs 3 replicas to survive the loss of one. Start the cluster with --replicas 3.';
  return canSurviveMachineLoss(replicas, machinesOfStores(stores.filter(({ state }) => state === 'up')))
    ? 'The scheduler moves replicas to other machines. Keep all machines running until this warning is gone.'
    : `Add a store on another machine: run ${JOIN} there.`;
}

/**
 * Checks that a new store on `machine` can take the place of `old` without more replicas on one machine than before.
 * @throws ClusterError
 */
export function checkReplacement({ stores, replicas }: Placement, old: PlacedStore, machine: string): void {
  const others = machinesOfStores(stores.filter(({ id, state }) => id !== old.id && ['up', 'down'].includes(state)));
  const fullestWith = (last: string) => minReplicasPerMachine(replicas, [...others, last]);
  if (fullestWith(machine) <= fullestWith(old.machine!)) return;
  throw new ClusterError(
    `store ${old.id} is on machine ${old.machine}. A new store here would put ${fullestWith(machine)} replicas ` +
      'of a region on one machine, so nothing was changed.\n' +
      'Start that machine. If the store is lost, the start says how to replace it there.\n' +
      `If the machine is gone, run npx typekv cluster remove-store ${old.id} here, then ${JOIN} on a new one.\n` +
      'To put the replicas on this machine anyway, run add-store and then remove-store.',
  );
}

function machinesOfStores(stores: readonly PlacedStore[]): string[] {
  return stores.flatMap(({ machine }) => machine ?? []);
}

function idsOf(stores: readonly PlacedStore[]): number[] {
  return stores.map(({ id }) => id);
}
