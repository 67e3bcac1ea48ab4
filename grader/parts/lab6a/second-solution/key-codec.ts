// Encodes values so that their bytes sort as SQL sorts them.
import { assert } from '#kit/assert';
import { bytesOf, concatBytes, textOf } from '#kit/bytes';
import { type ColumnType, kindOf } from '#kit/sql/column-type';
import { Decimal } from '#kit/sql/decimal';
import type { Table } from '#kit/sql/table';
import { formatTime, parseTime } from '#kit/sql/times';
import type { Row, Value } from '#kit/sql/value';

// Choice: the page prescribes the order, not the bytes. The two markers are the highest bytes, and nothing has a fixed
// length.
const NULL = 0xfe;
const PRESENT = 0xff;

/** The first byte of a number is this one, plus the number of its bytes; minus, if it is negative. */
const ZERO = 0x80;

/** A string of bytes ends with `END`. Within it, `END` and `ESCAPE` are written as `ESCAPE` and the byte plus 1. */
const END = 0;
const ESCAPE = 1;

export interface DecodedValue {
  readonly value: Value;
  readonly rest: Uint8Array;
}

export function encodeKeyValue(value: Value, type: ColumnType): Uint8Array {
  return value === null ? Uint8Array.of(NULL) : concatBytes(Uint8Array.of(PRESENT), encodePresent(value, type));
}

function encodePresent(value: NonNullable<Value>, type: ColumnType): Uint8Array {
  if (typeof value === 'bigint') return encodeInteger(value);
  if (typeof value === 'number') return encodeInteger(rankOfDouble(value));
  if (value instanceof Decimal) return encodeInteger(value.round(type.scale ?? 0).unscaled);
  if (typeof value !== 'string') return encodeString(value);
  if (kindOf(type) !== 'time') return encodeString(bytesOf(value));
  const microseconds = parseTime(value);
  assert(microseconds !== undefined, `"${value}" is not a time`);
  return encodeInteger(BigInt(microseconds));
}

export function encodeColumns(table: Table, columnIds: readonly number[], row: Row): Uint8Array {
  const pieces = columnIds.map((id) => {
    const column = table.columns[id];
    assert(column !== undefined, `table ${table.name} has no column ${id}`);
    return encodeKeyValue(row[id] ?? null, column.type);
  });
  return concatBytes(...pieces);
}

export function decodeKeyValue(bytes: Uint8Array, type: ColumnType): DecodedValue {
  const body = bytes.subarray(1);
  if (bytes[0] === NULL) return { value: null, rest: body };
  switch (kindOf(type)) {
    case 'integer':
      return decodeInteger(body, (integer) => integer);
    case 'decimal':
      return decodeInteger(body, (unscaled) => new Decimal(unscaled, type.scale ?? 0));
    case 'double':
      return decodeInteger(body, doubleOfRank);
    case 'time':
      return decodeInteger(body, (microseconds) => formatTime(Number(microseconds), type.scale ?? 0));
    case 'binary':
      return decodeString(body, (binary) => binary);
    default:
      return decodeString(body, textOf);
  }
}

function encodeInteger(integer: bigint): Uint8Array {
  const isNegative = integer < 0n;
  const digits: number[] = [];
  for (let left = isNegative ? -integer : integer; left > 0n; left >>= 8n) digits.unshift(Number(left & 0xffn));
  if (isNegative) return Uint8Array.of(ZERO - digits.length, ...digits.map((digit) => 0xff - digit));
  return Uint8Array.of(ZERO + digits.length, ...digits);
}

function decodeInteger(bytes: Uint8Array, valueOf: (integer: bigint) => Value): DecodedValue {
  const signedLength = (bytes[0] ?? ZERO) - ZERO;
  const end = 1 + Math.abs(signedLength);
  const offset = signedLength < 0 ? 0xff : 0;
  const integer = bytes.subarray(1, end).reduce((sum, digit) => sum * 256n + BigInt(digit - offset), 0n);
  return { value: valueOf(integer), rest: bytes.subarray(end) };
}

/** The bits of the magnitude, with the sign of the double. They sort as doubles do, and both zeros have the rank 0. */
function rankOfDouble(double: number): bigint {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, Math.abs(double));
  return double < 0 ? -view.getBigUint64(0) : view.getBigUint64(0);
}

function doubleOfRank(rank: bigint): number {
  const view = new DataView(new ArrayBuffer(8));
  view.setBigUint64(0, rank < 0n ? -rank : rank);
  return rank < 0n ? -view.getFloat64(0) : view.getFloat64(0);
}

function encodeString(bytes: Uint8Array): Uint8Array {
  return Uint8Array.from([...Array.from(bytes).flatMap((byte) => (byte <= ESCAPE ? [ESCAPE, byte + 1] : byte)), END]);
}

function decodeString(bytes: Uint8Array, valueOf: (plain: Uint8Array) => Value): DecodedValue {
  const end = bytes.indexOf(END);
  assert(end >= 0, 'a string in a key has no end');
  const plain: number[] = [];
  let isEscaped = false;
  for (const byte of bytes.subarray(0, end)) {
    if (isEscaped) plain.push(byte - 1);
    else if (byte !== ESCAPE) plain.push(byte);
    isEscaped = !isEscaped && byte === ESCAPE;
  }
  return { value: valueOf(Uint8Array.from(plain)), rest: bytes.subarray(end + 1) };
}
