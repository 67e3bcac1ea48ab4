/** The store of a hibernating leader is cut off, and the other peers remove it. Afterwards nobody contacts it. */
import type { CoveragePoint } from '#cluster/coverage';
import { OrderClient, removalOf } from '#grader/parts/scenarios/regions/region-orders';
import { startRegions } from '#grader/parts/scenarios/regions/simulate-regions';
import { HEALED_WITHIN_MS, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import { peerOnStore } from '#kit/store/region';

export const SLEEPING_LEADER_COVERAGE: readonly CoveragePoint[] = ['a leader woke because no follower had woken it'];

/** After this time, the last messages to the removed peer are lost. */
const LOST_AFTER_MS = 500;

export async function runSleepingLeader(context: ScenarioContext): Promise<void> {
  const group = await startRegions(context, { stores: 3, config: { profile: 'production', hibernateTicks: 2 } });
  const hibernates = (): boolean => group.leader()?.service!.assembled.optimizations.hibernation!.isIdle === true;
  await waitUntil(context, 'The region hibernates', hibernates);

  const sleeper = group.leader()!;
  const endPartition = context.startFault({ kind: 'partition', side: [sleeper.id] });
  await waitUntil(context, 'The other stores elect a leader', () => group.leader() !== sleeper);
  await new OrderClient(context, group).until(
    () => peerOnStore(group.newestRegions()[0]!, sleeper.id) === undefined,
    group.regions[0]!.id,
    (region) => removalOf(region, peerOnStore(region, sleeper.id)!),
  );
  await context.simulation.sleep(LOST_AFTER_MS);
  endPartition();

  await waitUntil(
    context,
    'The removed peer disappears from its store',
    () => group.hasOnlyMembers(),
    HEALED_WITHIN_MS,
  );
  group.checkDisk(sleeper.id, `${sleeper.actor} at the end`);
}
