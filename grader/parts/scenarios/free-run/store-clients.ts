import type { WorkloadClient } from '#grader/parts/scenarios/store/client-workload';
import { type Order, OrderClient, additionOf, removalOf, splitOf } from '#grader/parts/scenarios/regions/region-orders';
import { keyValueMapModel } from '#harness/checkers/linearizability/models/key-value-map';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import type { ScenarioContext } from '#harness/scenario/context';
import { History } from '#harness/scenario/history';
import { StoreClient } from '#harness/scenario/store/store-client';
import { StoreGroup } from '#harness/scenario/store/store-group';
import { bytesOf, printBytes } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';
import type { FreeRunSize } from '#grader/catalogue/free-run-size';

import { turn } from './turn';

const REQUESTS = 10;
const KEYS = ['x', 'y'].map(bytesOf);

type MapHistory = History<Parameters<typeof keyValueMapModel.step>[1], Parameters<typeof keyValueMapModel.step>[2]>;

/** Replicated stores with clients that put and get. If regions can change, one more client changes them. */
export async function runStoreClients(
  context: ScenarioContext,
  size: FreeRunSize,
  changesRegions: boolean,
): Promise<void> {
  const config = { compacts: false, ...(changesRegions && { changesRegions, hibernateTicks: 0 }) };
  const group = new StoreGroup(context, { stores: size.stores, config });
  const history = new History(context, keyValueMapModel);
  context.describe = () => `${group.describe()}\n${history.print()}`;
  await group.start();
  const clients = Array.from(
    { length: size.clients },
    () => new StoreClient(context.simulation, context.client(), group),
  );
  const orders = changesRegions ? [changeRegions(context, group)] : [];
  await Promise.all([...clients.map((client) => sendRequests(context, client, history)), ...orders]);
}

/** A client writes a key, reads it, writes the next one, and so on. */
export async function sendRequests(
  context: ScenarioContext,
  client: WorkloadClient,
  history: MapHistory,
): Promise<void> {
  for (let number = 0; number < REQUESTS; number++) {
    const key = KEYS[(number >> 1) % KEYS.length]!;
    const value = bytesOf(`${client.id}.${number}`);
    const isPut = number % 2 === 0;
    await turn(context, client.id, isPut ? `put ${printBytes(key)}=${printBytes(value)}` : `get ${printBytes(key)}`);
    if (isPut)
      await history.record(
        client.id,
        { kind: 'put', key, value },
        () => client.put(key, value),
        () => ({}),
      );
    else
      await history.record(
        client.id,
        { kind: 'get', key },
        () => client.get(key),
        (found) => ({ value: found }),
      );
    checkLinearizable(keyValueMapModel, history.soFar());
  }
}

/**
 * Splits the region between the clients' keys. Then removes the first region's peer from the last store, and adds a
 * peer there again.
 */
async function changeRegions(context: ScenarioContext, group: StoreGroup): Promise<void> {
  const orders = new OrderClient(context, group);
  const storeId = group.stores.length;
  const send = async (what: string, order: (region: Region) => Order): Promise<void> => {
    await turn(context, orders.client.id, what);
    const region = group.newestRegions()[0]!;
    await orders.send(group.leader(region.id) ?? group.stores[0]!, region, order(region));
  };
  await send('split the region at "y"', (region) => splitOf(region, KEYS[1]!, () => group.allocateId()));
  if (storeId === 1) return;
  await send(`remove the peer on store ${storeId} from the first region`, (region) =>
    removalOf(region, region.peers.find((peer) => peer.storeId === storeId) ?? region.peers[0]!),
  );
  await send(`add a peer on store ${storeId} to the first region`, (region) =>
    additionOf(region, { id: group.allocateId(), storeId }),
  );
}
