/** Goal: a call is reported as `refused` only if it certainly had no effect. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';

import { Client } from '@grpc/grpc-js';

import { ResponseTooLarge } from '#cluster/client/request-refused';
import { ClusterIdentity } from '#cluster/cluster-identity';
import type { RawCalls } from '#cluster/services/store-methods';
import { afterTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import { NotImplemented } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';
import { RawPutRequest, RawPutResponse, RawScanRequest, RawScanResponse } from '#kit/wire/kvrpc';
import { GrpcConnection } from './grpc-connection';
import { MAX_MESSAGE_BYTES, MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import type { RunningServer } from '#server/grpc/serve/run-server';
import { startStoreServer } from '#server/grpc/serve/serve';
import { withoutWaiting } from '#server/grpc/testing/without-waiting';

/** A timeout so long that no call in these tests reaches it. */
const HOUR = 3_600_000;
const request = RawPutRequest.create({ key: bytesOf('key'), value: bytesOf('value') });

let server: RunningServer;
let connection: GrpcConnection;

async function serve(rawPut: RawCalls['rawPut'], others: Partial<RawCalls> = {}): Promise<void> {
  server = await startStoreServer({
    listen: '127.0.0.1:0',
    handlers: { calls: { ...others, rawPut }, receive: () => undefined },
  });
  connection = new GrpcConnection(new Map([[1, server.address]]));
}

/**
 * Starts the server and connects in advance, because on a busy machine connecting can exceed a call's connect timeout.
 */
async function serveConnected(...handlers: Parameters<typeof serve>): Promise<void> {
  await serve(...handlers);
  await connection.reach(HOUR);
}

function failure(outcome: string, kind: string, reason: string): object {
  return { kind: outcome, problems: [{ kind, reason, storeId: 1, address: server.address }] };
}

afterEach(async () => {
  connection.close();
  await server.stop();
});

test('an answer is answered', async () => {
  await serveConnected(() => Promise.resolve(RawPutResponse.create()));
  expect(await connection.call(1, 'rawPut', request, HOUR)).toEqual({
    kind: 'answered',
    response: RawPutResponse.create(),
  });
});

test('a call to a store that cannot be connected to is refused', async () => {
  await serve(() => Promise.resolve(RawPutResponse.create()));
  await server.stop();
  expect(await connection.call(1, 'rawPut', request, HOUR)).toEqual(
    failure('refused', 'stopped', 'nothing listens there'),
  );
});

test('a call to a store that nobody knows is refused', async () => {
  await serveConnected(() => Promise.resolve(RawPutResponse.create()));
  expect(await connection.call(9, 'rawPut', request, HOUR)).toEqual({ kind: 'refused' });
});

test('one store that can be connected to is enough, also where another one stands still', async () => {
  await serve(() => Promise.resolve(RawPutResponse.create()));
  connection.close();
  const still = createServer().listen(0, '127.0.0.1');
  await once(still, 'listening');
  const sockets: Socket[] = [];
  still.on('connection', (socket) => sockets.push(socket));
  const { port } = still.address() as AddressInfo;
  connection = new GrpcConnection(
    new Map([
      [1, `127.0.0.1:${port}`],
      [2, server.address],
    ]),
  );
  afterTest(() => still.close());
  afterTest(() => sockets.forEach((socket) => socket.destroy()));
  expect(await withoutWaiting(connection.reach(HOUR))).toBeUndefined();
  expect(await withoutWaiting(connection.call(1, 'rawPut', request, HOUR))).toMatchObject({
    kind: 'refused',
    problems: [{ kind: 'silent' }],
  });
});

test('nobody there is noticed', async () => {
  await serve(() => Promise.resolve(RawPutResponse.create()));
  await server.stop();
  expect(await withoutWaiting(connection.reach(HOUR))).toMatchObject([{ kind: 'stopped' }]);
});

test('a call that gets no answer in time is unknown', async () => {
  await serveConnected(() => new Promise(() => undefined));
  expect(await connection.call(1, 'rawPut', request, 100)).toEqual(failure('unknown', 'silent', 'no answer in time'));
});

