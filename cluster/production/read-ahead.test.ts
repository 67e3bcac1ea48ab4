/** Goal: reading ahead changes no result. Method: compare random reads with those of the underlying reader. */
import * as fc from 'fast-check';

import { bytesOf, toHex } from '#kit/bytes';
import type { EngineSnapshot, IteratorRange, WriteBatch } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { versionKey } from '#kit/mvcc/keys';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';

import { entriesOfRegion } from '#cluster/transactions/entries-of-region';
import { ReadAhead } from './read-ahead';

const keys = fc.uint8Array({ maxLength: 3, max: 8 });
const bound = fc.option(keys, { nil: undefined });
const families = fc.constantFrom('default', 'lock', 'write');

async function entriesOf(reader: EngineSnapshot, cf: string, range: IteratorRange, max: number): Promise<string[]> {
  const iterator = reader.iterator(cf, range);
  const found: string[] = [];
  for (let entry = await iterator.next(); entry !== undefined && found.length < max; entry = await iterator.next())
    found.push(`${toHex(entry.key)}=${toHex(entry.value)}`);
  iterator.close();
  return found;
}

test('every get and every iterator returns what the reader below returns', async () => {
  const engine = new MemEngine();
  await engine.open();
  // Store more entries than one prefetch can read.
  const stored = fc.sample(fc.tuple(families, keys, keys), { seed: 1, numRuns: 1_400 });
  await engine.write(
    stored.map(([cf, key, value]) => ({ type: 'put', cf, key, value })),
    { sync: false },
  );
  const read = fc.record({
    cf: families,
    key: keys,
    start: bound,
    end: bound,
    isDescending: fc.boolean(),
    max: fc.nat({ max: 300 }),
  });
  const bounds = fc.record({ start: bound, end: bound }, { requiredKeys: [] });
  const property = fc.asyncProperty(fc.array(read, { maxLength: 9 }), bounds, async (reads, needed) => {
    const [plain, ahead] = [engine.snapshot(), new ReadAhead(engine.snapshot(), needed)];
    for (const { cf, key, max, ...range } of reads) {
      expect(await ahead.get(cf, key)).toEqual(await plain.get(cf, key));
      expect(await entriesOf(ahead, cf, range, max)).toEqual(await entriesOf(plain, cf, range, max));
    }
    plain.close();
    ahead.close();
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
  await engine.close();
});

async function snapshotWith(batch: WriteBatch): Promise<EngineSnapshot> {
  const engine = new MemEngine();
  await engine.open();
  await engine.write(batch, { sync: false });
  return engine.snapshot();
}

test('reads at the same time get their own entries, also of more data than a reader keeps', async () => {
  const names = Array.from({ length: 300 }, (_, i) => bytesOf(`key ${(i * 77) % 300}`));
  const valueOf = (i: number): Uint8Array => new Uint8Array(40_000).fill(i);
  const ahead = new ReadAhead(
    await snapshotWith(names.map((key, i) => ({ type: 'put', cf: 'lock', key, value: valueOf(i) }))),
  );
  const values = await Promise.all([...names, ...names].map((key) => ahead.get('lock', key)));
  expect(values.map((value) => value?.[0])).toEqual([...names, ...names].map((_, i) => (i % 300) % 256));
});

const ROWS = 100;

/** How many entries a scan of all rows takes from the engine. */
async function fetchedByScan(versions: number, isDescending: boolean): Promise<number> {
  const batch = Array.from({ length: ROWS * versions }, (_, i): WriteBatch => {
    const [key, startTimestamp] = [bytesOf(`row ${i % ROWS}`), BigInt(2 * i + 1)];
    return [
      { type: 'put', cf: 'default', key: versionKey(key, startTimestamp), value: bytesOf('value') },
      {
        type: 'put',
        cf: 'write',
        key: versionKey(key, startTimestamp + 1n),
        value: encodeWrite({ kind: WriteKind.Put, startTimestamp }),
      },
    ];
  });
  const plain = await snapshotWith(batch.flat());
  let [fetched, rows] = [0, 0];
  const counting: EngineSnapshot = {
    get: (cf, key) => plain.get(cf, key).finally(() => fetched++),
    iterator(cf, range) {
      const entries = plain.iterator(cf, range);
      return { next: () => entries.next().finally(() => fetched++), close: () => entries.close() };
    },
    close: () => plain.close(),
  };
  const transaction = { reader: new ReadAhead(counting), startTimestamp: 1_000_000n, batch: [] };
  for await (const part of entriesOfRegion(transaction, { start: bytesOf('row'), end: bytesOf('s') }, isDescending))
    rows += part.entries.length;
  expect(rows).toBe(ROWS);
  return fetched;
}

test.each([false, true])(
  'a scan fetches each record once, one value per row, and few old versions (descending: %s)',
  async (isDescending) => {
    expect(await fetchedByScan(4, isDescending)).toBeLessThan(ROWS * (4 + 1) + 20);
    expect(await fetchedByScan(300, isDescending)).toBeLessThan(ROWS * 40);
  },
);
