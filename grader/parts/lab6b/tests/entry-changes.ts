/**
 * Goal: a write of a row updates an index as the index's state requires. Method: apply the change to a small index,
 * with and without the old row's entry. Only the result is checked, so a solution may skip writes that change nothing.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { similarKeys } from '#grader/parts/scenarios/awkward-data';
import { frozen } from '#harness/simulation/own-data';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { printRow } from '#grader/parts/lab6a/tests/print-values';
import { f1 } from '#grader/parts/scenarios/references';
import { PaddedTable, tableSizes } from '#grader/parts/scenarios/sql/padded-table';
import { check } from '#harness/scenario/check';
import { numbersTable, storedRow, valueIndex } from '#harness/scenario/sql/numbers-table';
import { toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import type { ColumnType } from '#kit/sql/column-type';
import { Decimal } from '#kit/sql/decimal';
import type { StoredRow } from '#kit/sql/row-change';
import type { Column, Index, IndexState, Table } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';
import type { EntryChange } from '#labs/lab6b/index-states';
import { returns } from '#harness/trace/facts';

/** A row, as its id and `v`. */
type Version = readonly [id: number, v: number | null] | undefined;

const CHANGES: readonly (readonly [what: string, old: Version, next: Version])[] = [
  ['inserts a row with v = 1', undefined, [7, 1]],
  ['inserts a row with v = NULL', undefined, [7, null]],
  ['updates a row from v = 1 to v = 2', [7, 1], [7, 2]],
  ['updates a row from v = NULL to v = 2', [7, null], [7, 2]],
  ['updates a row, and its v stays 1', [7, 1], [7, 1]],
  ['changes the primary key of a row from 7 to 8, and its v stays 1', [7, 1], [8, 1]],
  ['changes the primary key of a row from 7 to 8, and its v stays NULL', [7, null], [8, null]],
  ['changes the primary key of a row from 7 to 8, and v from 1 to 2', [7, 1], [8, 2]],
  ['updates a row from v = 0 to v = NULL', [7, 0], [7, null]],
  ['updates a row from v = NULL to v = 0', [7, null], [7, 0]],
  ['updates a row, and its v stays NULL', [7, null], [7, null]],
  ['deletes a row with v = 1', [7, 1], undefined],
  ['deletes a row with v = NULL', [7, null], undefined],
];

const STATES: readonly IndexState[] = ['delete-only', 'write-only', 'backfill'];

export const entryChanges = gradedTest('lab6b', 'entry-changes', {
  title:
    'A node deletes the entries of old rows in every state, and writes those of new rows in every state ' +
    'but delete-only',
  points: 9,
  seeds: 1,
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'writing-rows',
  async run(context) {
    const code = await loadCode(context);
    const notes = code.subject('entries');
    for (const isUnique of [false, true]) {
      for (const state of STATES) {
        // The cases define the same version of a table in different ways, which no single node could see.
        const fresh = code.fresh();
        const { entryChange } = fresh.load('#labs/lab6b/index-states');
        const { entryOf } = fresh.load('#labs/lab6a/index-entries');
        const tables = new Map<Table, PaddedTable>();
        for (const write of [...numberWrites(state, isUnique), ...similarWrites(state, isUnique)]) {
          const padded = tables.get(write.table) ?? new PaddedTable(write.table, tableSizes(context));
          tables.set(write.table, padded);
          const [{ what }, { table }, index] = [write, padded, padded.index(write.index)];
          const [old, next] = [write.old, write.next].map((row) => row && padded.row(row));
          const given = `The index is ${state}${isUnique ? ' and unique' : ''}. A node ${what}.`;
          notes.call(() => `entryChange: the index is ${state}${isUnique ? ' and unique' : ''}, a node ${what}`);
          const change = entryChange(table, index, { ...(old && { old }), ...(next && { next }) });
          notes.result(() => returns(describeChange(change)));
          const entries = { old: old && entryOf(table, index, old), next: next && entryOf(table, index, next) };
          for (const hasEntry of old === undefined ? [false] : [true, false])
            checkResult(given, { state, isUnique, hasEntry, ...entries }, change);
        }
      }
    }
  },
});

/** A write of one row. */
interface Write {
  readonly table: Table;
  readonly index: Index;
  readonly what: string;
  readonly old: StoredRow | undefined;
  readonly next: StoredRow | undefined;
}

function numberWrites(state: IndexState, isUnique: boolean): readonly Write[] {
  const index = valueIndex(state, { isUnique });
  const table = frozen(numbersTable(2, [index]));
  return CHANGES.map(([what, old, next]) => ({ table, index, what, old: rowOf(old), next: rowOf(next) }));
}

/** Two values of a type that are easy to confuse. */
function similarValues(): readonly (readonly [ColumnType, readonly Value[]])[] {
  return [
    ...similarKeys().map((pair) => [{ name: 'varbinary', length: 40 }, pair] as const),
    [{ name: 'bigint' }, [2n ** 62n, 2n ** 62n + 1n]],
    [{ name: 'varchar', length: 9 }, ['null', null]],
    [{ name: 'varchar', length: 9 }, ['a', 'A']],
    [{ name: 'varchar', length: 9 }, ['a', 'aa']],
    [{ name: 'varchar', length: 9 }, ['', null]],
    [{ name: 'double' }, [0.3, 0.1 + 0.2]],
    [{ name: 'decimal', precision: 30, scale: 2 }, [0n, 1n].map((last) => new Decimal(10n ** 25n + last, 2))],
  ];
}

/**
 * The old and the new row of a write, each as a bit mask that selects one of two values for the columns and the handle.
 * The last writes go back to the first values, exchange the columns, insert a row, and delete one.
 */
