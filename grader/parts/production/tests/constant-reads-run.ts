/**
 * A follower misses the last append, while reads never pause. The responses to their rounds of ReadIndex repeat no
 * append, so the follower catches up only if the leader still sends its periodic heartbeats.
 */
import { productionConfig, raftFeatures } from '#cluster/profiles';
import { startRegions } from '#grader/parts/scenarios/regions/simulate-regions';
import { HEALED_WITHIN_MS, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import { StoreClient } from '#harness/scenario/store/store-client';
import { bytesOf } from '#kit/bytes';
import type { RaftStatus } from '#kit/raft/state';

const KEY = bytesOf('k');

/** Much less than the time between two heartbeats. */
const READ_EVERY_MS = 10;

/** After this time, the appends to the follower are lost. It is less than an election timeout. */
const LOST_AFTER_MS = 100;

export async function runConstantReads(context: ScenarioContext): Promise<void> {
  const { simulation } = context;
  const readsWithoutLog = context.hasPart('lab5b');
  const parts = { changesRegions: true, preVote: false, readsWithoutLog, jointConsensus: false };
  const config = productionConfig(raftFeatures('production', parts));
  const group = await startRegions(context, { stores: 3, config });
  const [reader, writer] = [1, 2].map(() => new StoreClient(simulation, context.client(), group));
  const statusOn = (id: number): RaftStatus =>
    group.stores[id - 1]!.service!.store.peer(group.regions[0]!.id)!.status();
  const write = async (value: string): Promise<void> => {
    while ((await writer!.put(KEY, bytesOf(value))).kind !== 'answered') continue;
  };
  await context.within(HEALED_WITHIN_MS, 'The first write is answered', write('first'));

  let isDone = false;
  const readConstantly = async (): Promise<void> => {
    while (!isDone) {
      await reader!.get(KEY);
      await simulation.sleep(READ_EVERY_MS);
    }
  };
  const missAppends = async (): Promise<void> => {
    for (const { id } of group.stores.filter((store) => store !== group.leader())) {
      const endPartition = context.startFault({ kind: 'partition', side: [id] });
      await context.within(HEALED_WITHIN_MS, `A write is answered without store ${id}`, write(`without ${id}`));
      const commit = statusOn(group.leader()?.id ?? id).commit;
      await simulation.sleep(LOST_AFTER_MS);
      endPartition();
      const hasApplied = (): boolean => statusOn(id).applied >= commit;
      await waitUntil(context, `Store ${id} catches up during the reads`, hasApplied, HEALED_WITHIN_MS);
    }
    isDone = true;
  };
  await Promise.all([readConstantly(), missAppends()]);
}
