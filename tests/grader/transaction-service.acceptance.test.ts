/**
 * Goal: the optimizations of the transaction service rely only on what the lessons of lab4 demand. Method: load the
 * service with each variation of lab4, and send it requests that only a real cluster gets, on a store in memory.
 */
import { join } from 'node:path';

import { MemoryStore } from '#cluster/transactions/memory-store';
import type { TransactionCalls } from '#cluster/transactions/transaction-service';
import { PROJECT_ROOT } from '#grader/root';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { nextUserKey, versionKey } from '#kit/mvcc/keys';
import { decodeWrite } from '#kit/mvcc/write';
import { ComputeRequest } from '#kit/wire/coprocessor';
import { Op, PrewriteRequest, ScanResponse } from '#kit/wire/kvrpc';
import { discardFiles, makeTemporaryFolder, writeFiles } from '#server/system/files';

import { VARIATIONS, variedFiles } from './variations';

const PARTS = ['lab4a', 'lab4b', 'lab4c'];
const KEYS = Array.from('abcdefghijklmnopqrstuvwxy', (key) => bytesOf(key));

describe.each(VARIATIONS.filter(({ folder }) => PARTS.includes(folder)))('with $id', (variation) => {
  let home: string;
  let loader: ModuleLoader;
  let store: MemoryStore;
  let calls: TransactionCalls;

  beforeAll(() => {
    home = makeTemporaryFolder('typekv-variation-');
    writeFiles(home, variedFiles([variation]));
    const parts = new Map(['lab1', ...PARTS].map((part) => [part, join(home, 'reference', part)]));
    loader = new ModuleLoader({ root: PROJECT_ROOT, parts, requireShared: require });
  });
  afterAll(() => discardFiles(home));

  beforeEach(async () => {
    const { transactionCalls } = loader
      .instance({ forbidden: () => undefined, output: () => undefined })
      .load('#cluster/transactions/transaction-service');
    const coprocessor = { keyPrefix: EMPTY_BYTES, compute: jest.fn() };
    let now = 7n;
    store = await MemoryStore.started();
    calls = transactionCalls(store, { timestamp: async () => now++ }, { coprocessor, boundsScans: true });
  });

  function prewrite(keys: readonly Uint8Array[], fields: Partial<PrewriteRequest> = {}) {
    const mutations = keys.map((key) => ({ op: Op.Put, key, value: bytesOf('v') }));
    return calls.kvPrewrite(PrewriteRequest.create({ mutations, primaryLock: keys[0], startVersion: 5n, ...fields }));
  }

  test.each([
    [{ tryOnePc: true }, { onePcCommitTs: 7n }],
    [{ useAsyncCommit: true }, { minCommitTs: 7n }],
  ])('each copy of a prewrite with %j gets the same timestamp, and a rival gets none', async (protocol, chosen) => {
    expect(await prewrite(KEYS, protocol)).toMatchObject({ errors: [], ...chosen });
    expect(await prewrite(KEYS, protocol)).toMatchObject({ errors: [], ...chosen });
    const rival = await prewrite([bytesOf('free'), bytesOf('a')], { ...protocol, startVersion: 6n });
    expect(rival).toMatchObject({ errors: [{}], onePcCommitTs: 0n, minCommitTs: 0n });
  });

  test.each([false, true])('the coprocessor reads several batches (descending: %s)', async (isDescending) => {
    await prewrite(KEYS, { tryOnePc: true });
    const ranges = [{ start: bytesOf('a'), end: bytesOf('z') }];
    const { data } = await calls.coprocessor!(ComputeRequest.create({ ranges, startTs: 9n, isDescending }));
    expect(ScanResponse.decode(data).pairs).toHaveLength(KEYS.length);
  });

  test('a scan stops at its end key', async () => {
    await prewrite(KEYS, { tryOnePc: true });
    const { pairs } = await calls.kvScan({ startKey: bytesOf('a'), endKey: bytesOf('c'), limit: 9, version: 9n });
    expect(pairs).toHaveLength(2);
  });

  test.each([false, true])(
    'a scan continues after a key of the maximum length (resumable: %s)',
    async (isResumable) => {
      const longest = (first: number) => new Uint8Array(MAX_TRANSACTION_KEY_BYTES).fill(0xff).fill(first, 0, 1);
      const keys = [longest(1), Uint8Array.of(2), longest(0xff)];
      await prewrite(keys, { tryOnePc: true });
      for (const [i, key] of keys.entries()) {
        const { pairs } = await calls.kvScan({ startKey: nextUserKey(key), limit: 9, version: 9n, isResumable });
        expect(pairs).toHaveLength(keys.length - i - 1);
      }
    },
  );

  test('many locks are resolved in parts', async () => {
    await prewrite(Array.from({ length: 50 }, (_, i) => bytesOf(String(i).padEnd(3_600, '.'))));
    const request = { startVersion: 5n, commitVersion: 0n };
    expect((await calls.kvResolveLock(request)).error?.retryable).toContain('more locks');
    expect((await calls.kvResolveLock(request)).error).toBeUndefined();
    expect(await store.records('lock')).toEqual([]);
  });

  test('the commit of a copied write keeps its origin', async () => {
    await prewrite(KEYS, { origin: 3 });
    await calls.kvCommit({ startVersion: 5n, commitVersion: 9n, keys: [bytesOf('a')] });
    await calls.kvResolveLock({ startVersion: 5n, commitVersion: 9n });
    const reader = store.engine.snapshot();
    for (const key of KEYS) expect(decodeWrite((await reader.get('write', versionKey(key, 9n)))!).origin).toBe(3);
  });
});
