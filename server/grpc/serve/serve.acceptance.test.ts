import { Server as NetServer } from 'node:net';

import { status } from '@grpc/grpc-js';
import type { RawCalls } from '#cluster/services/store-methods';
import { bytesOf } from '#kit/bytes';
import { RawDeleteResponse, RawGetResponse, RawPutResponse, RawScanResponse } from '#kit/wire/kvrpc';
import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { startServer } from './serve';
import { withoutWaiting } from '#server/grpc/testing/without-waiting';

const empty: RawCalls = {
  rawGet: async () => RawGetResponse.create(),
  rawPut: async () => RawPutResponse.create(),
  rawDelete: async () => RawDeleteResponse.create(),
  rawScan: async () => RawScanResponse.create(),
};
const key = bytesOf('key');
/** A timeout so long that no call in these tests reaches it. */
const HOUR = 3_600_000;

test('what is no address is InvalidArgument', async () => {
  await expect(startServer({ listen: 'nonsense', handlers: empty })).rejects.toMatchObject({ code: 'InvalidArgument' });
});

test('a taken port is a ListenError that names the address and says what to do; nothing else is printed', async () => {
  const printed = jest.spyOn(console, 'error').mockImplementation(() => undefined);
  const first = await startServer({ listen: '127.0.0.1:0', handlers: empty });
  await expect(startServer({ listen: first.address, handlers: empty })).rejects.toMatchObject({
    name: 'ListenError',
    code: 'EADDRINUSE',
    message: expect.stringContaining(`${first.address}: the port is taken`),
  });
  expect(printed).not.toHaveBeenCalled();
  printed.mockRestore();
  await first.stop();
});

test('an address that the machine does not have is a ListenError', async () => {
  const listen = jest.spyOn(NetServer.prototype, 'listen').mockImplementation(function (this: NetServer) {
    process.nextTick(() =>
      this.emit('error', Object.assign(new Error('listen EADDRNOTAVAIL'), { code: 'EADDRNOTAVAIL' })),
    );
    return this;
  });
  const start = startServer({ listen: '127.0.0.1:0', handlers: empty });
  await expect(start).rejects.toMatchObject({
    code: 'EADDRNOTAVAIL',
    message: expect.stringContaining('this machine does not have the address'),
  });
  listen.mockRestore();
});

test('after stop the port is free, and clients are refused; stopping again is fine', async () => {
  const first = await startServer({ listen: '127.0.0.1:0', handlers: empty });
  const client = new GrpcRawClient(first.address);
  await client.get({ key });
  await first.stop();
  await first.stop();
  await expect(client.get({ key })).rejects.toMatchObject({ code: status.UNAVAILABLE });
  const second = await startServer({ listen: first.address, handlers: empty });
  expect(second.address).toBe(first.address);
  client.close();
  await second.stop();
});

test('a call in flight is answered before stop completes', async () => {
  let answer = (_response: RawGetResponse): void => undefined;
  const { promise: arrival, resolve: arrived } = Promise.withResolvers<void>();
  const rawGet = () => {
    arrived();
    return new Promise<RawGetResponse>((resolve) => (answer = resolve));
  };
  const server = await startServer({ listen: '127.0.0.1:0', handlers: { ...empty, rawGet } });
  const client = new GrpcRawClient(server.address);
  const value = client.get({ key });
  await arrival;
  const stopped = server.stop();
  answer(RawGetResponse.create({ value: key }));
  expect(await value).toEqual(key);
  await stopped;
  client.close();
});

test('a call that never ends does not keep the server from stopping', async () => {
  const { promise: arrival, resolve: arrived } = Promise.withResolvers<void>();
  const rawGet = () => {
    arrived();
    return new Promise<RawGetResponse>(() => undefined);
  };
  const server = await startServer({ listen: '127.0.0.1:0', handlers: { ...empty, rawGet } });
  const client = new GrpcRawClient(server.address, HOUR);
  const outcome = client.get({ key }).catch((error: unknown) => error);
  await arrival;
  expect(await withoutWaiting(server.stop())).toBeUndefined();
  expect(await outcome).toMatchObject({ code: expect.any(Number) });
  client.close();
});

test('a call that takes too long is given up by the client', async () => {
  // The response arrives before the default timeout, so the test fails if the client ignores its own, shorter timeout.
  const rawGet = () =>
    new Promise<RawGetResponse>((resolve) => setTimeout(resolve, 1_000, RawGetResponse.create()).unref());
  const server = await startServer({ listen: '127.0.0.1:0', handlers: { ...empty, rawGet } });
  const client = new GrpcRawClient(server.address, 50);
  await expect(client.get({ key })).rejects.toMatchObject({ code: status.DEADLINE_EXCEEDED });
  client.close();
  await server.stop();
});
