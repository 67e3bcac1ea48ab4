/**
 * Goal: a store that is older than 0.12.0 is refused by name, and one of 0.12.0 is not. Method: servers that name no
 * version and cannot meet, as the stores of those releases, and the real services of a new store.
 */
import { ClusterIdentity, UPGRADED } from '#cluster/cluster-identity';
import { StoreDirectory } from '#cluster/members/store-directory';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';
import { StoreState } from '#kit/wire/meta';
import { RaftMessage } from '#kit/wire/raft-server';
import { PutStoreRequest, PutStoreResponse, StoreHeartbeatRequest } from '#kit/wire/scheduler';
import { HistoryFile } from '#server/directory/history-file';
import { GrpcMeetings } from '#server/store-process/grpc-meetings';
import { OtherStores } from '#server/supervisor/other-stores';
import { askStores } from '#server/supervisor/recovery/survey';

import { GrpcConnection } from './client/grpc-connection';
import { GrpcTransport } from './raft/grpc-transport';
import { startStoreServer, type StoreServerOptions } from './serve/serve';
import type { StoreHandlers } from './serve/store-service';

const MINUTE = 60_000;
const PUT = RawPutRequest.create({ key: Uint8Array.of(1) });
const MESSAGE = RaftMessage.create({ fromPeer: { storeId: 1 }, toPeer: { storeId: 2 }, message: { snapshot: {} } });
const REFUSAL = /older than TypeKV 0\.12\.0.*Stop all machines.*one version at a time/;
const INSPECTIONS = { '0.11.0': { storeId: 1, heard: [] }, '0.12.0': { storeId: 1, heard: [], settings: {} } };

let arrived: string[];
let cluster: ClusterIdentity;

beforeEach(() => void ([arrived, cluster] = [[], new ClusterIdentity(UPGRADED)]));

async function serve(options: Partial<StoreServerOptions>, more: Partial<StoreHandlers> = {}): Promise<string> {
  const rawPut = async (): Promise<RawPutResponse> => {
    arrived.push('put');
    return RawPutResponse.create();
  };
  const handlers = { calls: { rawPut }, receive: () => void arrived.push('raft'), ...more };
  const server = await startStoreServer({ listen: '127.0.0.1:0', ...options, handlers });
  afterTest(() => server.stop());
  return server.address;
}

const serveRelease = (release: keyof typeof INSPECTIONS): Promise<string> =>
  serve({ inspect: async () => INSPECTIONS[release] });

/** The meetings of store 2. */
async function meetingsWith(address: string): Promise<GrpcMeetings> {
  const folder = folderForTest();
  const stores = new StoreDirectory(new Map([[1, address]]));
  const self = { storeId: 2, address: '127.0.0.1:1' };
  const failed = (error: unknown): void => void arrived.push(String(error));
  const members = new GrpcMeetings({
    self,
    history: new HistoryFile(folder),
    stores,
    security: undefined,
    cluster,
    failed,
  });
  afterTest(() => members.stop());
  await members.meetings.begin();
  return members;
}

/** Sends a Raft message and a snapshot from a store of a release to a new one. @returns the two refusals, if any */
async function sendFrom(release: keyof typeof INSPECTIONS): Promise<(string | undefined)[]> {
  const address = await serveRelease(release);
  const { meetings } = await meetingsWith(address);
  const { promise: ended, resolve } = Promise.withResolvers<string | undefined>();
  const receive = (): void => {
    arrived.push('raft');
    resolve(undefined);
  };
  const receiver = await serve({}, { receive, admit: (storeId, run) => meetings.admit(storeId, run) });
  const sender = { storeId: 1, address };
  const transport = new GrpcTransport(new Map([[2, receiver]]), { sender, lost: (_, reason) => resolve(reason) });
  afterTest(() => transport.close());
  transport.send(MESSAGE);
  const ofStream = await ended;
  async function* chunks(): AsyncIterable<Uint8Array> {
    yield await Promise.resolve(Uint8Array.of(1));
  }
  const sending = transport.sendSnapshot(MESSAGE, chunks());
  return [ofStream, await sending.then(() => undefined, String)];
}