test('calls on one stream time out one by one, in the order of their deadlines', async () => {
  await serveConnected(() => new Promise(() => undefined));
  const ended: number[] = [];
  const call = (timeoutMs: number) =>
    connection.call(1, 'rawPut', request, timeoutMs).then(() => ended.push(timeoutMs));
  void call(HOUR);
  await Promise.all([call(400), call(20)]);
  expect(ended).toEqual([20, 400]);
});

test('a call whose store stops before it answers is unknown', async () => {
  await serveConnected(() => {
    void server.stop();
    return new Promise(() => undefined);
  });
  // The store closed the stream explicitly, so the client did not have to wait for a keepalive ping to fail.
  expect(await withoutWaiting(connection.call(1, 'rawPut', request, HOUR))).toEqual(
    failure('unknown', 'interrupted', 'the store has ended the connection'),
  );
});

test('a call of which the store itself does not know the outcome is unknown', async () => {
  await serveConnected(() => Promise.reject(new Unavailable('passed by')));
  expect(await connection.call(1, 'rawPut', request, HOUR)).toEqual(failure('unknown', 'interrupted', 'passed by'));
});

test('a store whose code is not written yet is RequestRefused, with the words of the stub', async () => {
  await serveConnected(() => Promise.reject(new NotImplemented('lab1: rawPut')));
  await expect(connection.call(1, 'rawPut', request, HOUR)).rejects.toMatchObject({
    name: 'RequestRefused',
    message: 'not implemented yet: lab1: rawPut',
  });
});

test('an entry too big for a message between stores is refused in words, and never reaches the handler', async () => {
  await serveConnected(() => Promise.reject(new Error('it got through')));
  const large = RawPutRequest.create({ key: bytesOf('key'), value: new Uint8Array(MAX_MESSAGE_BYTES - 2) });
  const { response } = (await connection.call(1, 'rawPut', large, HOUR)) as { response: RawPutResponse };
  expect(response.error).toBe(
    `InvalidArgument: the key and the value have ${MAX_MESSAGE_BYTES + 1} bytes together; ` +
      `the maximum is ${MAX_MESSAGE_BYTES}`,
  );
});

test('a request that is too large for the connection is refused with the limit, and not sent', async () => {
  await serveConnected(() => Promise.reject(new Error('it got through')));
  const large = RawPutRequest.create({ key: bytesOf('key'), value: new Uint8Array(MAX_STORE_MESSAGE_BYTES) });
  await expect(connection.call(1, 'rawPut', large, HOUR)).rejects.toMatchObject({
    name: 'RequestRefused',
    message: expect.stringMatching(
      new RegExp(`the request has \\d+ bytes; the maximum is ${MAX_STORE_MESSAGE_BYTES}$`),
    ) as string,
  });
});

test('a response that is too large is ResponseTooLarge, not a read without an answer', async () => {
  const kvs = [{ error: undefined, key: bytesOf('key'), value: new Uint8Array(MAX_STORE_MESSAGE_BYTES) }];
  await serveConnected(() => Promise.reject(new Error('not called')), {
    rawScan: () => Promise.resolve(RawScanResponse.create({ kvs })),
  });
  await expect(connection.call(1, 'rawScan', RawScanRequest.create(), HOUR)).rejects.toBeInstanceOf(ResponseTooLarge);
});

test('concurrent calls on a new connection share one check of the identity', async () => {
  const cluster = new ClusterIdentity('a cluster');
  const calls = { rawPut: () => Promise.resolve(RawPutResponse.create()) };
  server = await startStoreServer({ listen: '127.0.0.1:0', handlers: { calls, receive: () => undefined } });
  connection = new GrpcConnection(new Map([[1, server.address]]), undefined, cluster);
  await connection.reach(HOUR);
  const checks = jest.spyOn(Client.prototype, 'makeUnaryRequest');
  await Promise.allSettled(Array.from({ length: 100 }, () => connection.call(1, 'rawPut', request, HOUR)));
  expect(checks).toHaveBeenCalledTimes(1);
});
