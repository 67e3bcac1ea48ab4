/**
 * Goal: a client finds the leader of a region after the region has moved. Method: fake stores whose answers depend on
 * where the region currently is, in virtual time.
 */
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { EMPTY_BYTES } from '#kit/bytes';
import { notLeader, staleCommand } from '#kit/store/region-errors';
import { Unavailable } from '#kit/unavailable';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';

import { KvClient } from './kv-client';
import type { StoreConnection } from './store-connection';
import { KEY } from './testing/scripted-cluster';
import { VirtualClock } from './transactions/testing/virtual-clock';

const OLD = sampleRegion();
const MOVED: Region = {
  ...OLD,
  regionEpoch: { confVer: 7, version: 1 },
  peers: [4, 5, 6].map((storeId) => ({ id: 10 + storeId, storeId })),
};

/** The answer of a store that does not lead the region. */
type Elsewhere = 'removed' | 'refused' | 'unknown' | RegionError;

/** A region with one leader, at first on store 1, and a scheduler that knows where the region is. */
class MovingRegion implements StoreConnection {
  readonly clock = new VirtualClock();
  readonly asked: number[] = [];
  leader = 1;
  region: Region | Error = OLD;
  lookups = 0;
  readonly client: KvClient;

  constructor(private readonly elsewhere: Elsewhere) {
    const regions = async (): Promise<Region> => {
      this.lookups++;
      await this.clock.sleep(1);
      if (this.region instanceof Error) throw this.region;
      return this.region;
    };
    this.client = new KvClient({ connection: this, regions, runtime: this.clock });
  }

  async call(storeId: number, _: string, __: unknown, timeoutMs: number): Promise<never> {
    this.asked.push(storeId);
    const { elsewhere } = this;
    await this.clock.sleep(storeId !== this.leader && elsewhere === 'unknown' ? timeoutMs : 1);
    if (storeId !== this.leader && elsewhere === 'removed') return { kind: 'refused', isRemoved: true } as never;
    const regionError = storeId === this.leader || typeof elsewhere === 'string' ? undefined : elsewhere;
    const response = { regionError, error: '', value: EMPTY_BYTES, notFound: false };
    return (
      storeId === this.leader || regionError !== undefined ? { kind: 'answered', response } : { kind: elsewhere }
    ) as never;
  }

  /** Starts `number` concurrent calls, and returns their outcomes. */
  async calls(method: 'get' | 'put', number = 1): Promise<string[]> {
    const results = Array.from({ length: number }, () => this.client[method](KEY));
    return (await this.clock.run(Promise.all(results))).map(({ kind }) => kind);
  }
}

const ELSEWHERE: Record<string, Elsewhere> = {
  'are gone': 'refused',
  'do not answer': 'unknown',
  'know no leader': notLeader(7, undefined),
  'name each other': notLeader(7, { id: 12, storeId: 2 }),
  'lose each command': staleCommand(),
};

test.each(Object.entries(ELSEWHERE))(
  'a region that has moved to other stores is found, if the old ones %s',
  async (_, elsewhere) => {
    for (const method of ['get', 'put'] as const) {
      const cluster = new MovingRegion(elsewhere);
      expect(await cluster.calls(method)).toEqual(['answered']);
      Object.assign(cluster, { leader: 4, region: MOVED });
      const startMs = cluster.clock.now();
      // The client does not retry an unanswered put, so the test sends new calls until one is answered.
      while ((await cluster.calls(method))[0] !== 'answered')
        expect(cluster.clock.now() - startMs).toBeLessThan(10_000);
      expect(cluster.clock.now() - startMs).toBeLessThan(10_000);
      expect(cluster.lookups).toBe(2);
    }
  },
);

test('the scheduler has little work while a region has no leader, however many requests fail', async () => {
  const cluster = new MovingRegion(notLeader(7, undefined));
  await cluster.calls('get');
  cluster.leader = 0;
  expect(new Set(await cluster.calls('get', 64))).toEqual(new Set(['unknown']));
  expect(cluster.asked.length).toBeGreaterThan(1_000);
  expect(cluster.lookups).toBeLessThanOrEqual(1 + 3);
});

test('the old peers are still asked while the scheduler does not answer, or lacks the newest change', async () => {
  for (const region of [
    new Unavailable('the scheduler is down'),
    { ...OLD, regionEpoch: { confVer: 0, version: 1 }, peers: MOVED.peers },
  ]) {
    const cluster = new MovingRegion('refused');
    await cluster.calls('get');
    Object.assign(cluster, { leader: 0, region });
    const call = cluster.calls('get');
    await cluster.clock.run(cluster.clock.sleep(8_000));
    cluster.leader = 3;
    expect(await call).toEqual(['answered']);
    expect(cluster.lookups).toBeGreaterThan(1);
  }
});

test('an error of the scheduler itself reaches a caller', async () => {
  const cluster = new MovingRegion('refused');
  await cluster.calls('get');
  Object.assign(cluster, { leader: 0, region: new Error('another cluster') });
  await expect(cluster.calls('get')).rejects.toThrow('another cluster');
});

test.each([1, 2, 3, 6])('%i requests at the same time find another leader as fast as one', async (number) => {
  const cluster = new MovingRegion('unknown');
  await cluster.calls('get');
  cluster.leader = 2;
  const startMs = cluster.clock.now();
  expect(new Set(await cluster.calls('get', number))).toEqual(new Set(['answered']));
  expect(cluster.clock.now() - startMs).toBeLessThan(1_100);
});

test('a region whose stores were removed is looked up again at once', async () => {
  const moving = new MovingRegion('removed');
  await moving.calls('get');
  [moving.region, moving.leader] = [MOVED, 4];
  expect(await moving.calls('get')).toEqual(['answered']);
  expect(moving.asked).toEqual([1, 1, 4]);
});
