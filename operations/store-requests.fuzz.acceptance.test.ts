/**
 * Goal: whatever a client sends, a store gives an answer or a named error, and still serves all keys afterwards.
 * Method: send generated and mutated requests of all methods to a production store on loopback: as gRPC calls, as
 * commands, and as frames. Then end all locks as the garbage collector does, and write every key.
 */
import { once } from 'node:events';
import { type ServiceError, credentials, status } from '@grpc/grpc-js';

import { RegionRequests } from '#cluster/client/region-requests';
import { GarbageCollector } from '#cluster/client/transactions/garbage-collector';
import { SQL_PREFIX, TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { TinyKvClient, TinyKvService } from '#cluster/services/gen/tinykvpb';
import { MEMBER_METHODS, SCHEDULER_METHODS } from '#cluster/services/scheduler-methods';
import { STORE_METHODS } from '#cluster/services/store-methods';
import type { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { fuzz, mutatedBytes } from '#harness/testing/fuzz';
import { requireModule } from '#harness/testing/require-module';
import { bytesOf, concatBytes } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { CommandBatch } from '#kit/wire/kvrpc';
import { CommandStream } from '#server/grpc/client/command-stream';
import { STORE_SERVICE } from '#server/grpc/client-methods';
import type { FrameSocket } from '#server/grpc/frames/frame-socket';
import { askingForFrames, moveToFrames } from '#server/grpc/frames/move-to-frames';
import { asBuffer } from '#server/grpc/grpc-adapters';
import { DIRECT_CONNECTION } from '#server/grpc/channel/relayed-connection';
import { SCHEDULER_SERVICE } from '#server/grpc/scheduler-service';
import { type LoopbackStore, startLoopbackStore } from '#server/store-process/testing/loopback-store';
import { ProcessRuntime } from '#server/system/process-runtime';
import { sqlCoprocessor } from '#sql/coprocessor/coprocessor';

const REQUESTS_PER_SEED = 150;
/** Requests move the timestamps far ahead, so a long search needs new clusters. */
const SEEDS_PER_STORE = 25;
const TIMEOUT_MS = 20_000;
const MINUTE = 60_000n << 18n;

const KEYS = ['a', 'b', 'c'].map((name) => concatBytes(TRANSACTION_PREFIX, bytesOf(name)));
KEYS.push(concatBytes(SQL_PREFIX, bytesOf('t')));
const ODD_KEYS = [bytesOf(''), bytesOf('raw'), SQL_PREFIX, lockKey(KEYS[1]!), new Uint8Array(5_000).fill(0xff)];

interface Codec {
  create(fields: object): object;
  encode(message: object): { finish(): Uint8Array };
}
const METHODS = { ...STORE_METHODS, ...SCHEDULER_METHODS, ...MEMBER_METHODS } as Record<string, { request: object }>;

/** The methods that write are more likely, so that requests meet locks and records. */
const NAMES = [...Object.keys(METHODS), ...Object.keys(STORE_METHODS), ...Array<string>(10).fill('kvPrewrite')];

/** The statuses that say what is wrong with a request. `FAILED_PRECONDITION` is for the methods of members. */
const NAMED = [status.OK, status.INVALID_ARGUMENT, status.FAILED_PRECONDITION, status.UNIMPLEMENTED];

/** Has a value for each field of any request. A codec takes those that its message has. */
function anyFields(random: RandomIntegers, now: bigint): object {
  const mostly = <Value>(usual: Value, odd: readonly Value[]): Value => (random.chance(85) ? usual : random.pick(odd));
  const key = (): Uint8Array => mostly(random.pick(KEYS), ODD_KEYS);
  const some = <Value>(make: () => Value): Value[] => Array.from({ length: mostly(1, [0, 2, 5]) }, make);
  const count = (usual: number): number => mostly(usual, [0, 1, 2 ** 18, 2 ** 31 - 1]);
  const large = (usual: number): number => mostly(usual, [0, 2 ** 32, 2 ** 46, Number.MAX_SAFE_INTEGER]);
  const edges = [0n, 1n, now + 9n * MINUTE, now + 60n * MINUTE, 2n ** 62n, 2n ** 63n, 2n ** 64n - 2n, 2n ** 64n - 1n];
  const time = (after = 0): bigint => mostly(now + BigInt(after + random.below(4)), edges);
  const each = (names: string, make: () => unknown): object =>
    Object.fromEntries(names.split(' ').map((name) => [name, make()]));
  const regionEpoch = { confVer: large(1), version: large(1) };
  return {
    ...each('key startKey primaryLock primaryKey regionKey fromKey value data', key),
    ...each('startVersion lockTs startTs safePoint fromVersion', time),
    ...each('version commitVersion currentTs maxVersion', () => time(3)),
    ...each('after maxCommitTs', () => mostly(undefined, edges)),
    ...each('useAsyncCommit tryOnePc isBackground isResumable isDescending skipCopies', () => random.chance(30)),
    ...each('keys secondaries', () => some(key)),
    ...each('lockTtl adviseLockTtl pagingSize feedId regionId storeId', () => large(1)),
    ...each('limit count', () => count(3)),
    header: mostly({ clusterId: 1 }, [undefined, { clusterId: 2 }]),
    context: mostly<object | undefined>(undefined, [{}, { regionId: large(1), regionEpoch, term: large(0) }]),
    endKey: random.chance(50) ? undefined : key(),
    cf: mostly('default', ['', 'lock', 'write', 'raft', '\ud800']),
    origin: mostly(undefined, [0, 1, 256]),
    mutations: some(() => ({ op: mostly(0, [1, 2, 3, 9, -1]), key: key(), value: key() })),
    ranges: some(() => ({ start: mostly(SQL_PREFIX, KEYS), end: mostly(concatBytes(SQL_PREFIX, bytesOf('z')), KEYS) })),
    cluster: { id: 1, maxPeerCount: count(1) },
  };
}

function anyRequest(random: RandomIntegers, method: string, now: bigint): Uint8Array {
  const codec = METHODS[method]!.request as Codec;
  const bytes = codec.encode(codec.create(anyFields(random, now))).finish();
  return random.chance(25) ? mutatedBytes(random, bytes) : bytes;
}

let store: LoopbackStore;
let grpc: TinyKvClient;
let commands: CommandStream;

async function start(): Promise<void> {
  store = await startLoopbackStore({ load: requireModule, coprocessor: sqlCoprocessor(SQL_PREFIX) });
  grpc = new TinyKvClient(store.address, credentials.createInsecure(), DIRECT_CONNECTION);
  commands = new CommandStream({ client: grpc, target: store, transferredAt: 0 });
}

async function stop(): Promise<void> {
  commands.close();
  grpc.close();
  await store.stop();
}

beforeAll(start);
afterAll(stop);

interface Status {
  readonly code: status;
  readonly details: string;
}
const OK: Status = { code: status.OK, details: '' };

/** On the wire, a stream with one request is the same as a unary call. */
async function sendCall(method: string, request: Uint8Array): Promise<Status> {
  const { path, requestDeserialize } = (STORE_SERVICE[method] ?? SCHEDULER_SERVICE[method])!;
  const options = { deadline: Date.now() + TIMEOUT_MS };
  const error = await new Promise<ServiceError | null>((resolve) =>
    grpc.makeUnaryRequest(path, asBuffer, asBuffer, request, options, resolve),
  );
  try {
    requestDeserialize(asBuffer(request));
  } catch {
    // gRPC prescribes the status INTERNAL for bytes that are no message.
    if (error?.code === status.INTERNAL) return OK;
  }
  return error ?? OK;
}

async function sendCommand(method: string, request: Uint8Array): Promise<Status> {
  const outcome = await commands.send(method, request, { timeoutMs: TIMEOUT_MS, maxMs: TIMEOUT_MS });
  return 'error' in outcome ? outcome.error : OK;
}

/** Sends mutated batches on a connection of their own: with right checksums, and then as bare bytes. */
async function sendFrames(random: RandomIntegers, now: bigint): Promise<void> {
  const call = grpc.makeBidiStreamRequest(TinyKvService.commands.path, asBuffer, asBuffer, askingForFrames(), {});
  call.on('error', () => undefined).resume();
  const target = { address: store.address, security: undefined };
  const frames = await new Promise<FrameSocket>((resolve) => void moveToFrames(call, target, resolve));
  const anyBatch = (): Uint8Array => {
    const method = random.pick(NAMES);
    const command = { id: 1, method, request: anyRequest(random, method, now), timeoutMs: random.pick([0, 1, 1e9]) };
    return mutatedBytes(random, CommandBatch.encode({ commands: [command] }).finish());
  };
  const closed = new Promise<void>((resolve) => frames.on('close', resolve));
  frames.write(anyBatch());
  frames.socket.end(anyBatch());
  call.end(anyBatch());
  await Promise.all([closed, once(call, 'status').catch(() => undefined)]);
}

/** Lets more time pass than a write may be ahead, collects garbage, and writes every key. */
async function checkService(): Promise<void> {
  const { client } = store;
  const scheduler = client.scheduler!.client;
  await scheduler.advanceTimestamps((await scheduler.timestamp()) + 11n * MINUTE);
  const requests = new RegionRequests(client.requests({ timeoutMs: TIMEOUT_MS }));
  const options = { requests, runtime: new ProcessRuntime(() => undefined), timestamp: () => scheduler.timestamp() };
  await new GarbageCollector({ ...options, keyPrefix: TRANSACTION_PREFIX, lifetimeMs: 1 }, scheduler).collect();
  await client.transactions({ usesOnePhaseCommit: true, keyPrefix: new Uint8Array(0) }).run(async (transaction) => {
    for (const key of KEYS) transaction.put(key, key);
  }, TIMEOUT_MS);
  expect(store.failures).toEqual([]);
}

test('each request gets an answer or a named error, and leaves all keys usable', async () => {
  let seeds = 0;
  await fuzz('requests to a store', 2, async (random) => {
    if (++seeds % SEEDS_PER_STORE === 0) await stop().then(start);
    let now = 0n;
    for (let i = 0; i < REQUESTS_PER_SEED; i++) {
      if (i % 20 === 0) now = await store.client.scheduler!.client.timestamp();
      if (i % 50 === 0) await sendFrames(random, now);
      const method = random.pick(NAMES);
      const request = anyRequest(random, method, now);
      const send = method in STORE_METHODS && random.chance(70) ? sendCommand : sendCall;
      const { code, details } = await send(method, request);
      if (!NAMED.includes(code)) throw new Error(`${method} ${asBuffer(request).toString('hex')}: ${code} ${details}`);
    }
    await checkService();
    return REQUESTS_PER_SEED;
  });
});
