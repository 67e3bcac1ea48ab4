/**
 * Goal: after each change, the index entries match the rows.
 * Method: apply scripted changes to a table with three indexes, and compare the results with a model.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { similarKeys } from '#grader/parts/scenarios/awkward-data';
import { Decimal } from '#kit/sql/decimal';
import type { StoredRow } from '#kit/sql/row-change';

import { CheckedTable } from './checked-table';
import { PEOPLE, sampleTable } from './sample-table';

type Definition = Pick<SimulatedTest, 'title' | 'points' | 'docsAnchor'>;
type Part = (table: CheckedTable) => Promise<void>;

/** A table whose `price` and `mark` values are JavaScript objects, so `===` can be false for equal values. */
const GOODS = sampleTable({
  name: 'goods',
  columns: {
    id: { name: 'int' },
    price: { name: 'decimal', precision: 9, scale: 2 },
    mark: { name: 'varbinary', length: 9 },
    day: { name: 'date' },
    stock: { name: 'int' },
  },
  indexes: { by_price: ['price'], by_mark: ['mark', 'day'], unique_mark: ['mark'] },
});

/** A table with binary columns, so its handles and index keys can contain any bytes. */
const FILES = sampleTable({
  name: 'files',
  columns: {
    name: { name: 'varbinary', length: 40 },
    hash: { name: 'varbinary', length: 40 },
    tag: { name: 'varbinary', length: 40 },
  },
  indexes: { unique_hash: ['hash'], by_tag: ['tag'] },
});

interface OtherParts {
  /** Runs with the table GOODS. */
  readonly goods?: Part;
  /** Runs with the table FILES, once per pair of values that are easy to confuse. */
  readonly files: (table: CheckedTable, one: Uint8Array, other: Uint8Array) => Promise<void>;
}

/**
 * Defines a test whose steps each begin with an empty table.
 * @param parts the steps that use the table PEOPLE
 */
function changesTest(
  name: string,
  definition: Definition,
  parts: readonly Part[],
  { goods, files }: OtherParts,
): SimulatedTest {
  return gradedTest('lab6a', name, {
    // The test has no random choices. Its second seed has padding.
    seeds: 2,
    recordsName: true,
    references: 'Shute et al., F1: A Distributed SQL Database That Scales (2013), section 3.3',
    ...definition,
    async run(context) {
      for (const part of parts) await context.part(async (inPart) => part(await CheckedTable.start(inPart, PEOPLE)));
      if (goods !== undefined) await context.part(async (inPart) => goods(await CheckedTable.start(inPart, GOODS)));
      for (const [one, other] of [...similarKeys(), [new Uint8Array(0), Uint8Array.of(0)] as const])
        await context.part(async (inPart) => files(await CheckedTable.start(inPart, FILES), one, other));
    },
  });
}

export const inserts = changesTest(
  'inserts',
  {
    title: 'An insert writes the row and one entry per index, or finds the row that is in the way and writes nothing',
    points: 10,
    docsAnchor: 'unique-keys',
  },
  [
    async (people) => {
      await people.insert(people.row(1n, 'ann@x.org', 'Oslo', 150n));
      await people.insert(people.row(-1n, 'bob@x.org', 'Oslo', 151n));
      await people.insert(people.row(1n, 'eve@x.org', 'Rome', 118n));
    },
    async (people) => {
      await people.insert(people.row(1n, 'ann@x.org', 'Oslo', 150n));
      await people.insert(people.row(2n, 'ann@x.org', 'Rome', 118n));
      // Only the last index detects this duplicate. Nothing may be written before that check.
      await people.insert(people.row(3n, 'eve@x.org', 'Oslo', 150n));
    },
    async (people) => {
      for (const id of [1n, 2n]) await people.insert(people.row(id, null, 'Oslo', null));
      for (const id of [3n, 4n]) await people.insert(people.row(id, null, null, 7n));
    },
    async (people) => {
      await people.insert(people.row(1n, 'ann@x.org', 'Oslo', 150n));
      await people.insert(people.row(2n, 'bob@x.org', 'Rome', 118n));
      // This row conflicts with three existing rows.
      await people.insert(people.row(1n, 'bob@x.org', 'Rome', 118n));
      await people.insert(people.row(3n, 'ann@x.org', 'Rome', 118n));
    },
  ],
  {
    async files(files, one, other) {
      await files.insert(files.row(other, other, other));
      // This row conflicts only in the unique index.
      await files.insert(files.row(one, other, one));
      await files.insert(files.row(one, one, one));
    },
  },
);

