/**
 * Goal: the cost of a read does not grow with the locks and rollbacks of its key, and its result stays the same.
 * Method: two services on one store in memory, of which one skips runs. The records that a request reads are counted.
 */
import * as fc from 'fast-check';

import { MemoryStore } from '#cluster/transactions/memory-store';
import { SafePointGuard } from '#cluster/transactions/safe-point-guard';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { bytesOf } from '#kit/bytes';
import { MAX_TIMESTAMP, versionRange } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';
import type { StorageReader } from '#kit/storage';
import { ComputeRequest } from '#kit/wire/coprocessor';
import { GCRequest, Op, PrewriteRequest, ScanResponse } from '#kit/wire/kvrpc';

import { LockRuns } from './lock-runs';

type Kind = 'put' | 'delete' | 'lock' | 'rollback';
const OPS = { put: Op.Put, delete: Op.Del, lock: Op.Lock };

async function setUp(runs = new LockRuns()) {
  const store = await MemoryStore.started();
  const state = { now: 0n, safePoint: 0n, records: 0 };
  const counted = (reader: StorageReader): StorageReader => ({
    get: (cf, key) => reader.get(cf, key),
    iterator(cf, range) {
      const entries = reader.iterator(cf, range);
      return { next: () => entries.next().finally(() => state.records++), close: () => entries.close() };
    },
    close: () => reader.close(),
  });
  const options = {
    confirmsInParallel: true,
    boundsScans: true,
    coprocessor: { keyPrefix: bytesOf(''), compute: () => Promise.reject(new Error('no test computes')) },
    safePoint: new SafePointGuard({ gcSafePoint: async () => state.safePoint }),
  };
  const plain = transactionCalls(store, undefined, options);
  const skipping = transactionCalls(store, undefined, {
    ...options,
    skipLocks: (reader, safePoint) => runs.skipIn(counted(reader), safePoint),
  });

  /** @returns the function that commits */
  async function prewrite(name: string, kind: keyof typeof OPS) {
    const [key, startVersion, commitVersion] = [bytesOf(name), ++state.now, ++state.now];
    const mutations = [{ op: OPS[kind], key, value: bytesOf(String(startVersion)) }];
    await skipping.kvPrewrite(PrewriteRequest.create({ mutations, primaryLock: key, startVersion }));
    return () => skipping.kvCommit({ keys: [key], startVersion, commitVersion });
  }
  const rollBack = (name: string, startVersion = ++state.now) =>
    skipping.kvBatchRollback({ keys: [bytesOf(name)], startVersion });
  async function write(name: string, kind: Kind, count = 1): Promise<void> {
    for (let i = 0; i < count; i++) await (kind === 'rollback' ? rollBack(name) : (await prewrite(name, kind))());
  }
  function collect(safePoint: bigint) {
    state.safePoint = safePoint;
    return skipping.kvGC(GCRequest.create({ safePoint }));
  }

  /** The answers to a get of the key `b`, and to scans in both directions. */
  async function read(version = state.now, calls = skipping) {
    const ranges = [{ start: bytesOf('a'), end: bytesOf('z') }];
    const backwards = await calls.coprocessor!(ComputeRequest.create({ ranges, startTs: version, isDescending: true }));
    return [
      await calls.kvGet({ key: bytesOf('b'), version }),
      (await calls.kvScan({ startKey: bytesOf('a'), limit: 10, version, isResumable: true })).pairs,
      backwards.locked ?? ScanResponse.decode(backwards.data).pairs,
    ];
  }
  async function costOf(work: () => Promise<unknown>): Promise<number> {
    state.records = 0;
    await work();
    return state.records;
  }
  const get = (name: string, version = state.now) => skipping.kvGet({ key: bytesOf(name), version });
  return { store, state, plain, prewrite, rollBack, write, collect, read, get, costOf };
}

