/**
 * Goal: a client with several addresses works with one cluster, or with none. Method: real servers that name their
 * cluster and count what arrives. A server without an identity checks no call.
 */
import { once } from 'node:events';
import { type AddressInfo, type Socket, connect as connectSocket, createServer } from 'node:net';

import { ClusterIdentity } from '#cluster/cluster-identity';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';
import { GetMembersResponse } from '#kit/wire/scheduler';
import { MAX_BATCH_BYTES } from '#server/grpc/batch-writer';
import { parseListenAddress } from '#server/grpc/listen-address';
import { startStoreServer } from '#server/grpc/serve/serve';

import { askAddresses } from './ask-addresses';
import { ClusterClient } from './cluster-client';
import { connect } from './connect';
import { findCluster } from './find-cluster';

const [A, B] = ['a'.repeat(16), 'b'.repeat(16)];
/** It is too large for the stream, so it is a unary call, and the store names its cluster only in the response. */
const PUT = RawPutRequest.create({ key: Uint8Array.of(1), value: new Uint8Array(MAX_BATCH_BYTES) });

let written: (string | undefined)[];
let cleanups: (() => unknown)[];
beforeEach(() => void ([written, cleanups] = [[], []]));
afterEach(() => Promise.all(cleanups.reverse().map(async (cleanup) => cleanup())));

interface StoreOptions {
  readonly listen?: string;
  /** The address that it names as store 1. Default: its own. */
  readonly names?: string;
  readonly hasScheduler?: boolean;
}

async function serve(identity: string | undefined, options: StoreOptions = {}) {
  const { listen = '127.0.0.1:0', names, hasScheduler = true } = options;
  const getMembers = async (): Promise<GetMembersResponse> =>
    GetMembersResponse.create({ knownStores: { stores: [{ id: 1, address: names ?? server.address }] } });
  const rawPut = async (): Promise<RawPutResponse> => {
    written.push(identity ?? 'no identity');
    return RawPutResponse.create();
  };
  const server = await startStoreServer({
    listen,
    ...(identity !== undefined && { identity: { cluster: new ClusterIdentity(identity), storeId: 1 } }),
    inspect: async () => ({}),
    handlers: {
      calls: { rawPut },
      receive: () => undefined,
      ...(hasScheduler && { scheduler: { getMembers } as Partial<SchedulerCalls> as SchedulerCalls }),
    },
  });
  cleanups.push(() => server.stop());
  return server;
}

/** An address that is silent until `open` is called, and then leads to `target`. */
async function paused(target: string): Promise<{ address: string; open: () => void; retried: Promise<void> }> {
  const sockets: Socket[] = [];
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  const { promise: retried, resolve: retry } = Promise.withResolvers<void>();
  const server = createServer((socket) => {
    // The first attempt of `connect` makes two connections.
    if (sockets.length === 2) retry();
    sockets.push(socket.on('error', () => undefined));
    void opened.then(() => {
      const other = connectSocket(parseListenAddress(target)).on('error', () => undefined);
      sockets.push(other);
      socket.pipe(other).pipe(socket);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => server.close() && sockets.forEach((socket) => socket.destroy()));
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, open, retried };
}

test.each([
  ['two clusters', A, B, true],
  ['a cluster and one without a scheduler', A, B, false],
  ['a cluster and one without an identity', A, undefined, true],
  ['two clusters without an identity', undefined, undefined, true],
])('the addresses of %s are refused by name, in any order', async (_, first, second, hasScheduler) => {
  const addresses = [(await serve(first)).address, (await serve(second, { hasScheduler })).address];
  for (const [left, right] of [addresses, [...addresses].reverse()])
    await expect(connect({ address: `${left},${right}` })).rejects.toThrow(
      new RegExp(`different clusters: ${left} to .*, ${right} to `),
    );
});

test.each([
  [A, A],
  [undefined, undefined],
  [undefined, `upgraded-${A}`],
])('two stores of one cluster are accepted, with the identities %s and %s', async (first, second) => {
  const { address } = await serve(first);
  const other = await serve(second, { names: address });
  const cluster = new ClusterIdentity();
  expect(await askAddresses(`${address},${other.address}`, undefined, cluster)).toEqual(new Map([[1, address]]));
  expect(cluster.current).toBe(second ?? 'upgraded');
});

test('an address of another cluster that answers late is never used, even if no other store is left', async () => {
  const own = await serve(A);
  const late = await paused((await serve(B)).address);
  const cluster = (await findCluster({ directory: '', address: `${late.address},${own.address}` }))!;
  expect([cluster.identity, cluster.addresses]).toEqual([A, new Map([[1, own.address]])]);
  late.open();
  expect(await cluster.seeds!()).toEqual(cluster.addresses);
  await own.stop();
  await expect(cluster.seeds!()).rejects.toThrow(`wrong store at ${late.address}`);
});

test.each([
  ['another cluster', B],
  ['a server without an identity', undefined],
])('%s that takes over the address gets no write', async (_, identity) => {
  const own = await serve(A);
  const client = new ClusterClient((await findCluster({ directory: '', address: own.address }))!);
  cleanups.push(() => client.close());
  const put = () => client.connection.call(1, 'rawPut', PUT, 10_000).catch((error: Error) => error);
  await put();
  await own.stop();
  const other = await serve(identity, { listen: own.address });
  let result = await put();
  while (!(result instanceof Error)) result = await new Promise((resolve) => setTimeout(resolve, 20)).then(put);
  await other.stop();
  expect([result.message, written]).toEqual([expect.stringContaining('wrong store'), [A]]);
});

test('connect outlasts an attempt that gets no answer, and tries a stopped address again meanwhile', async () => {
  const stopped = await serve(A);
  await stopped.stop();
  const silent = await paused(stopped.address);
  const connecting = connect({ address: `${silent.address},${stopped.address}`, timeoutMs: 3_600_000 });
  await silent.retried;
  await serve(A, { listen: stopped.address });
  await expect(connecting.then((db) => db.close())).resolves.toBeUndefined();
});

test('at its timeout, connect names the cause at each address', async () => {
  const stopped = await serve(A);
  await stopped.stop();
  const silent = await paused(stopped.address);
  await expect(connect({ address: `${silent.address},${stopped.address}`, timeoutMs: 500 })).rejects.toThrow(
    `(the store at ${silent.address}: no answer in time; the store at ${stopped.address}: nothing listens there)`,
  );
});

test.each([0, -1, NaN])('connect refuses the timeout %d', async (timeoutMs) => {
  await expect(connect({ directory: 'none', timeoutMs })).rejects.toMatchObject({ code: 'InvalidArgument' });
});

test('a read that ends before the look-up of its region names the cause of that', async () => {
  const server = await serve(A);
  const db = await connect({ address: server.address, timeoutMs: 2_000 });
  cleanups.push(() => db.close());
  await server.stop();
  await expect(db.raw.get('a')).rejects.toThrow(`the store at ${server.address}: nothing listens there`);
});
