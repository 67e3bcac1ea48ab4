import { bytesOf, concatBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';

import { sampleTable } from './sample-table';
import { TableModel } from './table-model';

const TABLE = sampleTable({
  name: 'people',
  columns: { id: { name: 'int' }, city: { name: 'varchar', length: 9 } },
  indexes: { by_city: ['city'] },
});
const HANDLE = Uint8Array.of(1);

const model = new TableModel(TABLE, { encodeColumns: () => bytesOf('Oslo') });
model.apply({ next: { handle: HANDLE, row: [1n, 'Oslo'] } });
const [row, entry] = [...model.expectedKeys().values()].map(({ key }) => ({ key, value: HANDLE })) as [
  KeyValue,
  KeyValue,
];
const withSuffix = { ...entry, key: concatBytes(entry.key, Uint8Array.of(0)) };

test('a key that no query reads, or another suffix of an entry, does not damage a table', () => {
  expect(model.isDamaged([row, entry, { key: bytesOf('garbage'), value: HANDLE }])).toBe(false);
  expect(model.isDamaged([row, withSuffix])).toBe(false);
});

test('a table is damaged if an entry is missing, is there twice, leads to another row, or has no suffix', () => {
  const elsewhere = { ...entry, value: Uint8Array.of(2) };
  const withoutHandle = { ...entry, key: entry.key.slice(0, -1) };
  for (const entries of [[], [entry, withSuffix], [elsewhere], [withoutHandle]])
    expect(model.isDamaged([row, ...entries])).toBe(true);
});
