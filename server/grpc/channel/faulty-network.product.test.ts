/**
 * Goal: all who connect to a store give up attempts that hang, replace silent connections, and keep slow ones. Method:
 * a server with fake handlers behind a proxy on loopback. The cases of a test mostly wait, so they run at the same
 * time.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';

import { KvClient } from '#cluster/client/kv-client';
import { ClusterIdentity } from '#cluster/cluster-identity';
import { wholeRegion } from '#cluster/keys/whole-region';
import { REQUEST_OPTIONS } from '#cluster/profiles';
import { HealthService } from '#cluster/services/gen/health';
import { bytesOf } from '#kit/bytes';
import { RawGetResponse, type RawPutRequest, RawPutResponse, RawScanResponse } from '#kit/wire/kvrpc';
import { MessageType } from '#kit/wire/raft';
import { RaftMessage } from '#kit/wire/raft-server';
import { TsoRequest, TsoResponse } from '#kit/wire/scheduler';
import { askAddresses } from '#server/connect/ask-addresses';
import { ClusterClient } from '#server/connect/cluster-client';
import { CLOSED_WITHOUT_TLS, SILENT } from './causes';
import { askStore } from '#server/grpc/client/ask-store';
import { GrpcConnection } from '#server/grpc/client/grpc-connection';
import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { SchedulerConnection } from '#server/grpc/client/scheduler-connection';
import { MAX_MESSAGE_BYTES } from '#server/grpc/limits';
import { GrpcTransport } from '#server/grpc/raft/grpc-transport';
import type { Security } from '#server/grpc/security';
import { startStoreServer } from '#server/grpc/serve/serve';
import { TestAuthority } from '#server/grpc/testing/certificates';
import { FaultyProxy } from '#server/grpc/testing/faulty-proxy';
import { ProcessRuntime } from '#server/system/process-runtime';

const MIB = 2 ** 20;
const KEY = bytesOf('key');
/** Longer than a silent connection is kept. */
const LONG_MS = 12_000;

const authority = new TestAuthority();
const TLS = authority.security('IP:127.0.0.1');
const ends: (() => unknown)[] = [];
afterEach(() => Promise.all(ends.splice(0).map((end) => end())));
afterAll(() => authority.remove());

/** One test that runs all its cases at once. */
function testAll<Case extends readonly unknown[]>(
  title: string,
  cases: readonly Case[],
  run: (values: Case) => Promise<void>,
) {
  test(title, async () => {
    const failures = cases.map((values) =>
      run(values).then(
        () => [],
        (error) => [`${JSON.stringify(values)}: ${error.stack}`],
      ),
    );
    expect((await Promise.all(failures)).flat()).toEqual([]);
  });
}

/** A store behind a proxy, and one of each kind of caller. A caller connects at its first use. */
async function started(security?: Security) {
  const store = { value: KEY, messages: [] as RaftMessage[], disconnections: 0, blocked: Promise.resolve() };
  const calls = {
    rawGet: () => store.blocked.then(() => RawGetResponse.create({ value: store.value })),
    rawScan: async () => RawScanResponse.create(),
    rawPut: async ({ value }: RawPutRequest) => {
      store.value = value;
      return RawPutResponse.create();
    },
  };
  const scheduler = { tso: async ({ count }: TsoRequest) => TsoResponse.create({ count }) } as never;
  const handlers = {
    calls,
    scheduler,
    receive: (messages: readonly RaftMessage[]) => store.messages.push(...messages),
  };
  const server = await startStoreServer({ listen: '127.0.0.1:0', ...(security && { security }), handlers });
  const proxy = new FaultyProxy(server.address);
  const address = await proxy.listen();
  const stores = new Map([[1, address]]);
  const connection = new GrpcConnection(stores, security);
  const transport = new GrpcTransport(stores, { security, disconnected: () => store.disconnections++ });
  const timestamps = new SchedulerConnection(stores, { ...(security && { security }), timeoutMs: 1 });
  const raw = new GrpcRawClient(address, 1_000);
  const close = () => [connection, transport, timestamps, raw].forEach((caller) => caller.close());
  ends.push(
    () => server.stop(),
    () => proxy.close(),
    close,
  );
  const send = (message: object) =>
    transport.send(RaftMessage.create({ regionId: 1, toPeer: { storeId: 1 }, message }));
  let count = 0;
  /** Each tries once, and tells whether it has worked. */
  const callers = {
    client: async () =>
      (await connection.call(1, 'rawGet', { key: KEY, cf: '', context: undefined }, 1_000)).kind === 'answered',
    store: async () => {
      const before = store.messages.length;
      send({ msgType: MessageType.MsgHeartbeat });
      await sleep(100);
      return store.messages.length > before;
    },
    timestamps: async () => {
      const request = TsoRequest.create({ count: ++count });
      const response = await timestamps.calls.tso(request).catch(() => undefined);
      expect([undefined, request.count]).toContain(response?.count);
      return response !== undefined;
    },
    raw: () => raw.get({ key: KEY }).then(Boolean, () => false),
  };
  const runtime = new ProcessRuntime(() => undefined);
  const regions = async () => wholeRegion(1);
  const keys = new KvClient({ ...REQUEST_OPTIONS, connection, regions, runtime, timeoutMs: 60_000 });
  return { store, proxy, address, callers, keys, connection, transport, send, close };
}

