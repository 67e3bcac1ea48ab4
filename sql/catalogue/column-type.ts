import { type ColumnType, type ColumnTypeName, kindOf } from '#kit/sql/column-type';
import { Coercibility, type SqlType, decimalType } from '#sql/values/sql-type';

/** The width of each integer type, in bits. */
export const INTEGER_BITS: Readonly<Partial<Record<ColumnTypeName, number>>> = {
  tinyint: 8,
  smallint: 16,
  mediumint: 24,
  int: 32,
  bigint: 64,
};

type Range = readonly [min: bigint, max: bigint];

/** The signed and the unsigned range of each width up to 64 bits. Every insert needs them. */
const RANGES = Array.from({ length: 65 }, (_, bits): readonly [Range, Range] => {
  const count = 2n ** BigInt(bits);
  return [
    [-count / 2n, count / 2n - 1n],
    [0n, count - 1n],
  ];
});

/** The minimum and the maximum value of an integer type. */
export function integerRange({ name, length = 1, isUnsigned }: ColumnType): Range {
  if (name === 'year') return [0n, 2155n];
  return name === 'bit' ? RANGES[length]![1] : RANGES[INTEGER_BITS[name]!]![isUnsigned ? 1 : 0];
}

/** The maximum length of text and binary types that have no length of their own. In bytes. */
export const BYTES_MAX: Readonly<Partial<Record<ColumnTypeName, number>>> = {
  tinytext: 255,
  text: 65_535,
  mediumtext: 16_777_215,
  longtext: 4_294_967_295,
  json: 4_294_967_295,
  tinyblob: 255,
  blob: 65_535,
  mediumblob: 16_777_215,
  longblob: 4_294_967_295,
};

/** The type that a column's values have in expressions. */
export function valueTypeOf(declared: ColumnType): SqlType {
  const { name, scale, collation } = declared;
  const kind = kindOf(declared);
  switch (kind) {
    case 'integer':
      return {
        kind,
        ...((declared.isUnsigned || name === 'bit' || name === 'year') && { isUnsigned: true }),
        declared,
      };
    case 'decimal':
      return { ...decimalType(scale ?? 0), declared };
    case 'double':
      return { kind, ...(scale !== undefined && { scale }), declared };
    case 'datetime':
    case 'time':
      return { kind, scale: scale ?? 0, declared };
    case 'text':
    case 'binary':
      return { kind, ...(collation !== undefined && { collation }), coercibility: Coercibility.IMPLICIT, declared };
    case 'date':
      return { kind, declared };
  }
}

/** Prints a column type as `DESCRIBE` shows it: `int(11)`, `decimal(10,2) unsigned`, `enum('a','b')`. */
export function printColumnType(type: ColumnType): string {
  const size = sizeOf(type);
  const isUnsigned = type.isUnsigned === true && type.name !== 'bit' && type.name !== 'year';
  return `${type.name}${size === undefined ? '' : `(${size})`}${isUnsigned ? ' unsigned' : ''}`;
}

function sizeOf({ name, length, precision, scale = 0, members }: ColumnType): string | number | undefined {
  if (members !== undefined) return members.map(quoteMember).join(',');
  if (precision !== undefined) return `${precision},${scale}`;
  if (name === 'year') return 4;
  if (name === 'bit') return length ?? 1;
  return length ?? (scale > 0 ? scale : undefined);
}

const ESCAPES: Readonly<Record<string, string>> = { "'": "''", '\\': '\\\\', '\0': '\\0', '\n': '\\n', '\r': '\\r' };

function quoteMember(member: string): string {
  return `'${Array.from(member, (character) => ESCAPES[character] ?? character).join('')}'`;
}
