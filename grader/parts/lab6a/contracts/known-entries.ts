/** A contract cannot encode a key itself. It knows an entry once the solution has encoded the entry's columns. */
import type { Call } from '#grader/diagnosis/contracts/contract';
import { bytesOf, concatBytes, copyBytes, equalBytes, keyId } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix } from '#kit/sql/keys';
import type { RowChange, StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';

import { entryKey } from '../tests/table-model';

export interface Entry extends KeyValue {
  /** If it is false, the key is made up. It equals only the made-up key of an equal entry. */
  readonly isKnown: boolean;
}

/** The results of `encodeColumns`, by the columns of their table and by `idOfColumns`. */
const newColumns = (): WeakMap<Table['columns'], Map<string, Uint8Array>> => new WeakMap();

export function rememberColumns(
  call: Call,
  table: Table,
  columnIds: readonly number[],
  row: Row,
  bytes: Uint8Array,
): void {
  const byTable = call.memory(newColumns);
  const known = byTable.get(table.columns) ?? new Map<string, Uint8Array>();
  byTable.set(table.columns, known.set(idOfColumns(columnIds, row), copyBytes(bytes)));
}

export function expectedEntry(call: Call, table: Table, index: Index, stored: StoredRow): Entry {
  const id = idOfColumns(index.columns, stored.row);
  const columns = call.memory(newColumns).get(table.columns)?.get(id);
  const start = concatBytes(indexPrefix(table, index), columns ?? bytesOf(id));
  return { key: entryKey(index, stored, start), value: stored.handle, isKnown: columns !== undefined };
}

/** The entries that the two rows of a change have in an index. */
export function entriesOf(
  call: Call,
  table: Table,
  index: Index,
  { old, next }: RowChange,
): { old?: Entry; next?: Entry } {
  return { old: old && expectedEntry(call, table, index, old), next: next && expectedEntry(call, table, index, next) };
}

/** Values of one type have the same id exactly if they are equal in SQL. */
export function idOfValue(value: Value): string {
  if (value === null) return 'NULL';
  const text = value instanceof Uint8Array ? keyId(value) : value.toString();
  return `${text.length}:${text}`;
}

function idOfColumns(columnIds: readonly number[], row: Row): string {
  return columnIds.map((id) => `${id}=${idOfValue(row[id]!)}`).join();
}

export function isSameEntry(left: KeyValue | undefined, right: KeyValue): boolean {
  return left !== undefined && equalBytes(left.key, right.key) && equalBytes(left.value, right.value);
}
