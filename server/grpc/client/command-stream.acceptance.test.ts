/**
 * Goal: requests that share a stream do not disturb each other. Method: run a server with fake request handlers on a
 * real socket.
 */
import { bytesOf } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';
import { RawGetRequest, RawGetResponse, RawPutResponse } from '#kit/wire/kvrpc';
import { GrpcConnection } from './grpc-connection';
import type { RunningServer } from '#server/grpc/serve/run-server';
import { startStoreServer } from '#server/grpc/serve/serve';
import { withoutWaiting } from '#server/grpc/testing/without-waiting';

const MINUTE = 60_000;
const rawPut = () => Promise.resolve(RawPutResponse.create());

let server: RunningServer;
let connection: GrpcConnection;

afterEach(async () => {
  connection.close();
  await server.stop();
});

const get = (key: string) => connection.call(1, 'rawGet', RawGetRequest.create({ key: bytesOf(key) }), MINUTE);

async function serve(rawGet: (key: string) => Promise<string>): Promise<void> {
  const text = new TextDecoder();
  const calls = {
    rawPut,
    rawGet: async ({ key }: RawGetRequest) => RawGetResponse.create({ value: bytesOf(await rawGet(text.decode(key))) }),
  };
  server = await startStoreServer({ listen: '127.0.0.1:0', handlers: { calls, receive: () => undefined } });
  await connect();
}

/** Connects in advance, because on a busy machine connecting can exceed a call's connect timeout. */
async function connect(): Promise<void> {
  connection = new GrpcConnection(new Map([[1, server.address]]));
  await connection.reach(MINUTE);
}

test('each of many requests gets its own answer, in whatever order the store answers', async () => {
  await serve(async (key) => {
    await new Promise((resolve) => setTimeout(resolve, (Number(key) * 7) % 10));
    return `value of ${key}`;
  });
  const keys = Array.from({ length: 5_000 }, (_, i) => String(i));
  const answers = await Promise.all(keys.map(get));
  const wrong = answers.filter(
    (answer, i) => answer.kind !== 'answered' || !equals(answer.response.value, `value of ${i}`),
  );
  expect(wrong).toEqual([]);
});

test('a request that fails, or is never answered, leaves the others alone', async () => {
  const answer = {
    good: () => Promise.resolve('yes'),
    lost: () => Promise.reject(new Unavailable('lost')),
    late: () => new Promise<string>(() => undefined),
  };
  await serve((key) => answer[key as keyof typeof answer]());
  const late = connection.call(1, 'rawGet', RawGetRequest.create({ key: bytesOf('late') }), 500);
  const outcomes = Promise.all([get('good'), get('lost'), late, get('good')].map(async (call) => (await call).kind));
  expect(await withoutWaiting(outcomes)).toEqual(['answered', 'unknown', 'unknown', 'answered']);
  expect((await get('good')).kind).toBe('answered');
});

test('an answer of several megabytes arrives whole, between small ones', async () => {
  await serve((key) => Promise.resolve(key.repeat(key === 'x' ? 3_000_000 : 1)));
  const answers = await Promise.all(['a', 'x', 'b'].map(get));
  expect(answers.map((answer) => answer.kind === 'answered' && answer.response.value.length)).toEqual([
    1, 3_000_000, 1,
  ]);
});

test('a store that stops answers the requests that it has', async () => {
  const { promise: arrival, resolve: arrived } = Promise.withResolvers<void>();
  let finish = (_: string): void => undefined;
  await serve(() => {
    arrived();
    return new Promise((resolve) => (finish = resolve));
  });
  const request = get('a');
  await arrival;
  const stopped = server.stop();
  finish('done');
  expect((await request).kind).toBe('answered');
  await stopped;
});

function equals(found: Uint8Array, expected: string): boolean {
  return new TextDecoder().decode(found) === expected;
}