const MASKS: readonly (readonly [old: number | undefined, next: number | undefined])[] = [
  ...Array.from({ length: 8 }, (_, bits) => [0, bits] as const),
  [3, 0],
  [4, 0],
  [1, 2],
  [undefined, 1],
  [1, undefined],
];

/**
 * Writes to a two-column index that lies between two indexes in another state. The handle and the columns change in
 * every combination.
 */
function similarWrites(state: IndexState, isUnique: boolean): readonly Write[] {
  const index: Index = { id: 5, name: 'by_b_and_a', columns: [1, 0], isUnique, state };
  const otherState = state === 'delete-only' ? 'write-only' : 'delete-only';
  const indexes = [valueIndex(otherState, { id: 2, isUnique: !isUnique }), index, valueIndex(otherState, { id: 7 })];
  const handles = similarKeys();
  return similarValues().flatMap(([type, values], i) => {
    const columns = ['a', 'b'].map((name): Column => ({ name, type, isNullable: true, state: 'public' }));
    // The tables differ in their ids, but have the same name, version and index ids.
    const table = frozen({
      ...numbersTable(2, indexes),
      id: 255 + i,
      columns,
      order: [0, 1],
      primaryKey: [],
      nextIndexId: 8,
    });
    const rowAt = (bits: number): StoredRow => ({
      handle: handles[i % handles.length]![bits >> 2]!.slice(),
      row: [values[bits & 1]!, values[(bits >> 1) & 1]!].map((value) =>
        value instanceof Uint8Array ? value.slice() : value,
      ),
    });
    return MASKS.map((masks): Write => {
      const [old, next] = masks.map((bits) => (bits === undefined ? undefined : rowAt(bits)));
      const [from, to] = [old, next].map((stored) =>
        stored === undefined ? 'no row' : `${printRow(stored.row)} with the handle 0x${toHex(stored.handle)}`,
      );
      const what =
        `changes a row (a, b) from ${from} to ${to}. The index has the columns b and a, and the table has two ` +
        'more indexes';
      return { table, index, what, old, next };
    });
  });
}

function rowOf(version: Version): StoredRow | undefined {
  return version && storedRow({ id: version[0], v: version[1], written: 0 });
}

interface Case {
  readonly state: IndexState;
  readonly isUnique: boolean;
  /** Whether the index has the entry of the old row. */
  readonly hasEntry: boolean;
  readonly old: KeyValue | undefined;
  readonly next: KeyValue | undefined;
}

function checkResult(given: string, situation: Case, change: EntryChange): void {
  const { old, hasEntry } = situation;
  const before =
    old === undefined ? '' : ` Before, the index ${hasEntry ? 'had' : 'did not have'} the entry of the old row.`;
  const mistake = findWrongChange(situation, change);
  check(
    mistake === undefined,
    'states of an index',
    () =>
      `${given}${before} Afterwards, expected ${mistake!.expected}. entryChange returned ${describeChange(change)}.`,
    () => ({ unsafe: mistake!.unsafe }),
  );
}

export interface WrongChange {
  readonly rule: 'no other entry' | 'whole entry' | 'not too early' | 'new entry';
  /** What the index must have afterwards. */
  readonly expected: string;
  readonly unsafe: boolean;
}

/** Applies a result of `entryChange` to an index, and returns the first rule that it breaks. */
export function findWrongChange(
  { state, isUnique, hasEntry, old, next }: Case,
  { deleted, added }: EntryChange,
): WrongChange | undefined {
  const index = new Map(hasEntry ? [printEntry(old!)] : []);
  // Like the server, do not delete a unique entry that points to another row.
  if (deleted !== undefined && (!isUnique || index.get(toHex(deleted.key)) === toHex(deleted.value)))
    index.delete(toHex(deleted.key));
  if (added !== undefined) index.set(...printEntry(added));
  const isNext = ([key, value]: readonly [string, string]): boolean =>
    next !== undefined && String(printEntry(next)) === String([key, value]);
  const hasNext = [...index].some(isNext);
  const isSame = old !== undefined && isNext(printEntry(old));
  const hasOther = ![...index].every(isNext);
  const isAddedTooEarly = state === 'delete-only' && hasNext && !(isSame && hasEntry);
  const isMissing = state !== 'delete-only' && next !== undefined && !hasNext && !(isSame && !hasEntry);
  const unsafe = hasOther || isAddedTooEarly || isMissing;
  if (hasOther)
    return { rule: 'no other entry', expected: next ? 'no entry except that of the new row' : 'no entry', unsafe };
  const ofRows = [old, next].map((entry) => entry && String(printEntry(entry)));
  if (deleted !== undefined && !ofRows.includes(String(printEntry(deleted)))) {
    const expected = 'that the deleted entry has the key and the value that entryOf returns';
    return { rule: 'whole entry', expected, unsafe };
  }
  if (isAddedTooEarly) return { rule: 'not too early', expected: 'no new entry', unsafe };
  return isMissing ? { rule: 'new entry', expected: 'the entry of the new row', unsafe } : undefined;
}

function printEntry({ key, value }: KeyValue): [key: string, value: string] {
  return [toHex(key), toHex(value)];
}

/** The values of the case are at the end of a padded key. */
function shortened(hex: string): string {
  return hex.length > 400 ? `…${hex.slice(-80)}` : hex;
}

function describeChange({ deleted, added }: EntryChange): string {
  const print = (entry: KeyValue): string => `the entry ${printEntry(entry).map(shortened).join(' with the value ')}`;
  const parts = [deleted && `${print(deleted)} to delete`, added && `${print(added)} to write`];
  return parts.filter((part) => part !== undefined).join(' and ') || 'no change';
}
