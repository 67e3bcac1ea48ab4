import { Readable } from 'node:stream';

import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { decodeSchema } from '#sql/catalogue/schema';

import { type DumpEntry, entryLine } from './dump-format';
import { DumpReader } from './dump-reader';

const HEADER = { typekv: 2 };
const COLUMN = { name: 'a', type: { name: 'int' }, isNullable: false, state: 'public' };
const PLACE = { id: 1, database: 'test', name: 't', version: 1 };
const TABLE = { ...PLACE, columns: [COLUMN], order: [0], primaryKey: [0], indexes: [], nextIndexId: 1 };
const SCHEMA = { version: 1, databases: ['test'], tables: [TABLE], nextTableId: 2, jobs: [] };
const NESTED = '['.repeat(100_000) + ']'.repeat(100_000);

function read(...lines: string[]): void {
  const reader = new DumpReader();
  for (const [i, text] of lines.entries()) reader.take({ number: i + 1, bytes: bytesOf(text), isEnded: true, end: 0 });
}

function readSchema(text: string): void {
  read(JSON.stringify(HEADER), entryLine(HEADER, 1, { space: 'schema', key: EMPTY_BYTES, value: bytesOf(text) }));
}

const REFUSED = expect.objectContaining({ name: 'UsageError' }) as Error;

test('a schema may have fields that this release does not know', () => {
  expect(() => readSchema(JSON.stringify({ ...SCHEMA, later: [{}] }))).not.toThrow();
});

test.each([
  { nextTableId: '2' },
  { nextTableId: 1 },
  { jobs: [null] },
  { jobs: [{ kind: 'deleteTable', owner: '', tableId: -1 }] },
  { databases: [7] },
  { tables: [TABLE, { ...TABLE, name: 'same id' }] },
  { tables: [{ ...TABLE, order: [1] }] },
  { tables: [{ ...TABLE, columns: [{ ...COLUMN, type: null }] }] },
])('a schema with a right checksum and %j is refused', (fields) => {
  expect(() => readSchema(JSON.stringify({ ...SCHEMA, ...fields }))).toThrow(REFUSED);
});

test('deep nesting is refused, in a line and in its schema', () => {
  expect(() => read(`{"typekv":${NESTED}}`)).toThrow(REFUSED);
  expect(() => readSchema(`{"later":${NESTED},${JSON.stringify(SCHEMA).slice(1)}`)).toThrow(REFUSED);
});

describe('a schema in parts', () => {
  const { tables: _, ...FIELDS } = { ...SCHEMA, nextTableId: 20 };
  const HEAD = { ...FIELDS, rowFormat: 'features 4;', parts: { 'tables/1': 1, 'tables/0': 1 } };
  const OTHER = { ...TABLE, id: 16, name: 'u' };
  const part = (...items: unknown[]): object => ({ version: 1, items });

  async function entriesOf(values: Record<string, unknown>): Promise<DumpEntry[]> {
    const lines = Object.entries(values).map(([key, value], i) =>
      entryLine(HEADER, i + 1, { space: 'schema', key: bytesOf(key), value: bytesOf(JSON.stringify(value)) }),
    );
    const text = `${JSON.stringify(HEADER)}\n${lines.join('')}{"entries":${lines.length}}\n`;
    const entries: DumpEntry[] = [];
    for await (const { entry } of new DumpReader().read(Readable.from([bytesOf(text)]))) entries.push(entry);
    return entries;
  }

  test('is read as one entry, without the parts that its head does not name', async () => {
    const entries = await entriesOf({ '': HEAD, '/tables/0': part(TABLE), '/tables/1': part(OTHER), '/views/0': 0 });
    expect(entries.map(({ value }) => decodeSchema(value))).toEqual([{ ...FIELDS, tables: [OTHER, TABLE] }]);
  });

  test.each([
    { '': HEAD, '/tables/0': part(TABLE) },
    { '': HEAD, '/tables/0': part(TABLE), '/tables/1': part(TABLE) },
    { '': HEAD, '/tables/0': part(TABLE), '/tables/1': null },
    { '': HEAD, '/tables/0': part(TABLE), '/tables/1': { version: 1 } },
    { '': { ...HEAD, parts: undefined } },
  ])('is refused if a part is missing or damaged: case %#', async (values) => {
    await expect(entriesOf(values)).rejects.toThrow(REFUSED);
  });
});
