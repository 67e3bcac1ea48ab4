/**
 * Goal: garbage collection deletes exactly the versions that no transaction at or after the safe point can read.
 * Method: random histories, read before and after the collection.
 */
import * as fc from 'fast-check';
import { kvScan } from '#labs/lab4c/scan';
import { putValue, putWrite } from '#labs/lab4a/mvcc';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';
import { GCRequest, ScanRequest } from '#kit/wire/kvrpc';

import { kvGC } from './collect-garbage';
import { LatchedStore } from './latched-store';
import { Latches } from './latches';
import { MemoryStore } from './memory-store';

const KINDS = [WriteKind.Put, WriteKind.Delete, WriteKind.Rollback, WriteKind.Lock];

/** The writes of consecutive transactions to a key. */
type History = readonly WriteKind[];

/** The MVCC records for one history per key. The transactions get consecutive timestamps. */
function recordsOf(histories: readonly History[]): WriteOperation[] {
  const batch: WriteOperation[] = [];
  let timestamp = 0n;
  for (let i = 0; i < Math.max(...histories.map(({ length }) => length)); i++) {
    histories.forEach((history, position) => {
      const kind = history[i];
      if (kind === undefined) return;
      const [key, startTimestamp] = [bytesOf(`key ${position}`), ++timestamp];
      const transaction = { reader: undefined as never, startTimestamp, batch };
      if (kind === WriteKind.Put) putValue(transaction, key, bytesOf(`written by ${startTimestamp}`));
      putWrite(transaction, key, kind === WriteKind.Rollback ? startTimestamp : ++timestamp, { kind, startTimestamp });
    });
  }
  return batch;
}

async function storeWith(histories: readonly History[]) {
  const memory = await MemoryStore.started();
  await memory.engine.write(recordsOf(histories), { sync: true });
  const writes: number[] = [];
  const store = new LatchedStore(new Latches(), async () => ({
    reader: memory.engine.snapshot(),
    write: (batch) => {
      writes.push(batch.length);
      return memory.engine.write(batch, { sync: true });
    },
  }));
  const readAt = async (version: bigint) => (await kvScan(store, ScanRequest.create({ limit: 1_000, version }))).pairs;
  /**
   * Sends `kvGC` requests until the whole region is collected.
   * @returns the number of requests
   */
  const collect = async (
    safePoint: bigint,
    afterEach: () => Promise<void> = async () => undefined,
  ): Promise<number> => {
    let startKey = EMPTY_BYTES;
    for (let requests = 1; ; requests++) {
      const { nextKey } = await kvGC(store, GCRequest.create({ safePoint, startKey }));
      await afterEach();
      if (nextKey.length === 0) return requests;
      startKey = nextKey;
    }
  };
  return { memory, writes, readAt, collect };
}

const histories = fc.array(fc.array(fc.constantFrom(...KINDS), { maxLength: 8 }), { minLength: 1, maxLength: 4 });

test('on random histories, readers from the safe point on see the same as before, and nothing else stays', async () => {
  await fc.assert(
    fc.property(histories, fc.bigInt({ min: 0n, max: 40n }), async (keys, safePoint) => {
      const { memory, readAt, collect, writes } = await storeWith(keys);
      const versions = [0n, 1n, 2n, 5n, 10n, 20n, 70n].map((later) => safePoint + later);
      const before = await Promise.all(versions.map(readAt));
      const later = (await memory.records('write')).filter((record) => timestampOf(record) > safePoint);
      await collect(safePoint);
      expect(await Promise.all(versions.map(readAt))).toEqual(before);
      // The versions that can be read at the safe point must stay, and all later records.
      const needed = before[0]!.map(({ key }) => `write of "${new TextDecoder().decode(key)}"`);
      const found = await memory.records('write');
      expect(found.filter((record) => timestampOf(record) > safePoint)).toEqual(later);
      expect(
        found.filter((record) => timestampOf(record) <= safePoint).map((record) => record.split(' at ')[0]),
      ).toEqual(needed);
      expect(await memory.records('default')).toHaveLength(found.filter((record) => record.includes(': put')).length);
      writes.length = 0;
      await collect(safePoint);
      expect(writes).toEqual([]);
    }),
    { numRuns: 60, seed: 1 },
  );
});

function timestampOf(record: string): bigint {
  return BigInt(/ at (\d+):/.exec(record)![1]!);
}

test('many versions of a key are deleted in several requests, and readers see the same after each one', async () => {
  const versions = Array.from({ length: 1_500 }, () => WriteKind.Put);
  const { memory, readAt, collect, writes } = await storeWith([
    [...versions, WriteKind.Delete],
    versions,
    [WriteKind.Put],
  ]);
  const before = await readAt(20_000n);
  expect(before).toHaveLength(2);
  const requests = await collect(20_000n, async () => expect(await readAt(20_000n)).toEqual(before));
  expect(requests).toBeGreaterThan(3);
  expect(Math.max(...writes)).toBeLessThanOrEqual(2_000);
  expect(await memory.records('write')).toHaveLength(2);
});

test('a region with many keys is done in several requests, also if there is nothing to delete', async () => {
  const { collect, writes } = await storeWith(Array.from({ length: 12_000 }, () => [WriteKind.Put]));
  expect(await collect(100_000n)).toBe(2);
  expect(writes).toEqual([]);
});
