/**
 * The machines of the stores. Stores on one machine fail together, so the replicas of a Raft group belong on different
 * machines. TiKV's Placement Driver (PD) calls this isolation by location labels.
 */
import { type Store, StoreState } from '#kit/wire/meta';

/** The key of the label that names the machine of a store, as in PD. */
export const MACHINE_LABEL = 'host';

/** Returns the name of a store's machine. Names are only compared and shown. */
export type MachineOf = (storeId: number) => string;

/**
 * Assigns each store to a machine. A record that an earlier release has stored has no label until its store starts
 * again. That store shares the machine of a store whose address has the same host; if none of these has a label, the
 * host names the machine.
 */
export function machinesOf(stores: readonly Store[]): MachineOf {
  const labelOf = ({ label }: Store) => (label?.key === MACHINE_LABEL ? label.value : undefined);
  const hostOf = ({ address }: Store) => address.replace(/:\d+$/, '');
  const labelled = stores.filter((store) => labelOf(store) !== undefined && store.state !== StoreState.Tombstone);
  const byHost = new Map(labelled.map((store) => [hostOf(store), labelOf(store)]));
  const names = new Map(
    stores.map((store) => [store.id, labelOf(store) ?? byHost.get(hostOf(store)) ?? hostOf(store)]),
  );
  return (storeId) => names.get(storeId) ?? '';
}

/** How many of the stores are on this machine. */
export function countOn(machine: string, storeIds: readonly number[], machineOf: MachineOf): number {
  return storeIds.filter((storeId) => machineOf(storeId) === machine).length;
}

/**
 * How the move of a replica changes the number of pairs of replicas that share a machine. A negative number is an
 * improvement. If no move is an improvement, the fullest machine has as few replicas as possible.
 *
 * @param storeIds the stores that have a replica before the move
 */
export function sharingChange(
  storeIds: readonly number[],
  { fromStore, toStore }: { readonly fromStore: number; readonly toStore: number },
  machineOf: MachineOf,
): number {
  const others = storeIds.filter((storeId) => storeId !== fromStore);
  return countOn(machineOf(toStore), others, machineOf) - countOn(machineOf(fromStore), others, machineOf);
}

/**
 * The number of replicas on the fullest machine, if they are spread as well as possible.
 * @param machines the machine of each store that can have a replica
 */
export function minReplicasPerMachine(replicas: number, machines: readonly string[]): number {
  const counts = [...new Set(machines)].map((name) => machines.filter((machine) => machine === name).length);
  const capacity = (limit: number) => counts.reduce((sum, count) => sum + Math.min(count, limit), 0);
  let limit = 0;
  while (capacity(limit) < Math.min(replicas, machines.length)) limit++;
  return limit;
}

/** Whether the replicas can be placed so that a majority remains after the loss of any one machine. */
export function canSurviveMachineLoss(replicas: number, machines: readonly string[]): boolean {
  return 2 * minReplicasPerMachine(replicas, machines) < Math.min(replicas, machines.length);
}
