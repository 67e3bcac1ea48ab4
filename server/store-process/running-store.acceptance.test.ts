/**
 * Goal: a store that runs as a real process serves all kinds of client requests. Method: run one store on LevelDB, and
 * call it over gRPC.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { RegionRequests } from '#cluster/client/region-requests';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { ClusterIdentity } from '#cluster/cluster-identity';
import { GrpcConnection } from '#server/grpc/client/grpc-connection';
import { GrpcTransport } from '#server/grpc/raft/grpc-transport';
import { startStoreServer } from '#server/grpc/serve/serve';
import { wholeRegion } from '#cluster/keys/whole-region';
import { requireModule } from '#harness/testing/require-module';
import { bytesOf } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { CommitRequest, GetRequest, Op, PrewriteRequest } from '#kit/wire/kvrpc';
import { RaftMessage } from '#kit/wire/raft-server';

import { freePorts } from '#server/supervisor/free-ports';
import { ProcessRuntime } from '#server/system/process-runtime';
import { type RunningStore, runStore } from './running-store';

const [KEY, VALUE] = [bytesOf('key'), bytesOf('value')];

/** A timestamp too large for a JavaScript number, so that a loss of precision would show. */
const START = 2n ** 60n + 1n;

const identity = '0123456789abcdef';

let directory: string;
let address: string;
let store: RunningStore;
let connection: GrpcConnection;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'typekv-'));
  const port = await freePorts(1);
  address = `127.0.0.1:${port}`;
  let leads = (): void => undefined;
  const elected = new Promise<void>((resolve) => (leads = resolve));
  const failed = (error: unknown): void => {
    throw error;
  };
  const options = { storeId: 1, identity, addresses: [[1, address]] as const, directory, wasInitialized: false };
  const code = { load: requireModule, schedulerCode: { load: requireModule } };
  store = await runStore(options, code, { initialized: async () => undefined, leads, failed });
  connection = new GrpcConnection(new Map([[1, address]]));
  await elected;
  // Connect in advance, because on a busy machine connecting can exceed a call's connect timeout.
  await connection.reach(20_000);
});

afterAll(async () => {
  connection.close();
  await store.stop();
  await rm(directory, { recursive: true });
});

const prewrite = PrewriteRequest.create({
  mutations: [{ op: Op.Put, key: KEY, value: VALUE }],
  primaryLock: KEY,
  startVersion: START,
  lockTtl: 9,
});

test('what a transaction prewrites and commits can be read, at exactly its commit timestamp', async () => {
  const answered = { kind: 'answered' };
  expect(await connection.call(1, 'kvPrewrite', prewrite, 5_000)).toMatchObject({
    ...answered,
    response: { errors: [] },
  });
  const commit = CommitRequest.create({ keys: [KEY], startVersion: START, commitVersion: START + 1n });
  expect(await connection.call(1, 'kvCommit', commit, 5_000)).toMatchObject({
    ...answered,
    response: { error: undefined },
  });
  const read = (version: bigint) => connection.call(1, 'kvGet', GetRequest.create({ key: KEY, version }), 5_000);
  expect(await read(START)).toMatchObject({ ...answered, response: { notFound: true } });
  expect(await read(START + 1n)).toMatchObject({ ...answered, response: { notFound: false, value: VALUE } });
});

test('a request with a key or with writes that are too large is RequestRefused, and the store continues', async () => {
  const mutation = prewrite.mutations[0]!;
  const tooLarge = {
    ...prewrite,
    mutations: [{ ...mutation, value: new Uint8Array(MAX_BATCH_BYTES - 60) }],
    startVersion: START + 5n,
  };
  await expect(connection.call(1, 'kvPrewrite', tooLarge, 20_000)).rejects.toMatchObject({
    name: 'RequestRefused',
    message: expect.stringMatching(/^InvalidArgument: a request writes \d+ bytes/),
  });
  await expect(
    connection.call(1, 'kvGet', GetRequest.create({ key: new Uint8Array(4_000) }), 5_000),
  ).rejects.toMatchObject({
    name: 'RequestRefused',
    message: expect.stringMatching(/^KeyTooLarge: a key has 4000 bytes/),
  });
  expect(await connection.call(1, 'kvGet', GetRequest.create({ key: KEY }), 5_000)).toMatchObject({ kind: 'answered' });
});

test('the transaction client works over gRPC', async () => {
  const runtime = new ProcessRuntime(() => undefined);
  let last = START + 100n;
  const requests = new RegionRequests({ connection, regions: async () => wholeRegion(1), runtime });
  const client = new TransactionClient({ requests, runtime, timestamp: async () => ++last });
  const writer = await client.begin();
  for (const key of ['a', 'b', 'c']) writer.put(bytesOf(key), VALUE);
  expect((await writer.commit()).kind).toBe('committed');
  const entries = await (await client.begin()).scan({ limit: 10 });
  expect(entries.map(({ key }) => new TextDecoder().decode(key))).toEqual(['a', 'b', 'c', 'key']);
});

test('a store stops testifying that another one runs as soon as the stream from that one has ended', async () => {
  const heard = async () => (await store.inspect()).heard;
  // The store calls back before it accepts a message. This one answers as a store of 0.12.0.
  const server = await startStoreServer({
    listen: '127.0.0.1:0',
    identity: { cluster: new ClusterIdentity(identity), storeId: 2 },
    inspect: async () => ({ settings: {} }),
    handlers: { calls: { rawPut: () => Promise.reject(new Error('not called')) }, receive: () => undefined },
  });
  const other = new GrpcTransport(new Map([[1, address]]), {
    cluster: new ClusterIdentity(identity),
    sender: { storeId: 2, address: server.address },
  });
  other.send(RaftMessage.create({ regionId: 99, fromPeer: { id: 2, storeId: 2 }, toPeer: { id: 1, storeId: 1 } }));
  for (let attempt = 0; attempt < 2_000 && (await heard())?.length === 0; attempt++) await sleep(10);
  expect(await heard()).toEqual([2]);
  // The clock stands still, so that the testimony cannot simply expire.
  const clock = jest.spyOn(performance, 'now').mockReturnValue(performance.now());
  other.close();
  for (let attempt = 0; attempt < 500 && (await heard())?.length === 1; attempt++) await sleep(10);
  expect(await heard()).toEqual([]);
  clock.mockRestore();
  await server.stop();
});
