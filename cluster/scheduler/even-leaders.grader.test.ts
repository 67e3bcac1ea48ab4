/**
 * Goal: the leaders of a real cluster are even within a minute after a start, and its clients hardly notice. Method:
 * three stores with the settings of `typekv cluster` run in the simulation, under all invariants.
 */
import { wholeRegion } from '#cluster/keys/whole-region';
import { productionConfig, raftFeatures } from '#cluster/profiles';
import type { ScenarioContext } from '#harness/scenario/context';
import { StoreClient } from '#harness/scenario/store/store-client';
import { StoreGroup } from '#harness/scenario/store/store-group';
import { SteppedSimulation } from '#harness/scenario/testing/stepped-simulation';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';

const REGIONS = 150;
/** The processes of a cluster never start at the same moment. */
const START_INTERVAL_MS = 400;

function keyOf(region: number): Uint8Array {
  return region % REGIONS === 0 ? EMPTY_BYTES : bytesOf(String(region).padStart(5, '0'));
}

function regionAt(i: number): Region {
  const id = 1_000_000 + 4 * i;
  const peers = [1, 2, 3].map((storeId) => ({ id: id + storeId, storeId }));
  return { ...wholeRegion(3), id, startKey: keyOf(i), endKey: keyOf(i + 1), peers };
}

class ManyLeaders {
  readonly group: StoreGroup;

  constructor(private readonly context: ScenarioContext) {
    const parts = { changesRegions: true, preVote: true, readsWithoutLog: true, jointConsensus: true };
    const raft = raftFeatures('production', parts);
    this.group = new StoreGroup(context, {
      stores: 3,
      regions: Array.from({ length: REGIONS }, (_, i) => regionAt(i)),
      config: { changesRegions: true, ...productionConfig(raft) },
      replicatedScheduler: { founders: [1, 2, 3], config: {}, raft, lifetimeMs: 600_000 },
    });
  }

  /** The number of leaders on each running store. */
  leaders(): number[] {
    return this.group.stores.flatMap(
      ({ service }) => service?.store.allPeers().filter((peer) => peer.inspect().role === 'leader').length ?? [],
    );
  }

  terms(): number[] {
    return this.group.stores[0]!.service!.store.allPeers().map((peer) => peer.inspect().term);
  }

  /** The election timers of the first store have expired when the second one starts, so it wins most elections. */
  async start(): Promise<void> {
    for (const store of this.group.stores) {
      await store.start();
      await this.context.simulation.sleep(START_INTERVAL_MS);
    }
    expect(this.leaders()[0]).toBeGreaterThan(REGIONS / 2);
  }

  async expectEvenSoon(): Promise<void> {
    const even = this.leaders().map((_, __, { length }) => REGIONS / length);
    for (let seconds = 0; seconds < 60 && String(this.leaders()) !== String(even); seconds++)
      await this.context.simulation.sleep(1_000);
    expect(this.leaders()).toEqual(even);
  }

  /** Writes to one region after the other until `work` is done. @returns the longest latency in milliseconds */
  async writeDuring(work: Promise<void>): Promise<number> {
    const { simulation } = this.context;
    const client = new StoreClient(simulation, this.context.client(), this.group);
    const state = { isDone: false };
    void work.catch(() => undefined).then(() => (state.isDone = true));
    let latencyMax = 0;
    for (let i = 0; !state.isDone; i++) {
      const begun = simulation.now;
      expect((await client.put(keyOf(1 + (i % (REGIONS - 1))), bytesOf(`${i}`))).kind).toBe('answered');
      latencyMax = Math.max(latencyMax, simulation.now - begun);
      await simulation.sleep(20);
    }
    await work;
    return latencyMax / MICROSECONDS_PER_MILLISECOND;
  }
}

test('leaders are even within a minute after a start, a restart and the return of a store, and then stay', async () => {
  const stepped = await SteppedSimulation.start();
  const cluster = new ManyLeaders(stepped.context);
  const { stores } = cluster.group;
  const run = async (): Promise<void> => {
    await cluster.start();
    await cluster.expectEvenSoon();
    for (const store of stores) store.crash();
    await cluster.start();
    await cluster.expectEvenSoon();
    stores[2]!.crash();
    await cluster.expectEvenSoon();
    await stores[2]!.start();
    expect(await cluster.writeDuring(cluster.expectEvenSoon())).toBeLessThan(200);
    const terms = cluster.terms();
    await stepped.context.simulation.sleep(15_000);
    expect(cluster.terms()).toEqual(terms);
  };
  await stepped.run(run());
});