async function eventually(holds: () => boolean | Promise<boolean>): Promise<boolean> {
  for (const deadline = performance.now() + 40_000; performance.now() < deadline; await sleep(50))
    if (await holds()) return true;
  return false;
}

/** Calls until the stream has moved to frames. */
async function warmUp(call: () => Promise<boolean>, proxy: FaultyProxy): Promise<void> {
  expect(await eventually(async () => (await call()) && proxy.open.some(({ isFrames }) => isFrames))).toBe(true);
  await sleep(1_000);
  expect(await eventually(call)).toBe(true);
}

const CALLERS = ['client', 'store', 'timestamps'] as const;
const cases = (['plain', 'TLS'] as const).flatMap((mode) => CALLERS.map((caller) => [caller, mode] as const));
const securityOf = (mode: string) => (mode === 'TLS' ? TLS : undefined);

testAll(
  'a handshake that hangs is given up, one attempt at a time',
  [...cases, ['raw', 'plain'] as const],
  async ([caller, mode]) => {
    const { proxy, callers } = await started(securityOf(mode));
    proxy.silencesNew = true;
    expect(await eventually(async () => !(await callers[caller]()) && proxy.connections.length >= 3)).toBe(true);
    expect(await eventually(() => proxy.open.length <= 1)).toBe(true);
    proxy.silencesNew = false;
    expect(await eventually(callers[caller])).toBe(true);
  },
);

testAll('callers that are closed while they connect stay closed', [['plain'], ['TLS']] as const, async ([mode]) => {
  const { proxy, callers, close } = await started(securityOf(mode));
  proxy.silencesNew = true;
  const calls = Object.values(callers).map((call) => call());
  expect(await eventually(() => proxy.connections.length >= calls.length)).toBe(true);
  close();
  expect(await Promise.all(calls)).not.toContain(true);
  expect(await eventually(() => proxy.open.length === 0)).toBe(true);
  const { length } = proxy.connections;
  proxy.reset();
  await Promise.allSettled(Object.values(callers).map((call) => call()));
  await sleep(LONG_MS);
  expect(proxy.connections).toHaveLength(length);
});

test('a client that is closed during its search for addresses stays closed', async () => {
  const { proxy, address } = await started();
  proxy.silencesNew = true;
  let isAsking = false;
  const seeds = (signal?: AbortSignal) => {
    isAsking = true;
    return askAddresses(address, undefined, new ClusterIdentity(), { signal });
  };
  const client = new ClusterClient({ addresses: new Map(), scheduler: {}, seeds });
  expect(await eventually(() => isAsking && proxy.connections.length === 2)).toBe(true);
  client.close();
  proxy.reset();
  await sleep(1_000);
  expect(proxy.connections).toHaveLength(2);
});

test('a request that retries in the background ends when its client is closed', async () => {
  const { proxy, keys, close } = await started();
  proxy.silencesNew = true;
  const request = keys.get({ key: KEY });
  close();
  await expect(request).rejects.toMatchObject({ name: 'RequestRefused' });
});

test('a program ends after close, although its SYN gets no answer', async () => {
  // The thread never accepts, so the kernel drops each SYN once the backlog is full.
  const listen = `const server = require('node:net').createServer();
    server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
    require('node:worker_threads').parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); })`;
  const worker = new Worker(listen, { eval: true, execArgv: [] });
  const [port] = await once(worker, 'message');
  const fillers = [1, 2, 3, 4].map(() => connect(port, '127.0.0.1').on('error', () => undefined));
  const file = require.resolve('#server/grpc/client/grpc-connection');
  const program = `const { GrpcConnection } = require(${JSON.stringify(file)});
    const connection = new GrpcConnection(new Map([[1, '127.0.0.1:${port}']]));
    connection.reach(500).then(() => connection.close());`;
  const child = spawn(process.execPath, ['-r', require.resolve('#harness/typescript/register'), '-e', program]);
  ends.push(() => [child.kill(), fillers.map((socket) => socket.destroy()), worker.terminate()]);
  await eventually(() => child.exitCode !== null);
  expect(child.exitCode).toBe(0);
});

test('a store whose handshake is slow is not said to be encrypted, but one that is encrypted is', async () => {
  const ask = (address: string, timeoutMs: number) =>
    askStore({ address }, HealthService.check, { service: '' }, timeoutMs);
  const slow = await started();
  slow.proxy.silencesNew = true;
  expect(await ask(slow.address, 500)).toEqual({ error: SILENT });
  expect(await ask((await started(TLS)).address, 30_000)).toEqual({ error: CLOSED_WITHOUT_TLS });
});

