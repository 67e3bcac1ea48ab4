import { neighbouringTables } from '#grader/parts/scenarios/sql/neighbouring-tables';
import { PaddedTable, type TableSizes, tableSizes } from '#grader/parts/scenarios/sql/padded-table';
import { indented } from '#grader/parts/scenarios/describe';
import { equalValues } from '#harness/checkers/difference';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Overlooked } from '#harness/verdict/detail';
import type { ComparedValues } from '#harness/verdict/subject';
import { equalBytes, toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { handleOf, indexPrefix, rowPrefix } from '#kit/sql/keys';
import type { RowChange, StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { SqlTransaction } from '#kit/sql/transaction';
import type { Value } from '#kit/sql/value';

import { explainRoundTrip } from './check-results';
import { copyOfValue, viewOf } from './copy-values';
import { MemoryTransaction } from './memory-transaction';
import { firstDifferentColumn, printKey, printRow } from './print-values';
import { CHANGE_TEXTS, type RowCode, conflictFields, loadRowCode, printConflict, storedRow } from './row-code';
import { TableModel } from './table-model';

/**
 * Changes rows with the solution. After each change, it compares the keys with those that the rows must have. In a seed
 * with padding, the solution gets the table with other columns and indexes.
 */
export class CheckedTable {
  readonly transaction: MemoryTransaction;
  /** The rows as the case knows them. */
  readonly plainModel: TableModel;
  readonly padded: PaddedTable;
  private readonly model: TableModel;
  /** The keys of the table before the last change. */
  private before: readonly KeyValue[] = [];

  private constructor(
    private readonly code: RowCode,
    readonly table: Table,
    private readonly sizes: TableSizes,
    private readonly overlooked: Overlooked,
  ) {
    this.transaction = new MemoryTransaction(neighbouringTables(table));
    this.plainModel = new TableModel(table, code);
    this.padded = new PaddedTable(table, sizes);
    this.model = new TableModel(this.padded.table, code);
  }

  static async start(context: ScenarioContext, table: Table, sizes = tableSizes(context)): Promise<CheckedTable> {
    return new CheckedTable(await loadRowCode(context, CHANGE_TEXTS), table, sizes, context.overlooked);
  }

  /**
   * Creates an empty table with a different definition. The solution's modules are not reloaded, so any module-level
   * state survives.
   */
  redefined(table: Table): CheckedTable {
    return new CheckedTable(this.code, table, this.sizes, this.overlooked);
  }

  row(...values: Value[]): StoredRow {
    // The solution sees only the padded definition, because a version of a table has just one.
    const { handle } = storedRow(this.code, this.padded.table, ...this.padded.values, ...values);
    return { handle, row: Object.freeze(values) };
  }

  insert(next: StoredRow): Promise<void> {
    return this.change({ next });
  }

  update(old: StoredRow, next: StoredRow): Promise<void> {
    return this.change({ old, next });
  }

  delete(old: StoredRow): Promise<void> {
    return this.change({ old });
  }

  /**
   * Applies a change with the solution and compares it with the model. It must either update the row and its index
   * entries, or report the conflicting row and write nothing.
   */
  async change(plain: RowChange): Promise<void> {
    const change = this.padded.change(plain);
    const conflicts = this.model.conflictsOf(change);
    const [expected] = conflicts;
    this.before = this.transaction.entries;
    this.transaction.forget();
    const found =
      (await applyChange(this.code, this.transaction, this.padded.table, copyOfChange(change))) ?? undefined;
    const what = describeChange(plain);
    const isLater = conflicts.slice(1).some((conflict) => equalValues(conflictFields(conflict), conflictFields(found)));
    const order = isLater
      ? ' Both rows are in the way. The first one must be returned, also if its read is answered last: ' +
        'the primary key comes before the indexes, and these have the order of the table.'
      : '';
    check(
      equalValues(conflictFields(expected), conflictFields(found)),
      'unique keys',
      () =>
        `${what} was called. Expected ${printConflict(expected)}, found ${printConflict(found)}.${order}\n` +
        `${this.describeRows()}`,
      () => ({
        unsafe: found === undefined || this.hasChanged,
        comparison: compareValues(printConflict(expected), printConflict(found)),
      }),
    );
    if (expected !== undefined) return this.expectNothingWritten(`${what} returned ${printConflict(expected)}`);
    this.model.apply(change);
    this.plainModel.apply(plain);
    this.expectKeys(what);
    if (!this.overlooked.includes('needless writes')) this.expectNoNeedlessWrite(what);
  }

  /** Whether the last change has had an effect. A refused change can also write a key, and then restore it. */
  private get hasChanged(): boolean {
    return !equalValues(this.before, this.transaction.entries);
  }

  expectNothingWritten(after: string): void {
    const { written } = this.transaction;
    check(
      written.length === 0,
      'refused changes',
      () =>
        `${after}. Expected that nothing is written. Found writes:\n` +
        `${firstLines(written.map((key) => describeKey(this.padded.table, key)))}`,
      () => ({ unsafe: this.hasChanged }),
    );
  }

  private expectKeys(what: string): void {
    const { entries, written, neighbours } = this.transaction;
    const foreign = written.filter((key) => neighbours.some((neighbour) => equalBytes(neighbour.key, key)));
    const wrong = keyDifferences(this.code, this.model, entries);
    const differences = [
      ...foreign.map((key) => `written or deleted: the key ${printKey(key)} of another table`),
      ...wrong.map(({ line }) => line),
    ];
    check(
      differences.length === 0,
      'rows and entries',
      () =>
        `After ${what}, the keys are not those of the rows:\n${firstLines(differences)}\n` + `${this.describeRows()}`,
      () => ({ unsafe: foreign.length > 0 || this.model.isDamaged(entries), comparison: wrong[0]?.comparison }),
    );
  }

  private expectNoNeedlessWrite(what: string): void {
    const old = new Map(this.before.map(({ key, value }) => [toHex(key), value]));
    const expected = this.model.expectedKeys();
    // Only index entries count as needless writes. The row itself may be written again even if it is unchanged.
    const needless = this.transaction.written.map(toHex).find((key) => {
      const value = expected.get(key)?.value;
      return value !== undefined && equalValues(old.get(key), value);
    });
    check(
      needless === undefined,
      'rows and entries',
      () =>
        `${what} was called. Expected that it writes only entries that change. ` +
        `Found a write of ${expected.get(needless!)!.what}. Its key and its value stay the same.`,
    );
  }

  private describeRows(): string {
    const rows = this.plainModel.rows.map(({ row, handle }) => `${printRow(row)} with the handle ${printKey(handle)}`);
    return `The rows of ${this.table.name} (table ${this.table.id}):\n${indented(rows.join('\n') || 'none')}`;
  }
}

const LINES_MAX = 8;

function firstLines(lines: readonly string[]): string {
  const more = lines.length > LINES_MAX ? [`… and ${lines.length - LINES_MAX} more`] : [];
  return indented([...lines.slice(0, LINES_MAX), ...more].join('\n'));
}

/** Copies a change. The server decodes a row on every read, so a solution must not rely on object identity. */
function copyOfChange({ old, next }: RowChange): RowChange {
  return { ...(old && { old: copyOfRow(old) }), ...(next && { next: copyOfRow(next) }) };
}

function copyOfRow({ handle, row }: StoredRow): StoredRow {
  return { handle: viewOf(handle), row: Object.freeze(row.map(copyOfValue)) };
}

export async function applyChange(
  { insertRow, updateRow, deleteRow }: RowCode,
  transaction: SqlTransaction,
  table: Table,
  { old, next }: RowChange,
): ReturnType<RowCode['insertRow']> {
  if (next === undefined) return void (await deleteRow(transaction, table, old!));
  return old === undefined ? insertRow(transaction, table, next) : updateRow(transaction, table, old, next);
}

export function describeChange({ old, next }: RowChange): string {
  if (next === undefined) return `deleteRow of ${printRow(old!.row)}`;
  return old === undefined
    ? `insertRow of ${printRow(next.row)}`
    : `updateRow from ${printRow(old.row)} to ${printRow(next.row)}`;
}

/** Lists each missing, wrong or unexpected key, one per line. */
export function compareKeys(code: RowCode, model: TableModel, entries: readonly KeyValue[]): readonly string[] {
  return keyDifferences(code, model, entries).map(({ line }) => line);
}

interface KeyDifference {
  readonly line: string;
  readonly comparison: readonly ComparedValues[];
}

function keyDifferences(code: RowCode, model: TableModel, entries: readonly KeyValue[]): readonly KeyDifference[] {
  const expected = model.expectedKeys();
  const found = new Map(entries.map((entry) => [toHex(entry.key), entry]));
  const missing = [...expected]
    .filter(([key]) => !found.has(key))
    .map(([, { what, key }]) => ({
      line: `missing: ${what}, at ${printKey(key)}`,
      comparison: compareValues(`the key ${printKey(key)}`, 'no such key', what),
    }));
  const others = [...found].flatMap(([id, { key, value }]) => {
    const wanted = expected.get(id);
    if (wanted === undefined) {
      const [what, yours] = [describeKey(model.table, key), `the value ${printKey(value)}`];
      return { line: `not expected: ${what}, with ${yours}`, comparison: compareValues('no such key', yours, what) };
    }
    const { what } = wanted;
    if (wanted.value !== undefined) {
      if (equalBytes(wanted.value, value)) return [];
      const [right, yours] = [printKey(wanted.value), printKey(value)];
      return {
        line: `wrong: ${what} leads to ${yours} instead of ${right}`,
        comparison: compareValues(right, yours, what),
      };
    }
    const [row, decoded] = [wanted.stored.row, code.decodeRow(value)];
    if (firstDifferentColumn(row, decoded) === undefined) return [];
    const yours = printRow(decoded);
    return {
      line: `wrong: ${what} is stored as ${yours}.${explainRoundTrip(value, () => code.encodeRow(decoded))}`,
      comparison: compareValues(printRow(row), yours, what),
    };
  });
  return [...missing, ...others];
}

/** Describes which table or index a key belongs to, from the key alone. */
function describeKey(table: Table, key: Uint8Array): string {
  const startsWith = (prefix: Uint8Array): boolean => equalBytes(key.subarray(0, prefix.length), prefix);
  if (startsWith(rowPrefix(table))) return `the row with the handle ${printKey(handleOf(key))}`;
  const index = table.indexes.find((other) => startsWith(indexPrefix(table, other)));
  return index === undefined
    ? `the key ${printKey(key)}, which belongs neither to a row nor to an index`
    : `an entry in the index ${index.name}, at ${printKey(key)}`;
}
