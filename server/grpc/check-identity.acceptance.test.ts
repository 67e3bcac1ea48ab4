/**
 * Goal: no kind of connection reaches a wrong store. Method: real servers with handlers that count what arrives.
 */
import { ClusterIdentity, UPGRADED } from '#cluster/cluster-identity';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';
import { RaftMessage } from '#kit/wire/raft-server';
import { AllocIDResponse, StoreHeartbeatRequest, StoreHeartbeatResponse } from '#kit/wire/scheduler';
import { askStore } from './client/ask-store';
import { GrpcConnection } from './client/grpc-connection';
import { GrpcTransport } from './raft/grpc-transport';
import { SCHEDULER_SERVICE } from './scheduler-service';
import { INSPECT } from './serve/inspection-service';
import { startStoreServer } from './serve/serve';
import { SchedulerAccess } from '#server/connect/scheduler-access';

const [A, B] = ['a'.repeat(16), 'b'.repeat(16)];
const OLD = `upgraded-${A}`;
const MINUTE = 60_000;
const PUT = RawPutRequest.create({ key: Uint8Array.of(1) });
const MESSAGE = RaftMessage.create({ toPeer: { id: 1, storeId: 1 }, message: { snapshot: {} } });

let arrived: string[];
let cleanups: (() => unknown)[];
beforeEach(() => void ([arrived, cleanups] = [[], []]));
afterEach(() => Promise.all(cleanups.reverse().map(async (cleanup) => cleanup())));

async function serve(identity: string | undefined, storeId = 1): Promise<string> {
  const count =
    <Response>(name: string, response: Response) =>
    (): Promise<Response> => {
      arrived.push(name);
      return Promise.resolve(response);
    };
  const scheduler = {
    allocID: count('allocID', AllocIDResponse.create({ id: 7 })),
    storeHeartbeat: count('storeHeartbeat', StoreHeartbeatResponse.create()),
  } as Partial<SchedulerCalls> as SchedulerCalls;
  const server = await startStoreServer({
    listen: '127.0.0.1:0',
    ...(identity !== undefined && { identity: { cluster: new ClusterIdentity(identity), storeId } }),
    inspect: count('inspect', { storeId }),
    handlers: {
      calls: { rawPut: count('put', RawPutResponse.create()) },
      receive: (messages) => void arrived.push(...messages.map(() => 'raft')),
      scheduler,
    },
  });
  cleanups.push(() => server.stop());
  return server.address;
}

function connect(addresses: readonly string[], cluster?: ClusterIdentity): GrpcConnection {
  const byId = new Map(addresses.map((address, i) => [i + 1, address]));
  const connection = new GrpcConnection(byId, undefined, cluster);
  cleanups.push(() => connection.close());
  return connection;
}

/** Sends a Raft message and a snapshot to store 1. If the snapshot fails, returns why the stream has ended. */
async function sendRaft(address: string, identity: string | undefined): Promise<string | undefined> {
  let lost: (reason: string | undefined) => void;
  const ended = new Promise<string | undefined>((resolve) => (lost = resolve));
  const transport = new GrpcTransport(new Map([[1, address]]), {
    ...(identity !== undefined && { cluster: new ClusterIdentity(identity) }),
    lost: (_, reason) => lost(reason),
  });
  cleanups.push(() => transport.close());
  transport.send(MESSAGE);
  async function* chunks(): AsyncIterable<Uint8Array> {
    yield await Promise.resolve(Uint8Array.of(1));
  }
  return transport.sendSnapshot(MESSAGE, chunks()).then(
    () => undefined,
    () => ended,
  );
}

test.each([
  ['another cluster', B, 1],
  ['the same cluster with another id', A, 4],
])('a store of %s serves nothing, and each caller gives up and names both sides', async (_, identity, storeId) => {
  const address = await serve(identity, storeId);
  const sides = `for store 1 of cluster ${A}, but it has reached store ${storeId} of cluster ${identity}`;
  const refused = { name: 'RequestRefused', message: expect.stringContaining(sides) };
  const cluster = new ClusterIdentity(A);
  const connection = connect([address], cluster);
  const wrongStore = { kind: 'wrong-store', reason: refused.message };
  expect(await connection.reach(MINUTE)).toMatchObject([wrongStore]);
  await expect(connection.call(1, 'rawPut', PUT, MINUTE)).rejects.toMatchObject(refused);
  const scheduler = new SchedulerAccess(new Map([[1, address]]), { cluster, timeoutMs: 60 * MINUTE });
  cleanups.push(() => scheduler.close());
  await expect(scheduler.client.allocateId()).rejects.toMatchObject(refused);
  await expect(scheduler.client.timestamp()).rejects.toMatchObject(refused);
  expect(await askStore({ address, wanted: { cluster, storeId: 1 } }, INSPECT, {}, MINUTE)).toEqual({
    error: wrongStore,
  });
  expect(await sendRaft(address, A)).toContain(sides);
  expect(arrived).toEqual([]);
});

test('a client continues with its other stores if one address has a wrong store', async () => {
  const connection = connect([await serve(B), await serve(A, 2)], new ClusterIdentity(A));
  expect(await connection.reach(MINUTE)).toBeUndefined();
  expect(await connection.call(1, 'rawPut', PUT, MINUTE)).toMatchObject({
    kind: 'refused',
    problems: [{ kind: 'wrong-store' }],
  });
  expect(await connection.call(2, 'rawPut', PUT, MINUTE)).toMatchObject({ kind: 'answered' });
});

test.each([A, OLD])('cluster %s serves a client without an identity, but no such member', async (identity) => {
  const address = await serve(identity);
  const heartbeat = SCHEDULER_SERVICE['storeHeartbeat']!;
  const reason = 'must send the metadata typekv-cluster';
  expect(await askStore({ address }, heartbeat, StoreHeartbeatRequest.create(), MINUTE)).toMatchObject({
    error: { reason: expect.stringContaining(reason) },
  });
  expect(await sendRaft(address, undefined)).toContain(reason);
  const connection = connect([address]);
  await connection.reach(MINUTE);
  await connection.call(1, 'rawPut', PUT, MINUTE);
  expect(arrived).toEqual(['put']);
});

test('a client does not use a server that names no cluster', async () => {
  const connection = connect([await serve(undefined)], new ClusterIdentity(A));
  expect(await connection.reach(MINUTE)).toMatchObject([{ kind: 'wrong-store' }]);
});

test.each([
  [UPGRADED, OLD],
  [OLD, UPGRADED],
])('while a cluster agrees on its identity, a store with %s reaches one with %s', async (sender, receiver) => {
  expect(await sendRaft(await serve(receiver), sender)).toBeUndefined();
  expect(arrived).toContain('raft');
});

test('a client that has only an address keeps the identity of its first contact', async () => {
  const cluster = new ClusterIdentity();
  const ask = (address: string) => askStore({ address, wanted: { cluster } }, INSPECT, {}, MINUTE);
  expect(await ask(await serve(A))).toHaveProperty('response');
  expect(await ask(await serve(B))).toMatchObject({ error: { reason: expect.stringContaining(`cluster ${A}`) } });
});
