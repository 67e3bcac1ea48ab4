/**
 * Goal: a scan reads neither old versions nor much more than it has announced, and its result stays the same. Method:
 * the reference's scan on a table in front of a disk that counts its reads.
 */
import * as fc from 'fast-check';

import { boundedScan, plainScan } from '#cluster/transactions/bounded-scan';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { Engine, EngineSnapshot, WriteOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { versionKey } from '#kit/mvcc/keys';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';

import { TableEngine } from './table-engine';

const UNSYNCED = { sync: false };
const keyOf = (number: number): Uint8Array => bytesOf(String(number).padStart(5, '0'));

function version(number: number, timestamp: number, kind = WriteKind.Put): WriteOperation[] {
  const key = versionKey(keyOf(number), BigInt(timestamp));
  return [
    { type: 'put', cf: 'write', key, value: encodeWrite({ kind, startTimestamp: BigInt(timestamp) }) },
    { type: 'put', cf: 'default', key, value: bytesOf(`${number} at ${timestamp}`) },
  ];
}

const versions = (keys: number, count: number, first = 0): WriteOperation[] =>
  Array.from({ length: keys * count }, (_, i) => version(first + (i % keys), 1 + Math.floor(i / keys))).flat();

/** @param afterEntry is awaited after each entry that an iterator returns */
function counted(snapshot: EngineSnapshot, counts: { gets: number; entries: number }, afterEntry?: () => unknown) {
  const reader: EngineSnapshot = {
    get: (cf, key) => snapshot.get(cf, key).finally(() => counts.gets++),
    iterator(cf, range) {
      const entries = snapshot.iterator(cf, range);
      const next = async () => {
        const entry = await entries.next();
        if (entry !== undefined) counts.entries++;
        await afterEntry?.();
        return entry;
      };
      return { next, close: () => entries.close() };
    },
    close: () => snapshot.close(),
  };
  return reader;
}

function storeOf(reader: EngineSnapshot): MvccStore {
  const read: MvccStore['read'] = (startTimestamp, run) => run({ reader, startTimestamp, batch: [] });
  return { read, update: (startTimestamp, _keys, run) => read(startTimestamp, run) };
}

async function started(batch: WriteOperation[], capacityBytes?: number) {
  const inner = new MemEngine();
  const disk = { gets: 0, entries: 0 };
  const counting: Engine = {
    open: () => inner.open(),
    close: () => inner.close(),
    snapshot: () => counted(inner.snapshot(), disk),
    write: (operations, options) => inner.write(operations, options),
  };
  const engine = new TableEngine(counting, capacityBytes);
  await engine.open();
  await engine.write(batch, UNSYNCED);
  /** @returns what the handler has read */
  const scan = async (first: number, limit: number) => {
    const counts = { gets: 0, entries: 0 };
    const reader = counted(engine.snapshot(), counts);
    const { pairs } = await boundedScan(storeOf(reader), { startKey: keyOf(first), limit, version: 100n });
    reader.close();
    expect(pairs).toHaveLength(limit);
    return counts;
  };
  return { engine, inner, disk, scan };
}

test('a scan of keys with 20 versions reads as many records as one of keys with a single version', async () => {
  const [fresh, updated] = [await started(versions(100, 1)), await started(versions(100, 20))];
  expect(await updated.scan(0, 100)).toEqual(await fresh.scan(0, 100));
});

test('pages of a long scan read little more than their own entries from the disk, and few with gets', async () => {
  const { disk, scan } = await started(versions(10_000, 1), 50_000);
  for (let first = 0; first < 10_000; first += 1_000) await scan(first, 1_000);
  expect(disk.entries).toBeLessThan(1.2 * 20_000);
  expect(disk.gets).toBeLessThan(200);
});

test('a full table soon takes the values of a range with old versions that is scanned often', async () => {
  const { disk, scan } = await started([...versions(100, 14), ...versions(20_000, 1, 1_000)], 600_000);
  for (let first = 1_000; first < 21_000; first += 100) await scan(first, 100);
  for (let i = 0; i < 60; i++) await scan(0, 100);
  disk.gets = 0;
  await scan(0, 100);
  expect(disk.gets).toBeLessThan(10);
});

test('skipping old versions changes no result, among rollbacks, locks, newer versions and writes', async () => {
  const kind = fc.constantFrom(WriteKind.Put, WriteKind.Put, WriteKind.Delete, WriteKind.Rollback, WriteKind.Lock);
  const records = fc.array(fc.tuple(fc.nat(8), fc.nat(40), kind), { minLength: 50, maxLength: 200 });
  const capacity = fc.constantFrom(2_500, 8_000, 1e6);
  const property = fc.property(records, capacity, fc.nat(41), async (all, capacityBytes, timestamp) => {
    const batches = all.map((record) => version(...record));
    const later = batches.splice(0, 20);
    const { engine, inner } = await started(batches.flat(), capacityBytes);
    const request = { startKey: EMPTY_BYTES, limit: 9, version: BigInt(timestamp) };
    for (const writes of [[], later, []]) {
      const expected = await plainScan(storeOf(inner.snapshot()), request);
      const write = () => engine.write(writes.pop() ?? [], UNSYNCED);
      const reader = counted(engine.snapshot(), { gets: 0, entries: 0 }, write);
      expect(await boundedScan(storeOf(reader), request)).toEqual(expected);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});
