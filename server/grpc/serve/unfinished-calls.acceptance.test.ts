/** Goal: a server counts, pauses and drops the unfinished messages of real connections. Method: a small budget. */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type IncomingHttpHeaders } from 'node:http2';
import { connect as connectSocket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import zlib, { gzipSync } from 'node:zlib';

import { UnfinishedMessages } from '#cluster/services/unfinished-messages';
import { RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';
import { GrpcConnection } from '#server/grpc/client/grpc-connection';
import { HEADER_BYTES, writeHeader } from '#server/grpc/frames/frame-codec';
import { FRAMES_HEADER, FRAMES_MARK, WITH_ACKS } from '#server/grpc/frames/frame-socket';
import { parseListenAddress } from '#server/grpc/listen-address';
import type { RunningServer } from './run-server';
import { startStoreServer } from './serve';
import { ServerConnections } from './server-connections';

const MIB = 1024 * 1024;
const PUT = Buffer.from(RawPutRequest.encode(RawPutRequest.create({ value: new Uint8Array(MIB) })).finish());
const handlers = { calls: { rawPut: () => sleep(10, RawPutResponse.create()) }, receive: () => undefined };

let server: RunningServer;
let session: ClientHttp2Session;
let tick: () => void;
let added: jest.SpyInstance<void, Parameters<UnfinishedMessages['add']>>;

beforeEach(async () => {
  const budget = new UnfinishedMessages({ sharedBytes: 2 * MIB, messageBytesMax: 2 * MIB }, (_, next) => (tick = next));
  added = jest.spyOn(budget, 'add');
  jest.spyOn(ServerConnections.prototype, 'budgetFor').mockReturnValue(budget);
  server = await startStoreServer({ listen: '127.0.0.1:0', handlers, allowOtherUsers: true });
  session = connect(`http://${server.address}`, { maxSessionMemory: 100 });
});

afterEach(async () => {
  session.destroy();
  await server.stop();
  jest.restoreAllMocks();
});

function call(method: string, headers: object = {}): ClientHttp2Stream {
  const path = `/tinykvpb.TinyKv/${method}`;
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers });
  return stream.on('error', () => undefined).resume();
}

function message(payload: Buffer, isCompressed = false): Buffer {
  const prefix = Buffer.of(Number(isCompressed), 0, 0, 0, 0);
  prefix.writeUInt32BE(payload.length, 1);
  return Buffer.concat([prefix, payload]);
}

function statusOf(stream: ClientHttp2Stream): Promise<unknown> {
  return new Promise((resolve) => {
    const read = (headers: IncomingHttpHeaders): unknown => headers['grpc-status'] && resolve(headers['grpc-status']);
    stream.on('response', read).on('trailers', read);
  });
}

async function passDeadlineAfter(bytes: number): Promise<void> {
  while (added.mock.calls.reduce((sum, [, chunkBytes]) => sum + chunkBytes, 0) < bytes) await sleep(2);
  for (let second = 0; second <= 30; second++) tick();
}

test.each([
  ['half of a request', 'RawPut', message(PUT).subarray(0, MIB / 2), MIB / 2],
  ['a request without the end of its call', 'RawPut', message(PUT), MIB],
  ['a compressed request without the end of its call', 'RawPut', message(gzipSync(PUT), true), MIB],
  [
    'half of a message of a stream',
    'Commands',
    Buffer.concat([message(Buffer.of()), message(PUT).subarray(0, 99)]),
    99,
  ],
])('%s counts, and gets RESOURCE_EXHAUSTED at its deadline', async (_, method, data, bytes) => {
  const stream = call(method, { 'grpc-encoding': 'gzip' });
  const [status, closed] = [statusOf(stream), new Promise((resolve) => stream.on('close', resolve))];
  stream.write(data);
  await passDeadlineAfter(bytes);
  expect(await status).toBe('8');
  await closed;
});

test('half of a frame counts, and its connection is closed at the deadline', async () => {
  const [headers] = (await once(call('Commands', { [FRAMES_HEADER]: WITH_ACKS }), 'response')) as [IncomingHttpHeaders];
  const frame = (payload: Buffer): Buffer => {
    const header = Buffer.alloc(HEADER_BYTES);
    writeHeader(header, payload);
    return Buffer.concat([header, payload]);
  };
  const socket = connectSocket(parseListenAddress(server.address)).resume();
  socket.write(Buffer.concat([Buffer.of(FRAMES_MARK), frame(Buffer.from(headers[FRAMES_HEADER] as string))]));
  socket.write(frame(PUT).subarray(0, MIB / 2));
  await passDeadlineAfter(MIB / 2);
  expect(await once(socket, 'close')).toEqual([false]);
});

test('large requests that together exceed the budget all succeed, on gRPC and in frames', async () => {
  const clients = Array.from({ length: 8 }, () => new GrpcConnection(new Map([[1, server.address]])));
  const request = RawPutRequest.create({ value: new Uint8Array(1.5 * MIB) });
  const framed = Promise.all(clients.map(async (client) => (await client.call(1, 'rawPut', request, 30_000)).kind));
  const unary = Promise.all(Array.from({ length: 16 }, () => statusOf(call('RawPut').end(message(PUT)))));
  expect(new Set([...(await framed), ...(await unary)])).toEqual(new Set(['answered', '0']));
  for (const client of clients) client.close();
});

test('a call with an infinite timeout waits for its answer with timers that Node accepts', async () => {
  const timers = jest.spyOn(globalThis, 'setTimeout');
  const client = new GrpcConnection(new Map([[1, server.address]]));
  expect((await client.call(1, 'rawPut', RawPutRequest.create(), Infinity)).kind).toBe('answered');
  expect(timers.mock.calls.filter(([, delayMs = 0]) => delayMs >= 2 ** 31)).toEqual([]);
  client.close();
});

test('a call of another client with a timeout of a year gets its answer', async () => {
  expect(await statusOf(call('RawPut', { 'grpc-timeout': '9000H' }).end(message(PUT)))).toBe('0');
});

test('compressed requests are decompressed one after the other, even after one that is cut off', async () => {
  const running = new Set<zlib.Gunzip>();
  let runningMax = 0;
  const { write } = zlib.Gunzip.prototype;
  jest.spyOn(zlib.Gunzip.prototype, 'write').mockImplementation(function (this: zlib.Gunzip, ...given) {
    for (const other of running) if (other.readableEnded || other.destroyed) running.delete(other);
    runningMax = Math.max(runningMax, running.add(this).size);
    return write.apply(this, given);
  });
  const compressed = gzipSync(PUT);
  const statuses = [compressed.subarray(0, 100), compressed, compressed].map((payload) =>
    statusOf(call('RawPut', { 'grpc-encoding': 'gzip' }).end(message(payload, true))),
  );
  expect([await Promise.all(statuses), runningMax]).toEqual([['13', '0', '0'], 1]);
});
