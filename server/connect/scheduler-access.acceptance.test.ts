import { startStoreServer } from '#server/grpc/serve/serve';
import type { RunningServer } from '#server/grpc/serve/run-server';
import type { StoreHandlers } from '#server/grpc/serve/store-service';
import { Store } from '#kit/wire/meta';
import { AllocIDResponse, GetAllStoresResponse, GetStoreResponse } from '#kit/wire/scheduler';
import { SchedulerAccess } from './scheduler-access';

/** Starts a fake scheduler. `getStore` returns the address `other`, but `getAllStores` lists no store. */
function serve(id: number, other = ''): Promise<RunningServer> {
  const scheduler = {
    getStore: () => Promise.resolve(GetStoreResponse.create({ store: Store.create({ id: 4, address: other }) })),
    getAllStores: () => Promise.resolve(GetAllStoresResponse.create()),
    allocID: () => Promise.resolve(AllocIDResponse.create({ id })),
  } as unknown as StoreHandlers['scheduler'];
  const handlers = {
    calls: { rawPut: () => Promise.reject(new Error()) },
    receive: () => undefined,
    scheduler: scheduler!,
  };
  return startStoreServer({ listen: '127.0.0.1:0', handlers });
}

test('a client finds the scheduler on an added store, when all stores that it knew at first are gone', async () => {
  const added = await serve(44);
  const first = await serve(11, added.address);
  const access = new SchedulerAccess(new Map([[1, first.address]]));
  expect(await access.directory.find(4)).toBe(added.address);
  await first.stop();
  expect(await access.client.allocateId()).toBe(44);
  access.close();
  await added.stop();
});