function connect(address: string): GrpcConnection {
  const connection = new GrpcConnection(new Map([[1, address]]), undefined, cluster);
  afterTest(() => connection.close());
  return connection;
}

test('no Raft message and no snapshot of a store of 0.11.0 arrives', async () => {
  expect(await sendFrom('0.11.0')).toEqual([expect.stringMatching(REFUSAL), expect.stringMatching(REFUSAL)]);
  expect(arrived).toEqual([]);
});

test('the Raft messages and snapshots of a store of 0.12.0 arrive', async () => {
  expect(await sendFrom('0.12.0')).toEqual([undefined, undefined]);
  expect(arrived).toEqual(['raft', 'raft']);
});

test('the scheduler neither registers a store of 0.11.0, nor takes its heartbeats', async () => {
  const address = await serveRelease('0.11.0');
  const calls = (await meetingsWith(address)).refusingOldStores({} as SchedulerCalls);
  await expect(calls.putStore(PutStoreRequest.create({ store: { id: 1, address } }))).rejects.toThrow(REFUSAL);
  await expect(calls.storeHeartbeat(StoreHeartbeatRequest.create({ stats: { storeId: 1 } }))).rejects.toThrow(REFUSAL);
});

test('a store of 0.11.0 can be removed', async () => {
  const address = await serveRelease('0.11.0');
  const response = PutStoreResponse.create();
  const scheduler = { putStore: async () => response } as Partial<SchedulerCalls> as SchedulerCalls;
  const calls = (await meetingsWith(address)).refusingOldStores(scheduler);
  const store = { id: 1, address, state: StoreState.Tombstone };
  expect(await calls.putStore(PutStoreRequest.create({ store }))).toBe(response);
});

test('a client sends no request to a store of 0.11.0', async () => {
  const connection = connect(await serveRelease('0.11.0'));
  const problems = [{ reason: expect.stringMatching(REFUSAL) }];
  expect(await connection.reach(MINUTE)).toMatchObject(problems);
  expect(await connection.call(1, 'rawPut', PUT, MINUTE)).toMatchObject({ kind: 'refused', problems });
  expect(arrived).toEqual([]);
});

test('a client uses a store of 0.12.0, and does not inspect one that names its version', async () => {
  const inspect = (): Promise<object> => Promise.reject(new Error('not called'));
  for (const address of [await serveRelease('0.12.0'), await serve({ identity: { cluster }, inspect })])
    await connect(address).call(1, 'rawPut', PUT, MINUTE);
  expect(arrived).toEqual(['put', 'put']);
});

test('the status names a store of 0.11.0, and uses the answer of one of 0.12.0', async () => {
  const address = await serveRelease('0.11.0');
  const others = new OtherStores(new Map([[1, address]]), undefined);
  expect(await others.inspect(1, cluster)).toBeUndefined();
  const message = expect.stringContaining(`store 1 at ${address} is refused: a store older than TypeKV 0.12.0`);
  expect(others.all()).toMatchObject([{ problem: { kind: 'blocked', message } }]);

  const recent = new OtherStores(new Map([[1, await serveRelease('0.12.0')]]), undefined);
  expect(await recent.inspect(1, cluster)).toEqual(INSPECTIONS['0.12.0']);
});

test('a recovery is refused while a store of 0.11.0 still runs', async () => {
  const record = { addresses: new Map([[1, await serveRelease('0.11.0')]]), initialized: new Set([1]) };
  const sources = [{ directory: 'data', record, cluster: UPGRADED }];
  const asking = askStores(sources as never, { readable: [], unreadable: new Map() });
  await expect(asking).rejects.toThrow(/older than TypeKV 0\.12\.0.*Nothing was recovered/);
});
