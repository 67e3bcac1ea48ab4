/**
 * Goal: a solution carries no state over from one table to another, and handles values of every size. Method: one
 * instance of the solution changes several tables that have equal names, versions, index ids and rows. Then it changes
 * a table with the largest values.
 */
import { NO_PADDING, tableSizes } from '#grader/parts/scenarios/sql/padded-table';
import { frozen } from '#harness/simulation/own-data';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Table } from '#kit/sql/table';

import { CheckedTable } from './checked-table';
import { PEOPLE, sampleTable } from './sample-table';

/** The longest key that the server allows for an index. */
export const INDEX_BYTES_MAX = 3_072;

/** More bytes than the maximum number of arguments of a call, so `push(...bytes)` overflows the stack. */
export const LARGE_BYTES = 500_000;

/**
 * The table `people`, and variants that clients could create after dropping it. All their ids have the same lowest
 * byte.
 */
export const SIMILAR_TABLES: readonly Table[] = [
  PEOPLE,
  frozen({ ...PEOPLE, id: PEOPLE.id + 256 }),
  frozen({
    ...PEOPLE,
    id: PEOPLE.id + 65_536,
    indexes: PEOPLE.indexes.map((index) => ({ ...index, columns: [4 - index.id], isUnique: !index.isUnique })),
  }),
];

/** Changes the tables one after the other, and then at the same time, as the sessions of one server do. */
export async function changeSimilarTables(context: ScenarioContext): Promise<void> {
  const first = await CheckedTable.start(context, PEOPLE);
  for (const table of SIMILAR_TABLES) await changePeople(first.redefined(table));
  await Promise.all(SIMILAR_TABLES.map((table) => changePeople(first.redefined(table))));
}

/** The usual padding is smaller, because the checks take time for each index and each indexed column. */
const INDEXES_MAX = 550;
const INDEXED_COLUMNS_MAX = 300;

export async function changeAmongIndexes(context: ScenarioContext): Promise<void> {
  const sizes = tableSizes(context, { ...NO_PADDING, indexes: INDEXES_MAX });
  await changePeople(await CheckedTable.start(context, PEOPLE, sizes));
}

export async function changeAmongColumns(context: ScenarioContext): Promise<void> {
  const sizes = tableSizes(context, { ...NO_PADDING, indexedColumns: INDEXED_COLUMNS_MAX });
  const people = await CheckedTable.start(context, PEOPLE, sizes);
  await changePeople(people);
  for (const id of [4n, 5n]) await people.insert(people.row(id, null, 'Oslo', null));
}

async function changePeople(people: CheckedTable): Promise<void> {
  const ann = people.row(1n, 'ann@x.org', 'Oslo', 150n);
  const moved = people.row(9n, 'ann@x.org', 'Rome', 118n);
  await people.insert(ann);
  await people.update(ann, moved);
  await people.insert(people.row(2n, 'ann@x.org', 'Oslo', 150n));
  await people.insert(people.row(3n, 'bob@x.org', 'Rome', 119n));
  await people.delete(moved);
  // This row differs from Bob's only in the last column of the last index. The update makes them equal there.
  const eve = people.row(6n, 'eve@x.org', 'Rome', 120n);
  await people.insert(eve);
  await people.update(eve, people.row(6n, 'eve@x.org', 'Rome', 119n));
}

const FILES = sampleTable({
  name: 'files',
  columns: {
    path: { name: 'varbinary', length: INDEX_BYTES_MAX },
    signature: { name: 'varbinary', length: INDEX_BYTES_MAX },
    text: { name: 'longtext' },
    image: { name: 'longblob' },
  },
  indexes: { unique_signature: ['signature'] },
});

/** Changes rows with large values. Their keys have the maximum length, and differ only in the last byte. */
export async function changeLargeRows(context: ScenarioContext): Promise<void> {
  const files = await CheckedTable.start(context, FILES, NO_PADDING);
  const key = (last: number): Uint8Array => new Uint8Array(INDEX_BYTES_MAX).fill(0x61).fill(last, -1);
  const old = files.row(key(1), key(1), 'x'.repeat(LARGE_BYTES), null);
  const next = files.row(key(2), key(2), null, new Uint8Array(LARGE_BYTES).fill(0xfe));
  await files.insert(old);
  await files.update(old, next);
  await files.delete(next);
}