testAll(
  'a silent connection is closed and replaced, without an election',
  ['frames', 'gRPC', 'both'].flatMap((silent) => cases.map((rest) => [silent, ...rest] as const)),
  async ([silent, caller, mode]) => {
    const { store, proxy, callers } = await started(securityOf(mode));
    await warmUp(callers[caller], proxy);
    const hit = proxy.open.filter(({ isFrames }) => silent !== (isFrames ? 'gRPC' : 'frames'));
    for (const connection of hit) connection.isSilent = true;
    expect(await eventually(async () => (await callers[caller]()) && hit.every(({ isClosed }) => isClosed))).toBe(true);
    expect(store.disconnections).toBe(0);
  },
);

test('a stream moves to frames although its first attempt to do so hangs', async () => {
  const { proxy, connection, callers } = await started(TLS);
  await connection.reach(60_000);
  proxy.silencesNew = true;
  expect(await eventually(async () => (await callers.client()) && proxy.connections.length > 1)).toBe(true);
  proxy.silencesNew = false;
  expect(await eventually(() => proxy.open.some(({ isFrames, isSilent }) => isFrames && !isSilent))).toBe(true);
});

testAll('a connection outlives idleness, and a pause of 4 s', cases, async ([caller, mode]) => {
  const { proxy, callers } = await started(securityOf(mode));
  await warmUp(callers[caller], proxy);
  const { open } = proxy;
  await sleep(LONG_MS);
  proxy.pausedUntil = performance.now() + 4_000;
  expect(await callers[caller]()).toBe(false);
  expect(await eventually(callers[caller])).toBe(true);
  expect(proxy.open).toEqual(open);
  expect(open.filter(({ isClosed }) => isClosed)).toEqual([]);
});

test('a store that does not read, because too many requests wait, keeps its connection', async () => {
  const { store, proxy, connection, callers } = await started();
  await warmUp(callers.client, proxy);
  store.blocked = sleep(LONG_MS);
  const get = () => connection.call(1, 'rawGet', { key: KEY, cf: '', context: undefined }, 60_000);
  const results = await Promise.all(Array.from({ length: 5_000 }, get));
  expect(new Set(results.map(({ kind }) => kind))).toEqual(new Set(['answered']));
});

testAll(
  'a large value is written and read, on a new and on an old connection',
  [
    ['the largest value at a round trip of 100 ms', MAX_MESSAGE_BYTES - KEY.length, { delayMs: 50 }],
    ['2 MiB at 10 Mbit/s', 2 * MIB, { bitsPerSecond: 10e6 }],
    ['the largest value at 10 Mbit/s', MAX_MESSAGE_BYTES - KEY.length, { bitsPerSecond: 10e6 }],
    ['900 kB at 500 kbit/s', 900_000, { bitsPerSecond: 500e3 }],
  ] as const,
  async ([, bytes, link]) => {
    const [first, second] = await Promise.all([started(TLS), started(TLS)]);
    const value = (second.store.value = new Uint8Array(bytes));
    for (const { proxy } of [first, second]) Object.assign(proxy, link);
    const sizeIn = async ({ keys }: typeof first) => {
      const result = await keys.get({ key: KEY });
      return result.kind === 'answered' ? result.response?.length : result.kind;
    };
    const firstRequest = sizeIn(second);
    expect((await first.keys.put({ key: KEY, value })).kind).toBe('answered');
    expect([await sizeIn(first), await firstRequest]).toEqual([bytes, bytes]);
    for (const { proxy } of [first, second]) expect(proxy.open).toEqual(proxy.connections);
  },
);

testAll(
  'a connection on which pings wait behind data is kept',
  [
    ['one large entry', 1, 2 * MIB],
    ['many small entries', 2_000, 1024],
  ] as const,
  async ([, count, bytes]) => {
    const { store, proxy, send } = await started(TLS);
    await warmUp(async () => {
      send({ msgType: MessageType.MsgAppend });
      return true;
    }, proxy);
    proxy.bitsPerSecond = (8_000 * count * bytes) / LONG_MS;
    for (let index = 1; index <= count; index++, await sleep(0))
      send({ entries: [{ index, data: new Uint8Array(bytes) }] });
    expect(await eventually(() => store.messages.at(-1)?.message?.entries[0]?.index === count)).toBe(true);
    expect(proxy.open).toEqual(proxy.connections);
  },
);

test('a large request leaves a silent store early, but waits for one that has got it', async () => {
  const { store, proxy, connection, callers } = await started();
  await warmUp(callers.client, proxy);
  const get = () =>
    connection.call(1, 'rawGet', { key: new Uint8Array(MIB - 100), cf: '', context: undefined }, 2_000, 60_000);
  store.blocked = sleep(4_000);
  expect((await get()).kind).toBe('answered');
  proxy.pausedUntil = performance.now() + 4_000;
  expect((await get()).kind).toBe('unknown');
});

test('a connection that carries a snapshot for a long time is kept', async () => {
  const { store, proxy, transport } = await started(TLS);
  proxy.bitsPerSecond = (8_000 * 2 * MIB) / LONG_MS;
  async function* chunks() {
    yield* [new Uint8Array(MIB), new Uint8Array(MIB)];
  }
  await transport.sendSnapshot(RaftMessage.create({ toPeer: { storeId: 1 }, message: { snapshot: {} } }), chunks());
  expect([store.messages[0]!.message!.snapshot!.data.length, proxy.connections.length]).toEqual([2 * MIB, 1]);
});
