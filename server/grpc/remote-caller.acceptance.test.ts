/**
 * Goal: a store learns that a client has left, and neither side queues without a bound for the other. Method: a server
 * on a real socket whose handler waits for its caller, and fake connections that never drain.
 */
import { EventEmitter } from 'node:events';
import type { Caller } from '#cluster/services/caller';
import { AnswerBatch, type RawGetRequest, RawGetResponse, RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';

import { AnswerBacklogs } from './answer-backlogs';
import { CommandStream } from './client/command-stream';
import { GrpcConnection } from './client/grpc-connection';
import { startStoreServer } from './serve/serve';
import { CommandServer } from './serve/serve-commands';
import { unaryHandler } from './unary-handler';

const HOUR = 3_600_000;
const MIB = 1024 * 1024;
const settle = () => new Promise((resolve) => setImmediate(resolve));

/** A connection that takes one message, and then is full until `drain`. */
class FullLane extends EventEmitter {
  readonly written: Uint8Array[] = [];
  isPaused = false;
  hasRoom = false;
  write = (message: Uint8Array) => {
    this.written.push(message);
    return this.hasRoom;
  };
  pause = () => (this.isPaused = true);
  resume = () => (this.isPaused = false);
  end = () => undefined;

  drain() {
    this.hasRoom = true;
    this.emit('drain');
  }
}

test.each([
  ['on the stream', 1],
  ['as a call of its own', 2 * MIB],
])('the caller of a request %s leaves at its deadline', async (_, bytes) => {
  const { promise: leaving, resolve: left } = Promise.withResolvers<void>();
  const rawPut = (_request: RawPutRequest, caller?: Caller) => {
    caller!.onLeave(left);
    return leaving.then(() => RawPutResponse.create());
  };
  const server = await startStoreServer({ listen: '127.0.0.1:0', handlers: { calls: { rawPut }, receive: () => 0 } });
  const connection = new GrpcConnection(new Map([[1, server.address]]));
  await connection.reach(HOUR);
  let hasLeft = false;
  void leaving.then(() => (hasLeft = true));
  // On a busy machine, a request can expire before it reaches the handler.
  for (let attempts = 0; attempts < 20 && !hasLeft; attempts++)
    await connection.call(1, 'rawPut', RawPutRequest.create({ value: new Uint8Array(bytes) }), 300);
  expect(hasLeft).toBe(true);
  connection.close();
  await server.stop();
});

test('the callers of a connection leave when it closes', async () => {
  const left = jest.fn();
  const rawGet = (_: RawGetRequest, caller?: Caller) => {
    caller!.onLeave(left);
    return new Promise<never>(() => undefined);
  };
  const commands = new CommandServer(new FullLane(), { rawGet });
  commands.receive({ commands: [1, 2].map((id) => ({ id, method: 'rawGet', request: new Uint8Array(0) })) });
  expect(left).not.toHaveBeenCalled();
  commands.hangUp();
  expect(left).toHaveBeenCalledTimes(2);
});

test('a store keeps at most 32 MiB of answers for a client that does not read, and stops reading from it', async () => {
  const lane = new FullLane();
  const response = { ...RawGetResponse.create(), value: new Uint8Array(MIB) };
  const commands = new CommandServer(lane, { rawGet: async () => response });
  const requests = Array.from({ length: 100 }, (_, id) => ({ id, method: 'rawGet', request: new Uint8Array(0) }));
  commands.receive({ commands: requests });
  await settle();
  await settle();
  expect(lane.isPaused).toBe(true);
  lane.drain();
  const answers = lane.written.flatMap((batch) => AnswerBatch.decode(batch).answers);
  expect([
    answers.length,
    answers.filter(({ response }) => !RawGetResponse.decode(response).regionError).length,
    lane.isPaused,
  ]).toEqual([100, 32, false]);
});

test('clients that do not read share one limit, which a closed connection frees', async () => {
  const backlogs = new AnswerBacklogs();
  const response = { ...RawGetResponse.create(), value: new Uint8Array(MIB) };
  const requests = Array.from({ length: 12 }, (_, id) => ({ id, method: 'rawGet', request: new Uint8Array(0) }));
  const servers: CommandServer[] = [];
  /** @returns the number of values that wait for a new client */
  const connect = async (): Promise<number> => {
    let values = 0;
    const rawGet = async (_: RawGetRequest, caller?: Caller) => {
      if (caller!.backlog!.isLong) return RawGetResponse.create();
      values++;
      return response;
    };
    const server = new CommandServer(new FullLane(), { rawGet }, backlogs);
    servers.push(server);
    for (const request of requests) {
      server.receive({ commands: [request] });
      await settle();
    }
    return values;
  };
  const counts: number[] = [];
  for (let i = 0; i < 12; i++) counts.push(await connect());
  // Each lane has also taken one answer.
  expect(counts).toEqual([9, 9, 9, 9, 9, 9, 9, 5, 3, 2, 2, 2]);
  for (const server of servers) server.hangUp();
  expect(await connect()).toBe(9);
});

test('the responses of unary calls count for their connection until the calls have closed', async () => {
  const handle = jest.fn(async (_: unknown, caller: Caller) => ({
    kvs: caller.backlog!.isLong ? [] : [{ value: new Uint8Array(MIB) }],
  }));
  const handler = unaryHandler('rawScan', handle, new AnswerBacklogs());
  const calls: EventEmitter[] = [];
  const isServed = (peer: string): Promise<boolean> => {
    const call = Object.assign(new EventEmitter(), { getPeer: () => peer });
    calls.push(call);
    return new Promise((resolve) => handler(call as never, (_, response) => resolve(response!.kvs.length > 0)));
  };
  let served = 0;
  for (let i = 0; i < 40; i++) served += Number(await isServed('a'));
  expect([served, await isServed('b'), await isServed('a')]).toEqual([8, true, false]);
  for (const call of calls) call.emit('cancelled');
  expect(await isServed('a')).toBe(true);
});

test('a client does not send the requests that have expired while the store did not read', async () => {
  const lane = new FullLane();
  const stream = new CommandStream({
    client: { makeBidiStreamRequest: () => lane },
    target: {},
    transferredAt: 0,
  } as never);
  for (let i = 0; i < 3; i++) await stream.send('rawPut', new Uint8Array(100), { timeoutMs: 5, maxMs: 5 });
  lane.drain();
  expect(lane.written).toHaveLength(1);
});