export const deletes = changesTest(
  'deletes',
  {
    title: 'A delete removes the row and its entries, and no entry of another row',
    points: 6,
    docsAnchor: 'rows-and-entries',
  },
  [
    async (people) => {
      const [ann, bob, eve] = [
        people.row(1n, 'ann@x.org', 'Oslo', 150n),
        people.row(2n, null, 'Oslo', null),
        people.row(3n, null, 'Oslo', null),
      ];
      for (const person of [ann, bob, eve]) await people.insert(person);
      for (const person of [bob, ann]) await people.delete(person);
      // The unique values can now be used again.
      await people.insert(people.row(4n, 'ann@x.org', 'Oslo', 150n));
    },
  ],
  {
    async files(files, one, other) {
      const rows = [files.row(one, one, one), files.row(other, other, one)];
      for (const row of rows) await files.insert(row);
      for (const row of rows) await files.delete(row);
    },
  },
);

export const updates = changesTest(
  'updates',
  {
    title: 'An update moves the entries whose columns or handle change, and writes no other entries',
    points: 10,
    docsAnchor: 'rows-and-entries',
  },
  [
    async (people) => {
      const ann = people.row(1n, 'ann@x.org', 'Oslo', 150n);
      const moved = people.row(1n, 'ann@x.org', 'Rome', 118n);
      await people.insert(ann);
      await people.update(ann, moved);
      await people.update(moved, people.row(1n, null, 'Rome', 118n));
      await people.insert(people.row(2n, 'ann@x.org', 'Oslo', 150n));
    },
    async (people) => {
      // Change the primary key: the unique entries keep their keys, but must point to the new handle.
      const ann = people.row(1n, 'ann@x.org', 'Oslo', 150n);
      await people.insert(ann);
      await people.update(ann, people.row(9n, 'ann@x.org', 'Oslo', 150n));
      await people.insert(people.row(1n, 'eve@x.org', 'Oslo', 151n));
    },
    async (people) => {
      const [ann, bob] = [people.row(1n, 'ann@x.org', 'Oslo', 150n), people.row(2n, 'bob@x.org', 'Rome', 118n)];
      for (const person of [ann, bob]) await people.insert(person);
      await people.update(ann, people.row(1n, 'bob@x.org', 'Oslo', 150n));
      await people.update(ann, people.row(2n, 'ann@x.org', 'Oslo', 150n));
      await people.update(ann, people.row(1n, 'eve@x.org', 'Rome', 118n));
      await people.update(bob, people.row(2n, 'bob@x.org', 'Rome', 119n));
    },
    async (people) => {
      // Each row differs from the previous one, but looks the same if its values are printed or joined as text.
      const rows = [
        people.row(1n, 'a,b', 'c1', 1n),
        people.row(1n, 'a,b', 'c', 11n),
        people.row(1n, 'a', 'b,c', 11n),
        people.row(1n, null, null, 11n),
        people.row(1n, 'null', '', 11n),
      ];
      await people.insert(rows[0]!);
      for (let i = 1; i < rows.length; i++) await people.update(rows[i - 1]!, rows[i]!);
      await people.update(rows.at(-1)!, rows.at(-1)!);
    },
  ],
  {
    async goods(goods) {
      const row = (price: bigint, stock: bigint): StoredRow =>
        goods.row(1n, new Decimal(price, 2), Uint8Array.of(0, 7), '2024-02-29', stock);
      await goods.insert(row(150n, 8n));
      await goods.update(row(150n, 8n), row(150n, 7n));
      await goods.update(row(150n, 7n), row(125n, 7n));
    },
    async files(files, one, other) {
      // First the indexed columns change, then the primary key.
      await files.insert(files.row(one, one, one));
      await files.update(files.row(one, one, one), files.row(one, other, other));
      await files.update(files.row(one, other, other), files.row(other, other, other));
      // The update conflicts with the second row: first in the unique index, then in the primary key.
      await files.insert(files.row(one, one, one));
      await files.update(files.row(other, other, other), files.row(other, one, other));
      await files.update(files.row(other, other, other), files.row(one, other, other));
    },
  },
);
