/**
 * Goal: a store reaches the scheduler through another store while it must, and only then. Method: five stores with a
 * fake scheduler and a virtual clock, on a network whose broken links are silent.
 */
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { Unreachable } from '#cluster/client/connection-problem';
import { Unavailable } from '#kit/unavailable';
import { GetMembersResponse, type RequestHeader } from '#kit/wire/scheduler';

import { Discovery, REFRESH_MS } from './discovery';
import { StoreDirectory } from './store-directory';

const IDS = [1, 2, 3, 4, 5];

/** Store 1 is the caller. */
class Cluster {
  scheduler = 2;
  /** The links that lose all messages, such as `1-2`. The smaller id is first. */
  broken: string[] = [];
  reconnections = 0;
  private readonly clock = new VirtualClock();
  private readonly stores = IDS.map((id) => this.discoveryOf(id));
  private hops: string[] = [];

  /** @returns the links on which the call's requests were sent, in order */
  async call(): Promise<string[]> {
    this.hops = [];
    await this.clock.run(this.stores[0]!.search.calls.allocID({ header: { clusterId: 1 } }));
    return this.hops;
  }

  async refresh(): Promise<void> {
    await this.clock.run(Promise.all([this.stores[0]!.refresh(), this.clock.sleep(REFRESH_MS)]));
  }

  private discoveryOf(storeId: number): Discovery {
    const directory = new StoreDirectory(new Map(IDS.map((id) => [id, `host-${id}:1`])));
    const call = async (to: number, method: string, request: object, timeoutMs: number): Promise<object> => {
      if (method === 'allocID') this.hops.push(`${storeId}-${to}`);
      const timeout = this.clock.sleep(timeoutMs).then(() => Promise.reject(silenceOf(to)));
      if (this.broken.includes(`${Math.min(storeId, to)}-${Math.max(storeId, to)}`)) return timeout;
      return Promise.race([timeout, this.clock.sleep(1).then(() => this.answer(to, method, request))]);
    };
    const reconnected = (): void => void this.reconnections++;
    return new Discovery({ directory, call, runtime: this.clock }, { clusterId: 1, storeId, reconnected });
  }

  private async answer(storeId: number, method: string, request: { header?: RequestHeader }): Promise<object> {
    if (method === 'getMembers') return GetMembersResponse.create({ leader: { name: `store-${this.scheduler}` } });
    const answer = async (): Promise<object> => {
      if (storeId !== this.scheduler) throw new Unavailable('not the scheduler');
      return { stores: [] };
    };
    const own = { [method]: answer } as unknown as SchedulerCalls;
    return this.stores[storeId - 1]!.search.withForwarding(own)[method as keyof SchedulerCalls](request as never);
  }
}

function silenceOf(storeId: number): Unreachable {
  return new Unreachable('no answer', [{ kind: 'silent', reason: 'it is silent', address: `host-${storeId}:1` }]);
}

/** A cluster whose links have broken after a first call, and whose caller has noticed that. */
async function clusterWith(changes: Partial<Cluster>): Promise<Cluster> {
  const cluster = new Cluster();
  await cluster.call();
  await Object.assign(cluster, changes).call();
  cluster.reconnections = 0;
  return cluster;
}

test('calls stay on a detour while the direct route is broken, and the store does not report again', async () => {
  const cluster = await clusterWith({ broken: ['1-2'] });
  for (let i = 0; i < 5; i++) {
    expect(await cluster.call()).toEqual(['1-3', '3-2']);
    await cluster.refresh();
  }
  expect(cluster.reconnections).toBe(0);
});

test('the detour avoids stores that cannot reach the scheduler', async () => {
  const cluster = await clusterWith({ broken: ['1-2', '2-3', '2-4'] });
  expect(await cluster.call()).toEqual(['1-5', '5-2']);
});

test('a detour that breaks is replaced with another', async () => {
  const cluster = await clusterWith({ broken: ['1-2'] });
  cluster.broken.push('2-3');
  await cluster.call();
  expect(await cluster.call()).toEqual(['1-4', '4-2']);
});

test('calls return to the direct route at the first refresh after the healing', async () => {
  const cluster = await clusterWith({ broken: ['1-2'] });
  cluster.broken = [];
  await cluster.refresh();
  expect(await cluster.call()).toEqual(['1-2']);
});

test('a store on a detour reports again to a new scheduler that it cannot reach either', async () => {
  const cluster = await clusterWith({ broken: ['1-2', '1-5'] });
  cluster.scheduler = 5;
  await cluster.call();
  expect([await cluster.call(), cluster.reconnections]).toEqual([['1-3', '3-5'], 1]);
});

test('a call that meets a silent scheduler tries each store once, and takes no detour to the next one', async () => {
  const cluster = await clusterWith({});
  Object.assign(cluster, { broken: ['1-2', '2-3', '2-4', '2-5'], scheduler: 5 });
  expect(await cluster.call()).toEqual(['1-2', '1-3', '1-4', '1-5']);
});

test('an idle store finds a new scheduler on the direct route, although other stores name it first', async () => {
  const cluster = await clusterWith({});
  cluster.scheduler = 5;
  await cluster.refresh();
  expect(await cluster.call()).toEqual(['1-5']);
});

test('a search that fails names all stores that were silent, not only the last one', async () => {
  const cluster = Object.assign(new Cluster(), { broken: ['1-2', '1-3', '2-4', '2-5'] });
  await expect(cluster.call()).rejects.toThrow('the stores at host-2:1, host-3:1: it is silent');
});
