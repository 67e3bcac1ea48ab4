/**
 * Goal: the handlers that are built from our method table implement the scheduler's protocol. Method: call them with
 * the generated gRPC client over a real socket.
 */
import { once } from 'node:events';

import { credentials, Server, status, type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { methodNames } from '#cluster/services/method-table';
import { MEMBER_METHODS, SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';
import { SchedulerClient } from '#cluster/services/gen/schedulerpb_service';
import { Scheduler } from '#cluster/scheduler/scheduler';
import { MemEngine } from '#kit/engines/mem-engine';
import { Unavailable } from '#kit/unavailable';
import type { TsoRequest, TsoResponse } from '#kit/wire/scheduler';
import { DIRECT_CONNECTION } from '#server/grpc/channel/relayed-connection';
import { runServer, type RunningServer } from './serve/run-server';
import { addSchedulerService, SCHEDULER_SERVICE } from './scheduler-service';

const header = { clusterId: 1 };

let server: RunningServer;
let client: SchedulerClient;

async function serve(calls: SchedulerCalls): Promise<void> {
  const grpc = new Server();
  addSchedulerService(grpc, calls);
  server = await runServer(grpc, '127.0.0.1:0', { graceMs: 100 });
  client = new SchedulerClient(server.address, credentials.createInsecure(), DIRECT_CONNECTION);
}

async function startedScheduler(): Promise<Scheduler> {
  const engine = new MemEngine();
  await engine.open();
  return Scheduler.start({ clusterId: 1 }, { engine, runtime: { now: () => 7 } });
}

afterEach(async () => {
  client.close();
  await server.stop();
});

function outcome<Response>(
  send: (done: (error: ServiceError | null, response: Response) => void) => void,
): Promise<Response> {
  return new Promise((resolve, reject) => send((error, response) => (error ? reject(error) : resolve(response))));
}

test('a request is answered, also by methods whose generated names differ from those of the protocol', async () => {
  const scheduler = await startedScheduler();
  await scheduler.tso({ header, count: 1, after: 2n ** 60n });
  await serve(scheduler);
  expect(await outcome((done) => client.allocId({ header }, done))).toMatchObject({ id: 1 });
  expect(await outcome((done) => client.updateGcSafePoint({ header, safePoint: 2n ** 60n }, done))).toMatchObject({
    newSafePoint: 2n ** 60n,
  });
});

test('each request of a stream is answered, in the order of the requests, before the stream ends', async () => {
  const scheduler = await startedScheduler();
  const { promise: lastArrival, resolve: lastArrived } = Promise.withResolvers<void>();
  const tso = async (request: TsoRequest): Promise<TsoResponse> => {
    if (request.count === 2) lastArrived();
    if (request.count === 3) await lastArrival;
    return scheduler.tso(request);
  };
  await serve({ tso } as Partial<SchedulerCalls> as SchedulerCalls);
  const stream: ClientDuplexStream<TsoRequest, TsoResponse> = client.tso();
  const counts: number[] = [];
  stream.on('data', ({ count }: TsoResponse) => counts.push(count));
  for (const count of [3, 1, 2]) stream.write({ header, count });
  stream.end();
  await once(stream, 'end');
  expect(counts).toEqual([3, 1, 2]);
});

test('a handler that fails ends its stream with a status, and the server continues', async () => {
  const scheduler = await startedScheduler();
  const tso = ({ count }: TsoRequest) =>
    count === 1 ? Promise.reject(new Unavailable('the disk failed')) : scheduler.tso({ header, count });
  await serve({ tso, allocID: (request) => scheduler.allocID(request) } as Partial<SchedulerCalls> as SchedulerCalls);
  const stream = client.tso();
  stream.on('data', () => undefined);
  for (const count of [1, 2, 3]) stream.write({ header, count });
  const [error] = (await once(stream, 'error')) as [ServiceError];
  expect(error).toMatchObject({ code: status.UNAVAILABLE, details: 'the disk failed' });
  expect(await outcome((done) => client.allocId({ header }, done))).toMatchObject({ id: 1 });
});

test('a client that ends its stream before the answer does no harm', async () => {
  const scheduler = await startedScheduler();
  let answer = (): void => undefined;
  const { promise: arrival, resolve: arrived } = Promise.withResolvers<void>();
  const tso = async (request: TsoRequest): Promise<TsoResponse> => {
    arrived();
    await new Promise<void>((resolve) => (answer = resolve));
    return scheduler.tso(request);
  };
  await serve({ tso, allocID: (request) => scheduler.allocID(request) } as Partial<SchedulerCalls> as SchedulerCalls);
  const stream = client.tso().on('error', () => undefined);
  stream.write({ header, count: 1 });
  await arrival;
  stream.cancel();
  expect(await outcome((done) => client.allocId({ header }, done))).toMatchObject({ id: 1 });
  answer();
  expect(await outcome((done) => client.allocId({ header }, done))).toMatchObject({ id: 2 });
});

test('a store has a handler for every method of the protocol', () => {
  const names = [...methodNames(SCHEDULER_METHODS), ...methodNames(MEMBER_METHODS)];
  expect(names.sort()).toEqual(Object.keys(SCHEDULER_SERVICE).sort());
});
