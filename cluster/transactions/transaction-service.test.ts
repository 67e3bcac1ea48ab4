/**
 * Goal: the requests of transactions on a replicated region are all or nothing, also if the region changes while a
 * request runs.
 */
import { FAST_READS } from '#cluster/profiles';
import { bytesOf, textOf } from '#kit/bytes';
import { MAX_BATCH_BYTES, MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { Unavailable } from '#kit/unavailable';
import { CommitRequest, GetRequest, Op, PrewriteRequest, ScanLockRequest, ScanRequest } from '#kit/wire/kvrpc';
import { CmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { MemoryStore } from './memory-store';
import { type TransactionServiceOptions, type TransactionCalls, transactionCalls } from './transaction-service';

const CONTEXT = { regionId: 1, regionEpoch: { confVer: 1, version: 1 }, peer: { id: 10, storeId: 1 }, term: 0 };

async function started(
  bounds: readonly string[] = [],
  storage?: TransactionServiceOptions,
): Promise<{ store: MemoryStore; calls: TransactionCalls }> {
  const store = await MemoryStore.started(bounds);
  store.recordCommands();
  return { store, calls: transactionCalls(store, undefined, storage) };
}

function prewriteOf(keys: readonly (string | Uint8Array)[], some: Partial<PrewriteRequest> = {}): PrewriteRequest {
  const mutations = keys.map((key) => ({
    op: Op.Put,
    key: typeof key === 'string' ? bytesOf(key) : key,
    value: bytesOf('v'),
  }));
  return PrewriteRequest.create({
    context: CONTEXT,
    mutations,
    primaryLock: mutations[0]!.key,
    startVersion: 5n,
    lockTtl: 9,
    ...some,
  });
}

function isWrite({ requests }: RaftCmdRequest): boolean {
  return requests[0]?.cmdType !== CmdType.Snap;
}

test('the response comes with the write in the log, and reads see it', async () => {
  const { store, calls } = await started();
  expect((await calls.kvPrewrite(prewriteOf(['a']))).errors).toEqual([]);
  expect(
    await calls.kvCommit(
      CommitRequest.create({ context: CONTEXT, startVersion: 5n, commitVersion: 6n, keys: [bytesOf('a')] }),
    ),
  ).toEqual({});
  expect((await calls.kvGet(GetRequest.create({ context: CONTEXT, key: bytesOf('a'), version: 6n }))).value).toEqual(
    bytesOf('v'),
  );
  expect(store.commands.map(isWrite)).toEqual([false, true, false, true, false]);
});

test('a scan ends before its end key', async () => {
  const { calls } = await started();
  await calls.kvPrewrite(prewriteOf(['a', 'b', 'c']));
  await calls.kvCommit(
    CommitRequest.create({ context: CONTEXT, startVersion: 5n, commitVersion: 6n, keys: ['a', 'b', 'c'].map(bytesOf) }),
  );
  const found = async (endKey?: Uint8Array) => {
    const { pairs } = await calls.kvScan(ScanRequest.create({ context: CONTEXT, limit: 9, version: 6n, endKey }));
    return pairs.map(({ key }) => textOf(key)).join('');
  };
  expect([await found(), await found(bytesOf('c')), await found(bytesOf('a'))]).toEqual(['abc', 'ab', '']);
});

test('if another store led the region between snapshot and write, the request is refused unwritten', async () => {
  const { store, calls } = await started();
  store.before = (command) => void (isWrite(command) && store.term++);
  expect((await calls.kvPrewrite(prewriteOf(['a']))).regionError?.staleCommand).toBeDefined();
  expect(await store.records()).toEqual([]);
});

describe('with local reads', () => {
  const local = () => started([], FAST_READS);

  test('a request that writes needs one entry in the log', async () => {
    const { store, calls } = await local();
    expect((await calls.kvPrewrite(prewriteOf(['a']))).errors).toEqual([]);
    expect(store.commands.map(isWrite)).toEqual([true]);
  });

  test('a request that finds a conflict asks the other stores whether that is still so', async () => {
    const { store, calls } = await local();
    await calls.kvPrewrite(prewriteOf(['a']));
    expect((await calls.kvPrewrite(prewriteOf(['a'], { startVersion: 7n }))).errors).toHaveLength(1);
    expect(store.commands.map(isWrite)).toEqual([true, false]);
  });

  test.each(['writes', 'finds a conflict'])(
    'a request that %s is refused if another store has led the region since',
    async (what) => {
      const { store, calls } = await local();
      if (what === 'finds a conflict') await calls.kvPrewrite(prewriteOf(['a']));
      store.before = () => void store.term++;
      const { errors, regionError } = await calls.kvPrewrite(prewriteOf(['a'], { startVersion: 7n }));
      expect([errors, regionError?.staleCommand]).toEqual([[], {}]);
    },
  );

  test('a read is refused if another store has led the region since its snapshot', async () => {
    const { store, calls } = await local();
    const get = () => calls.kvGet(GetRequest.create({ context: CONTEXT, key: bytesOf('a'), version: 6n }));
    expect(await get()).toMatchObject({ notFound: true });
    store.before = () => void store.term++;
    expect((await get()).regionError?.staleCommand).toBeDefined();
  });
});

test('if the region was split between snapshot and write, the request is refused and writes nothing', async () => {
  const { store, calls } = await started();
  store.before = (command) => void (isWrite(command) && store.regions.length === 1 && store.split('b'));
  const { regionError } = await calls.kvPrewrite(prewriteOf(['a', 'c']));
  expect(regionError?.epochNotMatch?.currentRegions).toHaveLength(2);
  expect(await store.records()).toEqual([]);
});

test('a region error is a response of every method, and a later request for the same keys is served', async () => {
  const { store, calls } = await started();
  const request = {
    context: { ...CONTEXT, regionId: 9 },
    key: bytesOf('a'),
    keys: [bytesOf('a')],
    startKey: bytesOf('a'),
    endKey: bytesOf(''),
    primaryKey: bytesOf('a'),
    primaryLock: bytesOf('a'),
    mutations: prewriteOf(['a']).mutations,
    secondaries: [],
    limit: 9,
    lockTtl: 1,
    adviseLockTtl: 1,
    version: 5n,
    startVersion: 5n,
    commitVersion: 6n,
    lockTs: 5n,
    currentTs: 5n,
    maxVersion: 5n,
    safePoint: 5n,
  };
  for (const call of Object.values(calls) as ((request: object) => Promise<object>)[])
    expect(await call(request)).toMatchObject({ regionError: { regionNotFound: { regionId: 9 } } });
  expect(await store.records()).toEqual([]);
  expect((await calls.kvPrewrite(prewriteOf(['a']))).errors).toEqual([]);
});

test('if the outcome of a write is unknown, the request does not answer, and releases its latches', async () => {
  const { store, calls } = await started();
  store.before = (command) => {
    if (isWrite(command)) throw new Unavailable('a snapshot came instead');
  };
  await expect(calls.kvPrewrite(prewriteOf(['a']))).rejects.toThrow(Unavailable);
  store.before = () => undefined;
  expect((await calls.kvPrewrite(prewriteOf(['a']))).errors).toEqual([]);
});

test('an overlong key or primary key is refused before any read; the longest can be put, read, scanned', async () => {
  const { store, calls } = await started();
  const longest = new Uint8Array(MAX_TRANSACTION_KEY_BYTES).fill(255);
  const tooLong = new Uint8Array(MAX_TRANSACTION_KEY_BYTES + 1);
  const refused = { code: 'KeyTooLarge', message: 'a key has 3632 bytes; the most in a transaction is 3631' };
  await expect(calls.kvPrewrite(prewriteOf(['a', tooLong]))).rejects.toMatchObject(refused);
  // The status of a transaction with such a primary key could never be checked, so its locks would stay forever.
  await expect(calls.kvPrewrite(prewriteOf(['a'], { primaryLock: tooLong }))).rejects.toMatchObject(refused);
  await expect(calls.kvGet(GetRequest.create({ key: tooLong }))).rejects.toMatchObject(refused);
  expect(store.commands).toEqual([]);
  await calls.kvPrewrite(prewriteOf([longest]));
  await calls.kvCommit(CommitRequest.create({ startVersion: 5n, commitVersion: 6n, keys: [longest] }));
  expect((await calls.kvScan(ScanRequest.create({ startKey: longest, limit: 9, version: 7n }))).pairs).toHaveLength(1);
  const next = Uint8Array.of(...longest, 0);
  expect((await calls.kvScan(ScanRequest.create({ startKey: next, limit: 9, version: 7n }))).pairs).toEqual([]);
});

test('a request without a context goes to the region of its first key', async () => {
  const { store, calls } = await started(['m']);
  await calls.kvPrewrite(prewriteOf(['x', 'y'], { context: undefined }));
  await calls.kvScan(ScanRequest.create({ startKey: bytesOf('n'), limit: 1 }));
  await calls.kvScan(ScanRequest.create({ limit: 1 }));
  expect(store.commands.map(({ header }) => header!.regionId)).toEqual([2, 2, 2, 1]);
  expect(
    (await calls.kvPrewrite(prewriteOf(['a', 'z'], { context: undefined }))).regionError?.keyNotInRegion?.key,
  ).toBeDefined();
});

test('a request whose writes do not fit into a message between stores is refused, and writes nothing', async () => {
  const { store, calls } = await started();
  const request = prewriteOf(['a', 'b']);
  request.mutations[1]!.value = new Uint8Array(MAX_BATCH_BYTES - 10);
  await expect(calls.kvPrewrite(request)).rejects.toMatchObject({ code: 'InvalidArgument' });
  expect(store.commands.filter(isWrite)).toEqual([]);
});

test('locks are listed up to a version and a limit; the limit 0 means all', async () => {
  const { calls } = await started();
  await calls.kvPrewrite(prewriteOf(['a', 'b', 'c']));
  await calls.kvPrewrite(prewriteOf(['bb'], { startVersion: 6n }));
  const list = async (some: Partial<ScanLockRequest>): Promise<string[]> => {
    const { locks } = await calls.kvScanLock(ScanLockRequest.create({ context: CONTEXT, maxVersion: 5n, ...some }));
    return locks.map(({ key }) => new TextDecoder().decode(key));
  };
  expect(await list({})).toEqual(['a', 'b', 'c']);
  expect(await list({ limit: 2 })).toEqual(['a', 'b']);
  expect(await list({ maxVersion: 6n, startKey: bytesOf('b') })).toEqual(['b', 'bb', 'c']);
  expect(await list({ maxVersion: 6n, endKey: bytesOf('b') })).toEqual(['a']);
  expect(await list({ maxVersion: 4n })).toEqual([]);
});
