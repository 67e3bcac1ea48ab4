import type { ColumnType, ValueKind } from '#kit/sql/column-type';
import { SCALE_MAX } from '#kit/sql/decimal';

export type TypeKind = 'null' | ValueKind;

/** The type of an expression. It is known before the statement runs. */
export interface SqlType {
  readonly kind: TypeKind;
  /** Integers: whether the range is 0 to 2^64 - 1. */
  readonly isUnsigned?: boolean;
  /**
   * The number of fractional digits. For a decimal, these are the digits after the point, and for a date with a time,
   * those of the seconds. For a double, they are the digits that are displayed; if the scale is missing, all digits are
   * displayed.
   */
  readonly scale?: number;
  /** A date with a time whose values have no fraction if it is zero, as `FROM_UNIXTIME` of a double. */
  readonly omitsZeroFraction?: boolean;
  /** Text: the name of the collation. Missing: `utf8mb4_0900_bin`. */
  readonly collation?: string;
  /** The type of the column, if the values are those of a column, unchanged. */
  readonly declared?: ColumnType;
  /** Text and bytes: see `Coercibility`. Missing: that of a literal. */
  readonly coercibility?: number;
  /** Whether the collation comes from `CAST` or `CONVERT`. It yields to that of a column if the two conflict. */
  readonly hasCastCollation?: boolean;
  /** Bytes that were written as `0x41` or `b'1'`. Beside a number, they are an unsigned integer. */
  readonly isHexLiteral?: boolean;
  /**
   * Whether the text is a result of `JSON_EXTRACT`. A conversion to a number then reads the JSON value in it: the JSON
   * string `"5"` becomes 5, and `true` becomes 1.
   */
  readonly isJsonPart?: boolean;
  /** Whether the JSON comes from `CAST` or `->`. Only MySQL has them, so functions of this value follow MySQL, too. */
  readonly isNormalizedJson?: boolean;
  /**
   * Set by `comparisonType` where a comparison converts differently: a value that is no date becomes the zero date, a
   * double is rounded to `scale`, and a text that is compared with JSON becomes a JSON string.
   */
  readonly isForComparison?: boolean;
}

/** If the operands of an operation have different collations, the one with the lowest coercibility is used. */
export const Coercibility = {
  /** `COLLATE` */
  EXPLICIT: 0,
  /** The result of operands whose collations conflict. */
  NONE: 1,
  /** Columns, user variables and `CAST`. */
  IMPLICIT: 2,
  /** `VERSION()` and similar functions. */
  SYSCONST: 3,
  /** Literals and parameters. */
  COERCIBLE: 4,
  NUMERIC: 5,
  IGNORABLE: 6,
} as const;

export const NULL_TYPE: SqlType = { kind: 'null' };
export const INTEGER: SqlType = { kind: 'integer' };
export const UNSIGNED: SqlType = { kind: 'integer', isUnsigned: true };
export const DOUBLE: SqlType = { kind: 'double' };
export const TEXT: SqlType = { kind: 'text' };
export const BINARY: SqlType = { kind: 'binary' };
export const DATE: SqlType = { kind: 'date' };
export const DATETIME: SqlType = { kind: 'datetime', scale: 0 };

export function decimalType(scale: number): SqlType {
  return { kind: 'decimal', scale: Math.min(scale, SCALE_MAX) };
}

/**
 * The type of a double that is computed from operands of these types. It has a fixed number of fractional digits only
 * if all operands have one.
 */
export function doubleResultType(types: readonly SqlType[], digitsOf: (scales: readonly number[]) => number): SqlType {
  const scales = types.flatMap((type) => (type.kind === 'integer' ? 0 : (type.scale ?? [])));
  return scales.length < types.length ? DOUBLE : { kind: 'double', scale: Math.min(SCALE_MAX, digitsOf(scales)) };
}

export function isTemporal({ kind }: SqlType): boolean {
  return kind === 'date' || kind === 'datetime' || kind === 'time';
}

export function isExact({ kind }: SqlType): boolean {
  return kind === 'integer' || kind === 'decimal';
}

export function isString({ kind }: SqlType): boolean {
  return kind === 'text' || kind === 'binary';
}

export function isJson({ declared }: SqlType): boolean {
  return declared?.name === 'json';
}

/** The type of JSON in an operation that compares it as a text or a number. Other types stay as they are. */
export function withoutJson(type: SqlType): SqlType {
  const { declared: _, ...text } = type;
  return isJson(type) ? { ...text, isJsonPart: true } : type;
}

/** Whether a number is unsigned. A decimal column has this only in its declaration. */
export function isUnsignedNumber({ isUnsigned, declared }: SqlType): boolean {
  return isUnsigned === true || declared?.isUnsigned === true;
}
