/** Goal: no client can exhaust or hold up a store's server. Method: real sockets that misbehave. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { connectivityState } from '@grpc/grpc-js';

import { RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';
import { GrpcConnection } from '#server/grpc/client/grpc-connection';
import { parseListenAddress } from '#server/grpc/listen-address';
import { StoreChannel } from '#server/grpc/channel/store-channel';
import { THIS_SYSTEM } from '#server/system/system';
import { USER_GATE } from '#server/system/user-gate';
import { startStoreServer } from './serve';
import { ServerConnections } from './server-connections';

const handlers = { calls: { rawPut: async () => RawPutResponse.create() }, receive: () => undefined };
const put = async (client: GrpcConnection) => (await client.call(1, 'rawPut', RawPutRequest.create(), 30_000)).kind;

async function silentSocket(address: string): Promise<Socket> {
  const socket = connect({ ...parseListenAddress(address), allowHalfOpen: true }).on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

test('idle connections replace each other at the limit; old and new clients are served', async () => {
  jest.spyOn(THIS_SYSTEM, 'connectionsMax').mockReturnValue(8);
  const usedFrames = jest.spyOn(ServerConnections.prototype, 'usedFrames');
  const server = await startStoreServer({ listen: '127.0.0.1:0', handlers });
  const [old, late] = [1, 2].map(() => new GrpcConnection(new Map([[1, server.address]])));
  expect(await old!.reach(30_000)).toBeUndefined();
  expect(await put(old!)).toBe('answered');
  while (usedFrames.mock.calls.length === 0) await sleep(5);
  const idle: Socket[] = [];
  for (let i = 0; i < 30; i++) idle.push((await silentSocket(server.address)).resume());
  // The old client has two of the eight connections: one for gRPC, and one for frames.
  const open = (): number => idle.filter((socket) => socket.readable).length;
  while (open() > 6) await sleep(5);
  expect(open()).toBe(6);
  expect(await late!.reach(30_000)).toBeUndefined();
  expect([await put(old!), await put(late!)]).toEqual(['answered', 'answered']);
  for (const client of [old!, late!]) client.close();
  for (const socket of idle) socket.destroy();
  await server.stop();
});

test('a server stops although one client is silent, and another is stuck in the middle of a call', async () => {
  const server = await startStoreServer({ listen: '127.0.0.1:0', handlers });
  const silent = await silentSocket(server.address);
  const session = connectHttp2(`http://${server.address}`).on('error', () => undefined);
  const headers = { ':method': 'POST', ':path': '/tinykvpb.TinyKv/RawPut', 'content-type': 'application/grpc' };
  const call = session.request(headers).on('error', () => undefined);
  await new Promise((resolve) => call.write(Buffer.from([0, 0, 0]), resolve));
  await new Promise((resolve) => session.ping(resolve));
  await expect(server.stop()).resolves.toBeUndefined();
  silent.destroy();
  session.destroy();
});

test('a client whose connection was closed after 20 s without a call is served again', async () => {
  const server = await startStoreServer({ listen: '127.0.0.1:0', handlers });
  const timers = jest.spyOn(globalThis, 'setTimeout');
  const client = new StoreChannel(server);
  const channel = (await client.connectWithin(30_000))!.client.getChannel();
  const closed = new Promise((resolve) => channel.watchConnectivityState(connectivityState.READY, Infinity, resolve));
  // gRPC compares the time, so we move the clock and then run its timer.
  const [expire, , ...parameters] = timers.mock.calls.find(([, delayMs]) => delayMs === 20_000)!;
  const now = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 20_000);
  expire(...parameters);
  now.mockRestore();
  timers.mockRestore();
  await closed;
  expect((await client.connectWithin(30_000))?.isOpen).toBe(true);
  client.close();
  await server.stop();
});

test('a handshake with a distant store continues after its timeout, so that a retry is served', async () => {
  const server = await startStoreServer({ listen: '127.0.0.1:0', handlers });
  const sockets: Socket[] = [];
  const proxy = createServer((socket) => sockets.push(socket.on('error', () => undefined))).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const client = new GrpcConnection(new Map([[1, `127.0.0.1:${(proxy.address() as AddressInfo).port}`]]));
  expect((await Promise.all([put(client), once(proxy, 'connection')]))[0]).toBe('refused');
  // Only the first connection ever reaches the store.
  const toStore = await silentSocket(server.address);
  sockets[0]!.pipe(toStore).pipe(sockets[0]!);
  expect(await client.reach(30_000)).toBeUndefined();
  expect(await put(client)).toBe('answered');
  client.close();
  for (const socket of [toStore, ...sockets]) socket.destroy();
  proxy.close();
  await server.stop();
});

/** The bytes of a whole `RawPut` call on a new connection: the preface, and the frames SETTINGS, HEADERS and DATA. */
function bytesOfPut(): Buffer {
  const frame = (type: number, flags: number, stream: number, payload: number[]): number[] => {
    return [0, 0, payload.length, type, flags, 0, 0, 0, stream, ...payload];
  };
  const headers = [':method POST', ':scheme http', ':authority store', ':path /tinykvpb.TinyKv/RawPut']
    .concat('content-type application/grpc')
    .flatMap((header) => [0, ...header.split(' ').flatMap((word) => [word.length, ...Buffer.from(word)])]);
  const frames = [...frame(4, 0, 0, []), ...frame(1, 4, 1, headers), ...frame(0, 1, 1, [0, 0, 0, 0, 0])];
  return Buffer.from([...Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), ...frames]);
}

