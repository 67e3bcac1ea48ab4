import type { ColumnType, ColumnTypeName } from '#kit/sql/column-type';
import type { ColumnOrigin, ResultColumn } from '#sql/planner/planner';
import { characterLength, columnTypeOf, displayWidth, keyOf } from '#sql/introspection/column-info';
import type { SqlType, TypeKind } from '#sql/values/sql-type';

import { Payload } from './payload';
import { characterSetOfResult, encodeLabel, wireCharacterSet } from './wire-text';

/** The codes by which MySQL's protocol identifies column types. */
export const WIRE_TYPE = {
  oldDecimal: 0,
  tiny: 1,
  short: 2,
  long: 3,
  float: 4,
  double: 5,
  null: 6,
  timestamp: 7,
  longLong: 8,
  int24: 9,
  date: 10,
  time: 11,
  datetime: 12,
  year: 13,
  bit: 16,
  json: 245,
  decimal: 246,
  tinyBlob: 249,
  blob: 252,
  text: 253,
  fixedText: 254,
} as const;

/** The size of each integer type in the binary protocol. */
export const INTEGER_BYTES: Readonly<Partial<Record<number, 1 | 2 | 4 | 8>>> = {
  [WIRE_TYPE.tiny]: 1,
  [WIRE_TYPE.short]: 2,
  [WIRE_TYPE.year]: 2,
  [WIRE_TYPE.int24]: 4,
  [WIRE_TYPE.long]: 4,
  [WIRE_TYPE.longLong]: 8,
};

const CODES: Readonly<Record<ColumnTypeName, number>> = {
  tinyint: WIRE_TYPE.tiny,
  smallint: WIRE_TYPE.short,
  mediumint: WIRE_TYPE.int24,
  int: WIRE_TYPE.long,
  bigint: WIRE_TYPE.longLong,
  year: WIRE_TYPE.year,
  bit: WIRE_TYPE.bit,
  decimal: WIRE_TYPE.decimal,
  float: WIRE_TYPE.float,
  double: WIRE_TYPE.double,
  char: WIRE_TYPE.fixedText,
  varchar: WIRE_TYPE.text,
  tinytext: WIRE_TYPE.blob,
  text: WIRE_TYPE.blob,
  mediumtext: WIRE_TYPE.blob,
  longtext: WIRE_TYPE.blob,
  enum: WIRE_TYPE.fixedText,
  set: WIRE_TYPE.fixedText,
  json: WIRE_TYPE.json,
  binary: WIRE_TYPE.fixedText,
  varbinary: WIRE_TYPE.text,
  tinyblob: WIRE_TYPE.blob,
  blob: WIRE_TYPE.blob,
  mediumblob: WIRE_TYPE.blob,
  longblob: WIRE_TYPE.blob,
  date: WIRE_TYPE.date,
  datetime: WIRE_TYPE.datetime,
  timestamp: WIRE_TYPE.timestamp,
  time: WIRE_TYPE.time,
};

const FLAG = {
  notNull: 0x1,
  primaryKey: 0x2,
  uniqueKey: 0x4,
  multipleKey: 0x8,
  blob: 0x10,
  unsigned: 0x20,
  zeroFill: 0x40,
  binary: 0x80,
  enum: 0x100,
  autoIncrement: 0x200,
  set: 0x800,
  noDefault: 0x1000,
  updatesToNow: 0x2000,
  partOfKey: 0x4000,
} as const;

const FLAGS_OF_TYPE: Readonly<Partial<Record<ColumnTypeName, number>>> = {
  year: FLAG.unsigned | FLAG.zeroFill,
  bit: FLAG.unsigned,
  enum: FLAG.enum,
  set: FLAG.set,
  json: FLAG.blob,
  timestamp: FLAG.unsigned,
};

const FLAGS_OF_KEY = { PRI: FLAG.primaryKey, UNI: FLAG.uniqueKey, MUL: FLAG.multipleKey, '': 0 } as const;

/** The kinds whose columns have the binary flag. Text never has it, because some drivers would return bytes. */
const BINARY_KINDS: ReadonlySet<TypeKind> = new Set(['binary', 'date', 'datetime', 'time']);

/** The value of a column's `decimals` field that means "no fixed number of fractional digits". */
const ANY_DIGITS = 31;
const LENGTH_MAX = 0xffffffff;

/** A result column as one connection sends it. */
export interface WireColumn {
  readonly type: SqlType;
  readonly code: number;
  /** The maximum length of a value as text, in bytes. For `BIT`, in bits. */
  readonly length: number;
  /** The character set in which the values are sent. */
  readonly characterSet: string;
  /** The payload of the packet that describes the column. */
  readonly definition: Buffer;
}

/** @param results the character set of the connection's results, if it has one */
export function wireColumn(column: ResultColumn, results: string | undefined): WireColumn {
  const { name, type, table = '', origin } = column;
  const stored = columnTypeOf(type);
  const code = type.kind === 'null' ? WIRE_TYPE.null : CODES[stored.name];
  const characterSet = type.kind === 'text' ? characterSetOfResult(type, results) : 'binary';
  const { id, bytesMax } = wireCharacterSet(results === 'binary' ? results : characterSet);
  const length = Math.min(LENGTH_MAX, (characterLength(stored) ?? displayWidth(stored)) * bytesMax);
  const names = [origin?.table.database, table, origin?.table.name, name, origin?.table.columns[origin.column]!.name];
  const definition = new Payload().text('def');
  for (const text of names) definition.text(encodeLabel(text ?? '', results));
  definition
    .integer(12, 1)
    .integer(id, 2)
    .integer(length, 4)
    .integer(code, 1)
    .integer(flagsOf(column, stored, code), 2)
    .integer(type.scale ?? (type.kind === 'double' ? ANY_DIGITS : 0), 1)
    .zeros(2);
  return { type, code, length, characterSet, definition: definition.toBuffer() };
}

function flagsOf({ type, origin, isNotNull }: ResultColumn, { name }: ColumnType, code: number): number {
  let flags = FLAGS_OF_TYPE[name] ?? 0;
  if (isNotNull) flags |= FLAG.notNull;
  if (type.isUnsigned || type.declared?.isUnsigned) flags |= FLAG.unsigned;
  if (code === WIRE_TYPE.blob) flags |= FLAG.blob;
  const isComputed = origin === undefined;
  if (BINARY_KINDS.has(type.kind) || (isComputed && type.kind !== 'text')) flags |= FLAG.binary;
  if (!isComputed) flags |= flagsOfOrigin(origin);
  return flags;
}

function flagsOfOrigin({ table, column: id }: ColumnOrigin): number {
  const column = table.columns[id]!;
  const isInKey = table.primaryKey.includes(id) || table.indexes.some(({ columns }) => columns.includes(id));
  const hasDefault = column.isNullable || column.default !== undefined || column.defaultsToNow;
  let flags = 0;
  if (isInKey) flags |= FLAG.partOfKey | FLAGS_OF_KEY[keyOf(table, id)];
  if (column.isAutoIncrement) flags |= FLAG.autoIncrement;
  else if (!hasDefault) flags |= FLAG.noDefault;
  if (column.updatesToNow) flags |= FLAG.updatesToNow;
  return flags;
}