test.each<[Kind[], Kind]>([
  [['put'], 'lock'],
  [['put'], 'rollback'],
  [['put', 'delete'], 'lock'],
  [[], 'lock'],
  [[], 'rollback'],
])('after %j, reads cost no more with 400 records of the kind %s than with 100', async (history, kind) => {
  const { state, write, read, get, costOf } = await setUp();
  for (const name of ['a', 'c']) await write(name, 'put');
  for (const first of history) await write('b', first);
  const costs: number[][] = [];
  for (const count of [100, 300]) {
    await write('b', kind, count);
    await read();
    costs.push([await costOf(read), await costOf(() => get('b')), await costOf(() => get('b', state.now - 50n))]);
  }
  expect(costs[1]).toEqual(costs[0]);
  expect(costs[0]!.slice(1)).toEqual([2, 2]);
});

test('a transaction that reads a key and locks it steps over few records, however often it runs', async () => {
  const { write, get, costOf } = await setUp();
  await write('b', 'put');
  const costs: number[] = [];
  for (let i = 0; i < 100; i++) {
    costs.push(await costOf(() => get('b')));
    await write('b', 'lock');
  }
  expect(Math.max(...costs)).toBe(9);
});

test('reads without a timestamp learn a run, too', async () => {
  const { store, write, get, costOf } = await setUp();
  await write('b', 'lock', 100);
  store.term++;
  const costs: number[] = [];
  for (let i = 0; i < 3; i++) costs.push(await costOf(() => get('b', MAX_TIMESTAMP)));
  expect(costs).toEqual([101, 101, 2]);
});

test('beyond the limit of memory, the oldest runs are forgotten', async () => {
  const { write, get, costOf } = await setUp(new LockRuns(600));
  for (const name of 'abcd') await write(name, 'lock', 20).then(() => get(name));
  expect([await costOf(() => get('d')), await costOf(() => get('a'))]).toEqual([2, 21]);
});

/** The kinds of the records that a handler finds if it reads them before it looks at the key's lock. */
async function recordsOfB(reader: StorageReader): Promise<number[]> {
  const records = reader.iterator('write', versionRange(bytesOf('b'), {}));
  const kinds: number[] = [];
  for (let record = await records.next(); record !== undefined; record = await records.next())
    kinds.push(record.value[0]!);
  reader.close();
  return kinds;
}

test('a version that is committed between earlier rollbacks is found', async () => {
  const runs = new LockRuns();
  const { store, state, plain, prewrite, write, read } = await setUp(runs);
  await write('b', 'rollback', 10);
  const commit = await prewrite('b', 'put');
  await write('b', 'rollback', 10);
  await recordsOfB(runs.skipIn(store.engine.snapshot(), () => 0n));
  await commit();
  expect(await read()).toEqual(await read(state.now, plain));
});

test('a snapshot from before a collection still finds its versions', async () => {
  const runs = new LockRuns();
  const { store, state, rollBack, write, collect, get } = await setUp(runs);
  await write('b', 'put');
  const lateStart = ++state.now;
  await write('b', 'delete');
  const safePoint = state.now;
  await write('b', 'lock', 10);
  const before = store.engine.snapshot();
  await collect(safePoint);
  await rollBack('b', lateStart);
  await get('b');
  expect(await recordsOfB(runs.skipIn(before, () => 0n))).toEqual([WriteKind.Lock, WriteKind.Delete, WriteKind.Put]);
});

test('in any history, reads at any timestamp have the results of the plain store', async () => {
  const step = fc.record({
    name: fc.constantFrom('a', 'b', 'b', 'c'),
    kind: fc.constantFrom<Kind | 'collect'>('put', 'delete', 'lock', 'lock', 'rollback', 'collect'),
    count: fc.integer({ min: 1, max: 20 }),
    ages: fc.array(fc.bigInt({ min: 0n, max: 60n }), { maxLength: 3 }),
  });
  const property = fc.property(fc.array(step, { minLength: 12, maxLength: 12 }), async (steps) => {
    const { state, plain, write, collect, read } = await setUp();
    const ago = (age: bigint): bigint => (state.now - age > state.safePoint ? state.now - age : state.safePoint);
    for (const { name, kind, count, ages } of steps) {
      if (kind === 'collect') await collect(ago(BigInt(count)));
      else await write(name, kind, kind === 'lock' || kind === 'rollback' ? count : 1);
      for (const version of ages.map(ago)) expect(await read(version)).toEqual(await read(version, plain));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 25 });
});
