import { type ColumnType, type ColumnTypeName, kindOf } from '#kit/sql/column-type';
import { type SqlType, decimalType } from '#sql/values/sql-type';

/** The width of each integer type, in bits. */
export const INTEGER_BITS: Readonly<Partial<Record<ColumnTypeName, number>>> = {
  tinyint: 8,
  smallint: 16,
  mediumint: 24,
  int: 32,
  bigint: 64,
};

/** The minimum and the maximum value of an integer type. */
export function integerRange({ name, isUnsigned }: ColumnType): readonly [bigint, bigint] {
  const bits = BigInt(INTEGER_BITS[name]!);
  return isUnsigned ? [0n, 2n ** bits - 1n] : [-(2n ** (bits - 1n)), 2n ** (bits - 1n) - 1n];
}

/** The maximum length of text and binary types that have no length of their own. In bytes. */
export const BYTES_MAX: Readonly<Partial<Record<ColumnTypeName, number>>> = {
  tinytext: 255,
  text: 65_535,
  mediumtext: 16_777_215,
  longtext: 4_294_967_295,
  tinyblob: 255,
  blob: 65_535,
  mediumblob: 16_777_215,
  longblob: 4_294_967_295,
};

/** The type that a column's values have in expressions. */
export function valueTypeOf(type: ColumnType): SqlType {
  const { scale = 0, isUnsigned = false } = type;
  const kind = kindOf(type);
  switch (kind) {
    case 'integer':
      return { kind, ...(isUnsigned && { isUnsigned }) };
    case 'decimal':
      return decimalType(scale);
    case 'datetime':
    case 'time':
      return { kind, scale };
    default:
      return { kind };
  }
}

/** Prints a column type as `DESCRIBE` shows it: `int(11)`, `decimal(10,2) unsigned`. */
export function printColumnType({ name, length, precision, scale = 0, isUnsigned = false }: ColumnType): string {
  const size =
    precision !== undefined
      ? `(${precision},${scale})`
      : length !== undefined
        ? `(${length})`
        : scale > 0
          ? `(${scale})`
          : '';
  return `${name}${size}${isUnsigned ? ' unsigned' : ''}`;
}
