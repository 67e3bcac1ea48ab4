/** Goal: our streams move to frames, only with a ticket, and outlive a broken connection. Method: real sockets. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { afterTest } from '#harness/testing/fixtures';
import { bytesOf, textOf } from '#kit/bytes';
import { RawGetRequest, RawGetResponse, RawPutResponse } from '#kit/wire/kvrpc';
import { RaftMessage } from '#kit/wire/raft-server';
import { TsoRequest, TsoResponse } from '#kit/wire/scheduler';
import { GrpcConnection } from '#server/grpc/client/grpc-connection';
import { SchedulerConnection } from '#server/grpc/client/scheduler-connection';
import { GrpcTransport } from '#server/grpc/raft/grpc-transport';
import type { Security } from '#server/grpc/security';
import { startStoreServer } from '#server/grpc/serve/serve';
import { TestAuthority } from '#server/grpc/testing/certificates';
import { FrameOffers } from './frame-offers';
import { FRAMES_MARK, FrameSocket } from './frame-socket';

const MINUTE = 60_000;
const authority = new TestAuthority();
afterAll(() => authority.remove());
afterEach(() => jest.restoreAllMocks());

async function started(security?: Security) {
  const received: number[] = [];
  const store = { beforeAnswer: async () => {} };
  const rawGet = async ({ key }: RawGetRequest) => {
    await store.beforeAnswer();
    return RawGetResponse.create({ value: key });
  };
  const server = await startStoreServer({
    listen: '127.0.0.1:0',
    ...(security && { security }),
    handlers: {
      calls: { rawPut: async () => RawPutResponse.create(), rawGet },
      receive: (messages) => received.push(...messages.map(({ regionId }) => regionId)),
      scheduler: { tso: async ({ count }: TsoRequest) => TsoResponse.create({ count }) } as never,
    },
  });
  const stores = new Map([[1, server.address]]);
  const connection = new GrpcConnection(stores, security && authority.security());
  afterTest(() => server.stop());
  afterTest(() => connection.close());
  await connection.reach(MINUTE);
  const get = async (key: string) => {
    const result = await connection.call(1, 'rawGet', RawGetRequest.create({ key: bytesOf(key) }), MINUTE);
    return result.kind === 'answered' ? textOf(result.response.value) : result.kind;
  };
  return { server, store, stores, received, get };
}

/** Repeats `act` until it writes a frame that has `marker` in it. @returns the writer's connection */
async function untilFramed(marker: Uint8Array, act: () => unknown): Promise<FrameSocket> {
  const write = jest.spyOn(FrameSocket.prototype, 'write');
  write.mockClear();
  for (;;) {
    await act();
    await sleep(2);
    const index = write.mock.calls.findIndex(([payload]) => Buffer.from(payload).includes(Buffer.from(marker)));
    if (index >= 0) return write.mock.contexts[index] as FrameSocket;
  }
}

describe.each([
  ['without TLS', () => undefined],
  ['with TLS and a token', () => authority.security('IP:127.0.0.1')],
])('%s', (_, securityOf) => {
  test('commands move to frames, and small and large answers arrive whole', async () => {
    const security = securityOf();
    const { get } = await started(security);
    const frames = await untilFramed(bytesOf('marker'), async () => expect(await get('marker')).toBe('marker'));
    expect('encrypted' in frames.socket).toBe(security !== undefined);
    const keys = [1, 5_000, 2, 900_000, 3].map((length) => 'k'.repeat(length));
    expect(await Promise.all(keys.map(get))).toEqual(keys);
  });

  test('Raft messages move to frames, and do so again after that connection has broken', async () => {
    const security = securityOf();
    const { stores, received } = await started(security);
    const transport = new GrpcTransport(stores, { security });
    afterTest(() => transport.close());
    const startKey = bytesOf('marker');
    const send = (regionId: number) =>
      transport.send(RaftMessage.create({ regionId, startKey, toPeer: { storeId: 1 } }));
    const first = await untilFramed(startKey, () => send(1));
    first.destroy();
    while ((await untilFramed(startKey, () => send(2))) === first) continue;
    send(3);
    while (!received.includes(3)) await sleep(2);
    expect(received).toContain(2);
  });

  test('requests for timestamps move to frames, and each gets its own answer', async () => {
    const security = securityOf();
    const scheduler = new SchedulerConnection((await started(security)).stores, security && { security });
    afterTest(() => scheduler.close());
    const ask = async (count: number) => (await scheduler.calls.tso(TsoRequest.create({ count }))).count;
    const marker = TsoRequest.encode(TsoRequest.create({ count: 123_456_789 })).finish();
    await untilFramed(marker, () => ask(123_456_789).catch(() => undefined));
    expect(await Promise.all([1, 2, 3].map(ask))).toEqual([1, 2, 3]);
  });
});

test('a request whose connection breaks has an unknown outcome at once, and the next one is answered', async () => {
  const { get, store } = await started();
  const frames = await untilFramed(bytesOf('marker'), () => get('marker'));
  store.beforeAnswer = () => {
    frames.destroy();
    return new Promise(() => undefined);
  };
  expect(await get('lost')).toBe('unknown');
  store.beforeAnswer = async () => {};
  expect(await get('next')).toBe('next');
});

test('a store that stops answers the requests that it has received as frames', async () => {
  const { get, store, server } = await started();
  await untilFramed(bytesOf('marker'), () => get('marker'));
  store.beforeAnswer = async () => void server.stop();
  expect(await get('last')).toBe('last');
});

test('if the connection for frames fails, the stream stays on gRPC', async () => {
  const accept = jest.spyOn(FrameOffers.prototype, 'accept').mockImplementation((socket) => void socket.destroy());
  const { get } = await started();
  while (accept.mock.calls.length === 0) expect(await get('before')).toBe('before');
  await sleep(20);
  expect(await get('after')).toBe('after');
});

test('if the connection for frames fails, a large request uses gRPC, and the next one tries again', async () => {
  const accept = jest.spyOn(FrameOffers.prototype, 'accept').mockImplementation((socket) => void socket.destroy());
  const { get } = await started();
  const key = 'k'.repeat(2_000_000);
  expect([await get(key), await get(key)].map(({ length }) => length)).toEqual([key.length, key.length]);
  expect(accept).toHaveBeenCalledTimes(2);
});

test('a used or invented ticket, or a long first frame, closes the connection without an answer', async () => {
  const { get, server } = await started();
  const write = jest.spyOn(FrameSocket.prototype, 'write');
  while (write.mock.calls.length < 2) await get('key');
  const [used] = write.mock.calls[0]!;
  expect(textOf(used)).toMatch(/^[0-9a-f]{32}$/);
  for (const ticket of [used, bytesOf('0'.repeat(32)), new Uint8Array(65)]) {
    const socket = connect(Number(server.address.split(':')[1]), '127.0.0.1');
    socket.write(Uint8Array.of(FRAMES_MARK));
    new FrameSocket(socket, () => undefined).write(ticket);
    await new Promise((resolve) => socket.on('close', resolve));
    expect(socket.bytesRead).toBe(0);
  }
});

test('a bad frame closes its connection, and the store goes on', async () => {
  const { get } = await started();
  const { socket } = await untilFramed(bytesOf('marker'), () => get('marker'));
  socket.write(Buffer.alloc(20, 0x7f));
  await once(socket, 'close');
  expect(await get('next')).toBe('next');
});
