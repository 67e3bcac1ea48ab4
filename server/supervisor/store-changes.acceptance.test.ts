/**
 * Goal: a change of stores outlasts a slow scheduler, and its error says what has been changed. Method: a fake cluster
 * of four stores, whose fake scheduler listens on a real socket.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { afterTest } from '#harness/testing/fixtures';
import { Unavailable } from '#kit/unavailable';
import { type Store, StoreState } from '#kit/wire/meta';
import { serveScheduler } from '#server/grpc/testing/fake-scheduler';

import { StoreChanges } from './store-changes';

const STATUS = {
  replicas: 3,
  scheduler: 1,
  schedulerMembers: [1, 2, 3],
  stores: [1, 2, 3, 4].map((id) => ({ id, state: 'up', address: `127.0.0.1:${id}`, process: id })),
  regions: [{ startKey: '', endKey: '', leader: 1, stores: [1, 2, 3] }],
};

const answer = async (_request: { store: Store }) => ({});
const fail = () => Promise.reject(new Unavailable('not the scheduler'));

async function changesWith(calls: object, schedulerMs?: number) {
  const scheduler = await serveScheduler(calls);
  const addresses = new Map([[1, scheduler.address]]);
  const cluster = {
    addresses,
    record: { addresses, scheduler: {} },
    status: async () => STATUS,
    addStore: async () => 5,
  };
  const changes = new StoreChanges(cluster as never, { joined() {}, left() {} }, schedulerMs);
  afterTest(() => scheduler.stop());
  afterTest(() => changes.close());
  return changes;
}

test('a store is removed although the scheduler is silent for longer than a client would wait', async () => {
  const silence = sleep(9_000, {});
  const putStore = jest.fn(answer);
  await (await changesWith({ getStore: () => silence, putStore })).remove(1);
  expect(putStore.mock.calls.map(([{ store }]) => [store.id, store.state])).toEqual([[1, StoreState.Offline]]);
});

test('if the scheduler is never reached, the error says that the store stays', async () => {
  const changes = await changesWith({ getStore: fail }, 100);
  await expect(changes.remove(1)).rejects.toThrow(/^store 1 was not removed: the scheduler does not answer/);
});

test('if the answer to the change is lost, the error does not claim that nothing was changed', async () => {
  const changes = await changesWith({ getStore: answer, putStore: fail }, 2_000);
  await expect(changes.remove(1)).rejects.toThrow(/^store 1 may be leaving or not: .*\n.* cluster status shows/);
});

test('if a replacement fails halfway, the error names the store that was added', async () => {
  const changes = await changesWith({ getStore: fail }, 100);
  await expect(changes.replace(1)).rejects.toThrow(
    /^store 5 was added, but store 1 was not removed: .*\nIf store 1 is not leaving, .* remove-store 1$/,
  );
});
