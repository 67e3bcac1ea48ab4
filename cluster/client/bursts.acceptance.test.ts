/** Goal: requests that start at once on a new client put a bounded load on the cluster. Time is virtual. */
import { REQUEST_OPTIONS } from '#cluster/profiles';
import type { StoreMethods } from '#cluster/services/store-methods';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { bytesOf } from '#kit/bytes';

import { KvClient } from './kv-client';
import { type CallResult, type StoreConnection, unavailableAfter } from './store-connection';
import { VirtualClock } from './transactions/testing/virtual-clock';

const BURST = 600;
const [LEFT, RIGHT] = [bytesOf('a'), bytesOf('z')];
const MIDDLE = bytesOf('m');
const REGIONS = [sampleRegion({ id: 1, endKey: MIDDLE }), sampleRegion({ id: 2, startKey: MIDDLE })];

/** A cluster with two regions that counts what it gets. */
class CountingCluster implements StoreConnection {
  readonly clock = new VirtualClock();
  readonly client: KvClient;
  readonly calls: (keyof StoreMethods)[] = [];
  lookUps = 0;
  inFlightMax = 0;
  value = bytesOf('v');
  /** How long a region takes to answer. */
  delayMs = (_regionId: number): number => 1;
  inFlight = 0;
  isStopped = false;

  constructor(timeoutMs = 10_000) {
    const regions = async (key: Uint8Array) => {
      this.lookUps++;
      await this.clock.sleep(1);
      return REGIONS[key[0]! < MIDDLE[0]! ? 0 : 1]!;
    };
    this.client = new KvClient({ ...REQUEST_OPTIONS, connection: this, regions, runtime: this.clock, timeoutMs });
  }

  async call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    { context }: StoreMethods[Method]['request'],
    timeoutMs: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    const problem = { kind: 'stopped', reason: 'it is stopped', address: `host:${storeId}`, storeId } as const;
    if (this.isStopped) return { kind: 'refused', problems: [problem] };
    const delayMs = this.delayMs(context!.regionId);
    this.calls.push(method);
    this.inFlightMax = Math.max(this.inFlightMax, ++this.inFlight);
    await this.clock.sleep(Math.min(delayMs, timeoutMs));
    this.inFlight--;
    const response: object = { error: '', value: this.value, ...(method === 'rawScan' && { kvs: [] }) };
    return delayMs > timeoutMs ? { kind: 'unknown' } : { kind: 'answered', response: response as never };
  }

  burst(request: (i: number) => Promise<CallResult<unknown>>, length = BURST): Promise<CallResult<unknown>[]> {
    return this.clock.run(Promise.all(Array.from({ length }, (_, i) => request(i))));
  }

  put(key: Uint8Array): Promise<CallResult<unknown>> {
    return this.client.put({ key, value: this.value });
  }

  count(method: keyof StoreMethods): number {
    return this.calls.filter((called) => called === method).length;
  }
}

function kindsOf(results: readonly CallResult<unknown>[]): string[] {
  return [...new Set(results.map(({ kind }) => kind))];
}

test('requests for different keys share one look-up per region', async () => {
  const cluster = new CountingCluster();
  await cluster.burst((i) => cluster.client.get({ key: bytesOf(`${'az'[i % 2]}${i}`) }));
  expect(cluster.lookUps).toBe(2);
});

test('writes share one probe, and a region gets at most 256 at a time', async () => {
  const cluster = new CountingCluster();
  expect(kindsOf(await cluster.burst(() => cluster.put(LEFT)))).toEqual(['answered']);
  expect([cluster.count('rawScan'), cluster.inFlightMax]).toEqual([1, 256]);
});

test.each(['put', 'get'] as const)('a region gets a %s of 1 MiB at most 4 times at once', async (method) => {
  const cluster = new CountingCluster();
  cluster.value = new Uint8Array(1024 * 1024);
  await cluster.burst(() => cluster.client[method]({ key: LEFT, value: cluster.value }), 50);
  expect(cluster.inFlightMax).toBe(4);
});

test.each([100, 350])(
  'if a region takes %d ms, a write is either answered, or expires in the queue and is never sent',
  async (delayMs) => {
    const cluster = new CountingCluster(1_000);
    cluster.delayMs = () => delayMs;
    const results = await cluster.burst(() => cluster.put(LEFT), 2_500);
    const failures = results.filter(({ kind }) => kind !== 'answered');
    expect(new Set(failures.map((failure) => JSON.stringify(failure)))).toEqual(
      new Set(['{"kind":"refused","isQueued":true,"isOverloaded":true}']),
    );
    expect(cluster.count('rawPut')).toBe(results.length - failures.length);
  },
);

test('a region that takes 10 ms per request gets only as many as it answers in time', async () => {
  const cluster = new CountingCluster(2_000);
  cluster.delayMs = () => 10 * (cluster.inFlight + 1);
  expect(kindsOf(await cluster.burst(() => cluster.put(LEFT))).sort()).toEqual(['answered', 'refused']);
});

test('requests to a silent region do not delay those to another one', async () => {
  const cluster = new CountingCluster();
  cluster.delayMs = (regionId) => (regionId === 1 ? Infinity : 1);
  const beganAt = cluster.clock.now();
  for (let i = 0; i < BURST; i++) void cluster.put(LEFT);
  expect(kindsOf(await cluster.burst(() => cluster.put(RIGHT)))).toEqual(['answered']);
  expect(cluster.clock.now() - beganAt).toBeLessThan(100);
});

test.each([
  ['three reads', 'get', 3],
  ['a burst of writes', 'put', BURST],
] as const)('%s to stopped stores all name these, even from the queue', async (_, method, length) => {
  const cluster = new CountingCluster();
  await cluster.clock.run(cluster.put(LEFT));
  cluster.isStopped = true;
  const results = await cluster.burst(() => cluster.client[method]({ key: LEFT, value: cluster.value }), length);
  const messages = results.map((result) => result.kind !== 'answered' && unavailableAfter(result, 'failed').message);
  expect(new Set(messages)).toEqual(new Set(['failed (the stores at host:1, host:2, host:3: it is stopped)']));
});
