/**
 * Goal: an index maps values to rows, in the order of the values.
 * Method: check the index entries of rows with equal values, of rows with NULL, and of rows in random order.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { PaddedTable, type TableSizes, tableSizes } from '#grader/parts/scenarios/sql/padded-table';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { EMPTY_BYTES, compareBytes, concatBytes, equalBytes } from '#kit/bytes';
import type { StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';

import { drawTable } from './drawn-table';
import { printKey, printRow, printType } from './print-values';
import { type RowCode, loadRowCode, rowCodeOf, storedRow } from './row-code';
import { sampleTable } from './sample-table';
import { SIMILAR_TABLES } from './several-tables';
import { TableModel, forbidsSecondRow, servesAs } from './table-model';

const COLUMNS = purpose('sql: columns of an index');
const REFERENCES = 'Shute et al., F1: A Distributed SQL Database That Scales (2013), section 3.3';

export const indexEntries = gradedTest('lab6a', 'index-entries', {
  title:
    'The key of an entry has the values of the index, and the handle if other rows may have the same values; ' +
    'its value is the handle',
  points: 8,
  seeds: 1,
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'index-entries',
  async run(context) {
    const rows: readonly (readonly Value[])[] = [
      [1n, 'ann@x.org', 'Oslo', 150n],
      [2n, 'bob@x.org', 'Oslo', 150n],
      [3n, null, 'Oslo', null],
      [4n, null, null, null],
      [5n, '', '', 0n],
    ];
    for (const row of rows)
      await context.part(async (part) => {
        const code = await loadRowCode(part);
        for (const table of SIMILAR_TABLES) expectEntries(code, table, row, tableSizes(part));
      });
  },
});

function expectEntries(code: RowCode, plain: Table, values: readonly Value[], sizes: TableSizes): void {
  const padded = new PaddedTable(plain, sizes);
  const { table } = padded;
  const model = new TableModel(table, code);
  const stored = storedRow(code, table, ...padded.values, ...values);
  for (const index of table.indexes) {
    const expected = model.expectedEntry(index, stored);
    const found = code.entryOf(table, index, stored);
    const isUnique = forbidsSecondRow(index, stored.row);
    const describe = ({ key, value }: typeof found): string =>
      `the key ${printKey(key)} with the value ${printKey(value)}`;
    check(
      equalBytes(found.key, expected.key) && equalBytes(found.value, expected.value),
      'index entries',
      () =>
        `entryOf was called for the row ${printRow(values)} with the handle ${printKey(stored.handle)}, and the ` +
        `index ${index.name} (id ${index.id}) of table ${table.id}. ` +
        `Other rows ${isUnique ? 'must not' : 'may'} have the same values.\n` +
        `Expected ${describe(expected)}.\nFound    ${describe(found)}.`,
      () => ({ unsafe: !servesAs(expected, found), comparison: compareValues(describe(expected), describe(found)) }),
    );
    check(
      code.isUniqueEntry(index, stored.row) === isUnique,
      'index entries',
      () => `isUniqueEntry(${index.name}, ${printRow(values)}): expected ${isUnique}, found ${!isUnique}.`,
      () => ({ unsafe: isUnique, comparison: compareValues(isUnique, !isUnique) }),
    );
  }
}

/**
 * A table with a key of text, number and text: the columns after a text must not affect its sort order. The key's
 * column order differs from the table's.
 */
const WORDS = sampleTable({
  name: 'words',
  columns: { language: { name: 'varchar', length: 9 }, count: { name: 'int' }, word: { name: 'varchar', length: 20 } },
  primaryKey: ['word', 'count', 'language'],
});

/** The possible values of each key column, in ascending order. */
const CHOICES: readonly (readonly Value[])[] = [
  [null, '', '\0', 'a', 'a\0', 'aa', 'aaaaaaaa', 'aaaaaaaaa', 'b'],
  [null, -300n, -1n, 0n, 1n, 97n, 300n],
  [null, '', 'a', 'no'],
];

