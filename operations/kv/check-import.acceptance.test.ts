/**
 * Goal: the first check of a file refuses exactly the entries that the cluster would refuse, and then nothing is
 * written. Method: import entries at and just beyond each limit into a production store on loopback.
 */
import { Readable } from 'node:stream';

import { RAW_KEYS_END, RESERVED_KEYS_START } from '#cluster/keys/key-ranges';
import { requireModule } from '#harness/testing/require-module';
import { EMPTY_BYTES, bytesOf, concatBytes } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { rowKey } from '#kit/sql/keys';
import { ClusterClient } from '#server/connect/cluster-client';
import { RawData } from '#server/connect/raw-data';
import { type LoopbackStore, startLoopbackStore } from '#server/store-process/testing/loopback-store';
import { FIRST_SCHEMA, encodeSchema } from '#sql/catalogue/schema';

import { prefixOf } from './check-import';
import { type DumpEntry, entryLine } from './dump-format';
import { type Imported, importData } from './import';

const TIMES = { timeoutMs: 30_000, tryTimeoutMs: 30_000 };
const HEADER = { typekv: 2, timestamp: '7' };
const ONE = bytesOf('1');
const SCHEMA: DumpEntry = {
  space: 'schema',
  key: EMPTY_BYTES,
  value: encodeSchema({ ...FIRST_SCHEMA, nextTableId: 2 }),
};

let store: LoopbackStore;
beforeAll(async () => void (store = await startLoopbackStore({ load: requireModule })));
afterAll(() => store.stop());

function importEntries(entries: readonly DumpEntry[], skip = 0, client = store.client): Promise<Imported> {
  const lines = entries.map((entry, i) => entryLine(HEADER, i + 1, entry));
  const bytes = Buffer.from(`${JSON.stringify(HEADER)}\n${lines.join('')}{"entries":${entries.length}}\n`);
  return importData(client, TIMES, { read: () => Readable.from([bytes]), isRepeatable: true }, skip);
}

const raw = (key: string, value = ONE): DumpEntry => ({ cf: 'default', key: bytesOf(key), value });
const rawValue = (key: string): Promise<Uint8Array | undefined> => new RawData(store.client.keys(TIMES)).get(key);

/** `start`, filled up to `length` bytes. */
const filled = (length: number, start: Uint8Array = EMPTY_BYTES): Uint8Array =>
  concatBytes(start, new Uint8Array(length - start.length).fill(0x61));

/** Writes an entry without the checks of an import. */
function writeDirectly(entry: DumpEntry): Promise<void> {
  const { cf, key, value } = entry;
  if (cf !== undefined) return new RawData(store.client.keys(TIMES), cf).put(key, value);
  const client = store.client.transactions({ ...TIMES, keyPrefix: prefixOf(entry), usesOnePhaseCommit: true });
  return client.run(async (transaction) => transaction.put(key, value));
}

test.each<[string, number, (size: number) => DumpEntry]>([
  ['a raw key', 4_096, (size) => ({ cf: 'lock', key: filled(size), value: ONE })],
  ['a raw value', MAX_BATCH_BYTES - 1, (size) => raw('k', filled(size))],
  ['the last byte of a raw key', 0xfe, (last) => ({ cf: 'write', key: RAW_KEYS_END.with(-1, last), value: ONE })],
  ['a key of a transaction', 3_623, (size) => ({ key: filled(size), value: ONE })],
  ['a value of a transaction', MAX_BATCH_BYTES - 134, (size) => ({ key: ONE, value: filled(size) })],
  ['a reserved key', 3_631, (size) => ({ space: 'reserved', key: filled(size, RESERVED_KEYS_START), value: ONE })],
  ['a key of a row', 3_623, (size) => ({ space: 'sql', key: filled(size, rowKey({ id: 1 }, ONE)), value: ONE })],
])('%s is imported up to %d, and beyond that nothing is written', async (name, max, entryOf) => {
  const { error } = await importEntries([SCHEMA, raw(name), entryOf(max + 1)]);
  expect([error?.message, await rawValue(name)]).toEqual([expect.stringMatching(/^line 4 cannot be imp/), undefined]);
  await expect(writeDirectly(entryOf(max + 1))).rejects.toThrow(/bytes|reserved/);
  expect((await importEntries([SCHEMA, raw(name), entryOf(max)])).error).toBeUndefined();
});

test('a row of a table that the schema never had writes nothing', async () => {
  const { error } = await importEntries([
    SCHEMA,
    raw('row'),
    { space: 'sql', key: rowKey({ id: 2 }, ONE), value: ONE },
  ]);
  expect([error?.message, await rawValue('row')]).toEqual([expect.stringMatching(/^line 4 .* no table/), undefined]);
});

test('a cluster without transactions gets no raw keys of a file that also has keys of transactions', async () => {
  const client = new ClusterClient({ addresses: new Map([[1, store.address]]) });
  const { error } = await importEntries([raw('early'), { key: ONE, value: ONE }], 0, client);
  client.close();
  expect([error?.name, await rawValue('early')]).toEqual(['NoTransactions', undefined]);
});

test.each([undefined, 'default'])('--skip needs its last entry in the cluster, in the column family %s', async (cf) => {
  const first = { cf, key: bytesOf('skipped'), value: ONE };
  const entries = [first, raw(`after ${cf}`)];
  for (const value of [bytesOf('other'), ONE]) {
    expect((await importEntries(entries, 2)).error?.message).toMatch(/^--skip leaves out line 2,/);
    await writeDirectly({ ...first, value });
  }
  expect(await rawValue(`after ${cf}`)).toBeUndefined();
  expect(await importEntries(entries, 2)).toEqual({ lines: 4, entries: 1, hasWritten: true });
});
