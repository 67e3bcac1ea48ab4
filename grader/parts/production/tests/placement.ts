/** The machines of the simulated stores, and the check that the scheduler spreads replicas over them. */
import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import type { Region } from '#kit/wire/meta';

/**
 * Each letter is the machine of a store, from store 1 on. The first three stores are the founders, so the first two
 * layouts begin with a bad placement.
 */
export const MACHINE_LAYOUTS = ['aabca', 'abbcc', 'abcab', 'aaaaa'];

/** How long a good placement must last. It is several intervals of the balancer, which must not undo it. */
const STABLE_MS = 1_500;

/** Waits until the replicas of all regions and of the scheduler are spread over the machines, and stay so. */
export async function checkPlacement(
  context: ScenarioContext,
  group: StoreGroup,
  { replicas, withinMs }: { readonly replicas: number; readonly withinMs: number },
): Promise<void> {
  const all = group.stores.map(({ id }) => group.machineOf(id));
  const machines = new Set(all).size;
  if (machines === 1) return;
  const machinesOf = ({ peers }: Region) => peers.map(({ storeId }) => group.machineOf(storeId));
  // A region with another number of peers is in the middle of a change.
  const isSpread = (region: Region): boolean =>
    region.peers.length !== replicas || new Set(machinesOf(region)).size === Math.min(replicas, machines);
  const survives = (members: readonly string[]): boolean =>
    all.every((lost) => 2 * members.filter((machine) => machine !== lost).length > members.length);
  let badAt = context.simulation.now;
  const isStable = (): boolean => {
    const { now } = context.simulation;
    const isSchedulerSpread = machines < 3 || survives(machinesOf(group.replicated!.region));
    if (!isSchedulerSpread || !group.newestRegions().every(isSpread)) badAt = now;
    return now - badAt >= STABLE_MS * MICROSECONDS_PER_MILLISECOND;
  };
  const claim = `The replicas move to different machines and stay there (machines of the stores: ${all.join(', ')})`;
  await waitUntil(context, claim, isStable, withinMs);
}