export const columnsInKeys = gradedTest('lab6a', 'columns-in-keys', {
  title:
    'The keys of several columns sort by the first column, rows with the same first column by the second ' +
    'one, and so on',
  points: 6,
  seeds: 20,
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'order-of-keys',
  async run(context) {
    const draws = new Draws(context, COLUMNS);
    const pairs = Array.from({ length: 30 }, () => [drawPlaces(draws), drawPlaces(draws)] as const);
    for (const pair of pairs) await context.part((part) => expectOrder(part, ...pair));
    await context.part(async (part) => {
      const code = await loadCode(part);
      const notes = code.subject('rows');
      for (let i = 0; i < 5; i++) expectConcatenation(rowCodeOf(code.fresh(), notes), draws, tableSizes(part));
    });
  },
});

/**
 * Checks that a key is the concatenation of its encoded values. The server relies on this to build the bounds of a
 * range.
 */
function expectConcatenation(code: RowCode, draws: Draws, sizes: TableSizes): void {
  const { table: plain, values } = drawTable(draws);
  const own = values.map((some) => draws.oneOf(some));
  const index = {
    id: 1,
    name: 'drawn',
    columns: draws.some(plain.order, draws.between(1, 3)),
    isUnique: false,
    state: 'public',
  } as const;
  const padded = new PaddedTable({ ...plain, indexes: [index] }, sizes);
  const { table } = padded;
  const { row } = padded.row({ row: own, handle: EMPTY_BYTES });
  const ids = padded.index(index).columns;
  const types = ids.map((id) => table.columns[id]!.type);
  const expected = concatBytes(...ids.map((id, i) => code.encodeKeyValue(row[id]!, types[i]!)));
  const found = code.encodeColumns(table, ids, row);
  const shown = index.columns.length;
  const columns = ids.length > shown ? `${ids.length - shown} other columns before ` : '';
  check(
    equalBytes(found, expected),
    'order of keys',
    () =>
      `encodeColumns was called for the row ${printRow(row)} and ${columns}the column ids ` +
      `${ids.slice(-shown).join(', ')}, which have the types ${types.slice(-shown).map(printType).join(', ')}. ` +
      `Expected the results of encodeKeyValue, one after the other: ${printKey(expected)}. Found ${printKey(found)}.`,
    () => ({ unsafe: true, comparison: compareValues(printKey(expected), printKey(found)) }),
  );
}

/** Draws a value for each key column, as an index into that column's list in `CHOICES`. */
function drawPlaces(draws: Draws): readonly number[] {
  return CHOICES.map((choices, i) => (draws.oneIn(2) ? Math.min(2, i) : draws.below(choices.length)));
}

async function expectOrder(context: ScenarioContext, left: readonly number[], right: readonly number[]): Promise<void> {
  const code = await loadRowCode(context);
  const different = left.findIndex((place, i) => place !== right[i]);
  const expected = different < 0 ? 0 : left[different]! - right[different]!;
  const [first, second] = [left, right].map((places) => rowAt(code, places)) as [StoredRow, StoredRow];
  const found = compareBytes(first.handle, second.handle);
  check(
    Math.sign(found) === Math.sign(expected),
    'order of keys',
    () =>
      `The primary key is (word, count, language). In the order of SQL, ${printRow(first.row)} ` +
      `${describeOrder(expected)} ${printRow(second.row)}. ` +
      `Found that its key ${describeOrder(found)} the other one: ` +
      `${printKey(first.handle)} and ${printKey(second.handle)}.`,
    alwaysUnsafe,
  );
}

function rowAt(code: RowCode, places: readonly number[]): StoredRow {
  const row: Value[] = [null, null, null];
  for (const [i, place] of places.entries()) row[WORDS.primaryKey[i]!] = CHOICES[i]![place]!;
  return storedRow(code, WORDS, ...row);
}

function describeOrder(order: number): string {
  return order === 0 ? 'equals' : order < 0 ? 'comes before' : 'comes after';
}
