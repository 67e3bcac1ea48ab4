import type { ResultColumn } from '#sql/planner/planner';
import type { SqlType, TypeKind } from '#sql/values/sql-type';

import { UTF8 } from './handshake';
import { Payload } from './payload';

/** The codes by which MySQL's protocol identifies column types. */
export const WIRE_TYPE = {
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
  decimal: 246,
  text: 253,
} as const;

const TYPES: Readonly<Record<TypeKind, number>> = {
  null: WIRE_TYPE.null,
  integer: WIRE_TYPE.longLong,
  decimal: WIRE_TYPE.decimal,
  double: WIRE_TYPE.double,
  text: WIRE_TYPE.text,
  binary: WIRE_TYPE.text,
  date: WIRE_TYPE.date,
  datetime: WIRE_TYPE.datetime,
  time: WIRE_TYPE.time,
};

/** The maximum length of a value of each type, in characters. Clients use it as the display width of a column. */
const LENGTHS: Readonly<Record<TypeKind, number>> = {
  null: 0,
  integer: 21,
  decimal: 67,
  double: 23,
  text: 65_535,
  binary: 65_535,
  date: 10,
  datetime: 26,
  time: 17,
};

const BINARY_CHARACTER_SET = 63;
const FLAG = { unsigned: 32, binary: 128 } as const;
/**
 * The value of a column's `decimals` field that means "no fixed number of fractional digits". It is used for doubles.
 */
const ANY_DIGITS = 31;

export function columnDefinition({ name, type, table = '' }: ResultColumn, database: string): Buffer {
  const isText = type.kind === 'text';
  return new Payload()
    .text('def')
    .text(table === '' ? '' : database)
    .text(table)
    .text(table)
    .text(name)
    .text(name)
    .integer(12, 1)
    .integer(isText ? UTF8 : BINARY_CHARACTER_SET, 2)
    .integer(LENGTHS[type.kind], 4)
    .integer(TYPES[type.kind], 1)
    .integer((type.isUnsigned ? FLAG.unsigned : 0) | (isText ? 0 : FLAG.binary), 2)
    .integer(digitsOf(type), 1)
    .zeros(2)
    .toBuffer();
}

function digitsOf({ kind, scale = 0 }: SqlType): number {
  return kind === 'double' ? ANY_DIGITS : scale;
}
