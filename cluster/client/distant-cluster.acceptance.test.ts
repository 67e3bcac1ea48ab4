/** Goal: the limits of a client let it use a cluster that is far away, but idle. Time is virtual. */
import { REQUEST_OPTIONS } from '#cluster/profiles';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { bytesOf } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';
import type { Region } from '#kit/wire/meta';

import { KvClient } from './kv-client';
import type { CallResult, StoreConnection } from './store-connection';
import { VirtualClock } from './transactions/testing/virtual-clock';

function firstKey(region: number): Uint8Array {
  return bytesOf(String(region).padStart(4, '0'));
}

/** A cluster whose scheduler and stores answer any number of calls after one round trip. */
class DistantCluster implements StoreConnection {
  lookUps = 0;
  lookUpsInFlightMax = 0;
  /** The error of each look-up. */
  failure: Error | undefined;
  private lookUpsInFlight = 0;
  private readonly clock = new VirtualClock();
  /** The calls of one moment share a timer, because the clock is slow with thousands of them. */
  private readonly arrivals = new Map<number, Promise<void>>();

  constructor(private readonly roundTripMs: number) {}

  async call(): Promise<CallResult<never>> {
    await this.roundTrip();
    return { kind: 'answered', response: { error: '', value: bytesOf('v') } as never };
  }

  /** Starts all gets at once on a new client, region by region. @returns the kinds of their outcomes */
  async burst(regions: number, getsPerRegion: number): Promise<string[]> {
    const environment = { connection: this, regions: (key: Uint8Array) => this.lookUp(key), runtime: this.clock };
    const client = new KvClient({ ...REQUEST_OPTIONS, ...environment });
    const get = (i: number) => client.get({ key: firstKey(Math.floor(i / getsPerRegion)) });
    const gets = Array.from({ length: regions * getsPerRegion }, (_, i) => get(i));
    return [...new Set((await this.clock.run(Promise.all(gets))).map(({ kind }) => kind))];
  }

  private async lookUp(key: Uint8Array): Promise<Region> {
    this.lookUps++;
    this.lookUpsInFlightMax = Math.max(this.lookUpsInFlightMax, ++this.lookUpsInFlight);
    await this.roundTrip();
    this.lookUpsInFlight--;
    if (this.failure !== undefined) throw this.failure;
    const number = Number(new TextDecoder().decode(key));
    return sampleRegion({ id: number + 1, startKey: firstKey(number), endKey: firstKey(number + 1) });
  }

  private roundTrip(): Promise<void> {
    const now = this.clock.now();
    if (!this.arrivals.has(now)) this.arrivals.set(now, this.clock.sleep(this.roundTripMs));
    return this.arrivals.get(now)!;
  }
}

test.each([
  [300, 1, 50],
  [1_000, 1, 300],
  [40, 40, 400],
  [1, 2_500, 400],
])('%d regions answer %d gets each, with a round trip of %d ms', async (regions, gets, roundTripMs) => {
  const cluster = new DistantCluster(roundTripMs);
  expect(await cluster.burst(regions, gets)).toEqual(['answered']);
  expect(cluster.lookUps).toBeLessThanOrEqual(2 * regions);
  expect(cluster.lookUpsInFlightMax).toBeLessThanOrEqual(256);
});

test('a scheduler that does not answer gets one look-up at a time', async () => {
  const cluster = new DistantCluster(300);
  cluster.failure = new Unavailable('no scheduler');
  expect(await cluster.burst(100, 1)).toEqual(['unknown']);
  expect(cluster.lookUpsInFlightMax).toBe(1);
});

test('any other error of a look-up reaches the caller', async () => {
  const cluster = new DistantCluster(300);
  cluster.failure = new Error('wrong cluster');
  await expect(cluster.burst(3, 1)).rejects.toBe(cluster.failure);
});
