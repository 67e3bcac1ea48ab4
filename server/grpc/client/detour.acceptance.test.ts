/**
 * Goal: unary calls and streams reach the scheduler through another store. Method: a fake scheduler and a forwarding
 * store on real sockets. For the caller, the scheduler's address accepts connections and says nothing.
 */
import { once } from 'node:events';
import { type AddressInfo, type Socket, createServer } from 'node:net';
import { StoreDirectory } from '#cluster/members/store-directory';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { afterTest } from '#harness/testing/fixtures';
import { Unavailable } from '#kit/unavailable';
import { GetMembersResponse, TsoRequest, TsoResponse } from '#kit/wire/scheduler';
import type { RunningServer } from '#server/grpc/serve/run-server';
import { serveScheduler } from '#server/grpc/testing/fake-scheduler';
import { SchedulerConnection } from './scheduler-connection';

function serve(calls: SchedulerCalls): Promise<RunningServer> {
  const getMembers = async () => GetMembersResponse.create({ leader: { name: 'store-1' } });
  return serveScheduler({ ...calls, getMembers });
}

function connect(...addresses: string[]): SchedulerConnection {
  const directory = new StoreDirectory(new Map(addresses.map((address, i) => [i + 1, address])));
  return new SchedulerConnection(directory, { timeoutMs: 20_000 });
}

const fake = (answer: (request: TsoRequest) => Promise<object>) =>
  ({ tso: answer, getAllStores: async () => ({ stores: [] }) }) as unknown as SchedulerCalls;

test('a request that hangs on a detour does not hold up direct requests to the same store', async () => {
  const store = await serve(
    fake(({ header, count }) =>
      header?.forwardTo === undefined ? Promise.resolve(TsoResponse.create({ count })) : new Promise(() => undefined),
    ),
  );
  const caller = connect(store.address);
  const { search } = caller.discovery!;
  afterTest(() => store.stop());
  afterTest(() => caller.close());
  await caller.calls.tso({ header: undefined, count: 1 });
  void search.attempt({ storeId: 2, via: 1 }, 'tso', TsoRequest.create(), 60_000).catch(() => undefined);
  for (const count of [2, 3, 4]) expect(await caller.calls.tso({ header: undefined, count })).toMatchObject({ count });
});

test('a caller for which the scheduler is silent gets its timestamps through another store', async () => {
  const sockets: Socket[] = [];
  const silent = createServer((socket) => sockets.push(socket.on('error', () => undefined))).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const scheduler = await serve(fake(async ({ count }) => TsoResponse.create({ count })));
  const ofStore = connect(scheduler.address);
  const refusing = fake(() => Promise.reject(new Unavailable('not the scheduler')));
  const store = await serve(ofStore.discovery!.search.withForwarding(refusing));
  const caller = connect(`127.0.0.1:${(silent.address() as AddressInfo).port}`, store.address);
  afterTest(() => Promise.all([store.stop(), scheduler.stop()]));
  afterTest(() => silent.close());
  afterTest(() => sockets.forEach((socket) => socket.destroy()));
  afterTest(() => ofStore.close());
  afterTest(() => caller.close());
  const responses = await Promise.all([1, 2, 3].map((count) => caller.calls.tso({ header: undefined, count })));
  expect(responses.map(({ count }) => count)).toEqual([1, 2, 3]);
});
