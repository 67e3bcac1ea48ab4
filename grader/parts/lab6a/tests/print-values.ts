import { equalBytes, printBytes, toHex } from '#kit/bytes';
import type { ColumnType } from '#kit/sql/column-type';
import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';

/**
 * Longer values are abbreviated. No indexed column is that long, so indexed values can be compared by their printed
 * texts.
 */
export const PRINTED_LENGTH_MAX = 4_096;

/** Formats a value as an SQL literal, and adds its kind if the literal is ambiguous. */
export function printValue(value: Value | undefined): string {
  if (value === undefined) return 'no value';
  if (value === null) return 'NULL';
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'number') return `${Object.is(value, -0) ? '-0' : value} (double)`;
  if (value instanceof Decimal) return `${value.toString()} (decimal)`;
  if ((typeof value === 'string' || value instanceof Uint8Array) && value.length > PRINTED_LENGTH_MAX)
    return `${printValue(value.slice(0, 8))} … ${printValue(value.slice(-8))} (length ${value.length})`;
  if (value instanceof Uint8Array) return `X'${toHex(value)}'`;
  return typeof value === 'string' ? printText(value) : `an invalid value: ${typeof value}`;
}

/** Formats a text, showing invisible characters as code points. */
function printText(text: string): string {
  return JSON.stringify(text).replace(/\p{C}/gu, (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`);
}

/** Of a wider row, only both ends are printed. */
const PRINTED_COLUMNS_MAX = 12;

export function printRow(row: readonly (Value | undefined)[]): string {
  const print = (values: typeof row): string => Array.from(values, printValue).join(', ');
  if (row.length <= PRINTED_COLUMNS_MAX) return `(${print(row)})`;
  const half = PRINTED_COLUMNS_MAX / 2;
  return `(${print(row.slice(0, half))}, … ${row.length - PRINTED_COLUMNS_MAX} more …, ${print(row.slice(-half))})`;
}

export function printType(type: ColumnType): string {
  const sign = type.isUnsigned ? ' UNSIGNED' : '';
  return `${type.name.toUpperCase()}${printSize(type)}${sign}`;
}

function printSize({ length, precision, scale }: ColumnType): string {
  if (precision !== undefined) return `(${precision},${scale ?? 0})`;
  if (length !== undefined) return `(${length})`;
  if (scale !== undefined) return `(${scale})`;
  return '';
}

/** Formats a key in hexadecimal, because keys are rarely readable as text. */
export function printKey(bytes: unknown): string {
  if (!(bytes instanceof Uint8Array)) return `no bytes but ${typeof bytes}`;
  return bytes.length > 60 ? printBytes(bytes) : `0x${toHex(bytes)}`;
}

/** Whether two values are the same, also in their kind. Unlike in SQL, NULL is the same as NULL. */
export function isSameValue(left: Value | undefined, right: Value | undefined): boolean {
  if (left instanceof Uint8Array && right instanceof Uint8Array) return equalBytes(left, right);
  if (left instanceof Decimal && right instanceof Decimal) return left.toString() === right.toString();
  return Object.is(left, right);
}

/** A row as it is stored, with `undefined` for a dropped column. */
export type Columns = readonly (Value | undefined)[];

/** The id of the first column in which two rows differ. A row may be shorter if its last columns were dropped. */
export function firstDifferentColumn(left: Columns, right: Columns): number | undefined {
  return (left.length > right.length ? left : right).keys().find((id) => !isSameValue(left[id], right[id]));
}
