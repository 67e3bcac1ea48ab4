/**
 * Goal: a client finds the scheduler on a store that did not exist when the client started. Method: run fake schedulers
 * on real sockets.
 */
import { Server } from '@grpc/grpc-js';
import { StoreDirectory } from '#cluster/members/store-directory';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { afterTest } from '#harness/testing/fixtures';
import { Unavailable } from '#kit/unavailable';
import { StoreState } from '#kit/wire/meta';
import { AllocIDResponse } from '#kit/wire/scheduler';
import { type RunningServer, runServer } from '#server/grpc/serve/run-server';
import { serveScheduler } from '#server/grpc/testing/fake-scheduler';
import { SchedulerConnection } from './scheduler-connection';

function serve(allocID: () => Promise<number>): Promise<RunningServer> {
  return serveScheduler({ allocID: async () => AllocIDResponse.create({ id: await allocID() }) });
}

test('a store that joined later is asked when all the others are gone; a tombstone is not asked', async () => {
  let askedTombstone = 0;
  const first = await serve(async () => 1);
  const tombstone = await serve(() => {
    askedTombstone++;
    return Promise.reject(new Unavailable('not the scheduler'));
  });
  const later = await serve(async () => 3);
  const stores = [
    { id: 1, address: 'an old address', state: StoreState.Up },
    { id: 2, address: tombstone.address, state: StoreState.Tombstone },
    { id: 3, address: later.address, state: StoreState.Up },
  ];
  const addresses = new Map([
    [1, first.address],
    [2, tombstone.address],
  ]);
  const connection = new SchedulerConnection(new StoreDirectory(addresses), { timeoutMs: 20_000 });
  const next = async (): Promise<number> => (await connection.calls.allocID({ header: undefined })).id;
  afterTest(() => Promise.all([tombstone.stop(), later.stop()]));
  afterTest(() => connection.close());
  expect([await next(), await next()]).toEqual([1, 1]);
  connection.directory.learn(stores);
  askedTombstone = 0;
  await first.stop();
  expect(await next()).toBe(3);
  expect(askedTombstone).toBe(0);
});

test("a store without the scheduler's service is passed over", async () => {
  const old = await runServer(new Server(), '127.0.0.1:0', { graceMs: 100 });
  const scheduler = await serve(async () => 7);
  const connection = new SchedulerConnection(new Map([old, scheduler].map(({ address }, i) => [i + 1, address])));
  afterTest(() => Promise.all([old.stop(), scheduler.stop()]));
  afterTest(() => connection.close());
  expect((await connection.calls.allocID({ header: undefined })).id).toBe(7);
});

test('a scheduler that always takes longer than the first timeout still answers', async () => {
  const slow = await serve(() => new Promise((resolve) => setTimeout(() => resolve(5), 150)));
  const connection = new SchedulerConnection(new Map([[1, slow.address]]), { tryTimeoutMs: 50, timeoutMs: 20_000 });
  afterTest(() => slow.stop());
  afterTest(() => connection.close());
  expect((await connection.calls.allocID({ header: undefined })).id).toBe(5);
});

test('a store calls its own scheduler without a socket, and asks the others if that one does not answer', async () => {
  const other = await serve(async () => 2);
  const answers = [Promise.resolve(AllocIDResponse.create({ id: 1 }))];
  const allocID = () => answers.shift() ?? new Promise<never>(() => undefined);
  const calls = { allocID } as Partial<SchedulerCalls> as SchedulerCalls;
  const addresses = new Map([
    [1, 'no address'],
    [2, other.address],
  ]);
  const connection = new SchedulerConnection(addresses, { storeId: 1, ownCalls: () => calls, tryTimeoutMs: 50 });
  const next = async (): Promise<number> => (await connection.calls.allocID({ header: undefined })).id;
  afterTest(() => other.stop());
  afterTest(() => connection.close());
  expect([await next(), await next()]).toEqual([1, 2]);
});