test.each([
  [false, 1],
  [true, 2],
])(
  'with allowOtherUsers %s, a peer that writes and closes at once and a live one make %d puts',
  async (allow, puts) => {
    const rawPut = jest.fn(handlers.calls.rawPut);
    const options = { listen: '127.0.0.1:0', handlers: { ...handlers, calls: { rawPut } }, allowOtherUsers: allow };
    const server = await startStoreServer(options);
    // This process is blocked meanwhile, so the peer has closed before its connection is accepted.
    const script = `const socket = net.connect(${parseListenAddress(server.address).port}, '127.0.0.1');
    socket.write(fs.readFileSync(0), () => socket.destroy());`;
    execFileSync(process.execPath, ['-e', script], { input: bytesOfPut() });
    const client = new GrpcConnection(new Map([[1, server.address]]));
    expect([await client.reach(30_000), await put(client)]).toEqual([undefined, 'answered']);
    client.close();
    await server.stop();
    expect(rawPut).toHaveBeenCalledTimes(puts);
  },
);

test.each([false, true])('with allowOtherUsers %s, a half-closed connection gets its answer', async (allow) => {
  const rawPut = async () => RawPutResponse.create({ error: 'the answer' });
  const options = { listen: '127.0.0.1:0', handlers: { ...handlers, calls: { rawPut } }, allowOtherUsers: allow };
  const server = await startStoreServer(options);
  const socket = await silentSocket(server.address);
  const received = await text(socket.end(bytesOfPut()));
  await server.stop();
  expect(received).toContain('the answer');
});

test('connections that wait or are refused replace no admitted one, and a stop closes them', async () => {
  jest.spyOn(THIS_SYSTEM, 'connectionsMax').mockReturnValue(1);
  const server = await startStoreServer({ listen: '127.0.0.1:0', handlers });
  const owner = connectHttp2(`http://${server.address}`);
  await once(owner, 'remoteSettings');
  const check = jest.spyOn(USER_GATE, 'check');
  const ends: Promise<unknown>[] = [];
  for (const verdict of [Promise.resolve('refused'), new Promise<never>(() => undefined)]) {
    check.mockReturnValue(verdict);
    for (let i = 0; i < 3; i++) ends.push(once((await silentSocket(server.address)).resume().unref(), 'end'));
    await Promise.all(ends.slice(-3, -1));
  }
  check.mockRestore();
  expect(await new Promise((resolve) => owner.ping(resolve))).toBeNull();
  await server.stop();
  await Promise.all(ends);
});
