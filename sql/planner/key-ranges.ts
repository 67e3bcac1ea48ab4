import { compareBytes, concatBytes, toHex } from '#kit/bytes';
import { rangeOfPrefix } from '#kit/store/key-range';
import type { Table } from '#kit/sql/table';
import type { KeysToRead } from '#sql/executor/read-table';
import type { Expression } from '#sql/expressions/expression';
import { encodeKeyValue } from '#labs/lab6a/key-codec';
import { indexPrefix, rowPrefix } from '#kit/sql/keys';
import type { Row } from '#kit/sql/value';

import type { AccessPath } from './access-path';
import { type ColumnBound, valueForColumn } from './column-bound';

/**
 * The keys or key ranges that an access path reads.
 * @param row the values of the tables that come earlier in the join
 * @param isLimited whether the query may need only the first rows
 */
export function keysOf(table: Table, path: AccessPath, row: Row, isLimited = false): readonly KeysToRead[] {
  const { index, columns, equal, min, max } = path;
  let prefixes = [index === undefined ? rowPrefix(table) : indexPrefix(table, index)];
  for (const [i, bound] of equal.entries()) {
    const encoded = encodedValues(table, columns[i]!, bound, row);
    prefixes = prefixes.flatMap((prefix) => encoded.map((value) => concatBytes(prefix, value)));
  }
  if (findsSingleRows(path)) return [{ keys: prefixes }];
  const next = columns[equal.length];
  const readsAll = equal.length === 0 && min === undefined && max === undefined && !isLimited;
  const maxRows = readsAll ? Infinity : rowsBetween(table, path, row);
  return prefixes.flatMap((prefix) => {
    const range = rangeOfPrefix(prefix);
    const low = min && next !== undefined ? encodedBound(table, next, min, row) : undefined;
    const high = max && next !== undefined ? encodedBound(table, next, max, row) : undefined;
    if (low === null || high === null) return [];
    // NULL sorts first and matches no comparison, so a range with only an upper bound starts after the NULL entries.
    const afterNull = (): Uint8Array =>
      rangeOfPrefix(concatBytes(prefix, encodeKeyValue(null, table.columns[next!]!.type))).end!;
    const start = low !== undefined ? concatBytes(prefix, low) : high !== undefined ? afterNull() : prefix;
    const end = high !== undefined ? rangeOfPrefix(concatBytes(prefix, high)).end : range.end;
    return compareBytes(start, end!) < 0
      ? [{ range: { start, end: end! }, ...(maxRows !== undefined && { maxRows }) }]
      : [];
  });
}

/** Whether the path does point lookups: its equality conditions fix all columns of a unique key. */
export function findsSingleRows({ index, columns, equal }: AccessPath): boolean {
  const isWhole = equal.length === columns.length && columns.length > 0;
  return isWhole && (index === undefined || (index.isUnique && equal.every(({ findsNull }) => findsNull !== true)));
}

/** Whether the path reads at most one key. A lookup in a non-covering index reads two: the entry and the row. */
export function readsOneKey(path: AccessPath): boolean {
  return (
    findsSingleRows(path) &&
    path.equal.every(({ values }) => values.length === 1) &&
    (path.index === undefined || path.isCovered)
  );
}

/** Encodes the values of an equality or `IN` condition, deduplicated and in index order. */
function encodedValues(table: Table, id: number, { values, findsNull = false }: ColumnBound, row: Row): Uint8Array[] {
  const found = new Map<string, Uint8Array>();
  for (const value of values) {
    const evaluated = value.evaluate(row);
    const encoded =
      evaluated === null && findsNull
        ? encodeKeyValue(null, table.columns[id]!.type)
        : encodedBound(table, id, value, row);
    if (encoded !== null) found.set(toHex(encoded), encoded);
  }
  return [...found.values()].sort(compareBytes);
}

/** Encodes a bound as a part of a key. Returns `null` if no row can match the bound. */
function encodedBound(table: Table, id: number, bound: Expression, row: Row): Uint8Array | null {
  const { type } = table.columns[id]!;
  const value = valueForColumn(bound.evaluate(row), bound.type, type);
  return value === undefined ? null : encodeKeyValue(value, type);
}

/**
 * The maximum number of rows that a range scan can return. It is known if the range is on the last column of a unique
 * key and has two integer bounds: each integer between them matches at most one row. Otherwise the result is
 * `undefined`.
 */
function rowsBetween(table: Table, { index, columns, equal, min, max }: AccessPath, row: Row): number | undefined {
  const isLast =
    equal.length === columns.length - 1 &&
    (index === undefined || index.isUnique) &&
    equal.every(({ findsNull }) => findsNull !== true);
  if (!isLast || min === undefined || max === undefined) return undefined;
  const { type } = table.columns[columns.at(-1)!]!;
  const [low, high] = [min, max].map((bound) => valueForColumn(bound.evaluate(row), bound.type, type));
  return typeof low === 'bigint' && typeof high === 'bigint' ? Number(high - low) + 1 : undefined;
}
