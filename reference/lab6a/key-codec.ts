/**
 * Part 6a: values in keys. The store sorts keys by their bytes, and SQL sorts rows by their values.
 * This file makes both orders the same, so that the server can read an index in order, and a
 * condition such as `a > 5` becomes a range of keys.
 *
 * `kindOf` in `#kit/sql/column-type` tells you the kind of a type. `#kit/codec/uint64` and
 * `#kit/codec/memcomparable` have encodings that preserve order.
 */
import { bytesOf, concatBytes, textOf } from '#kit/bytes';
import { decodeBytes, encodeBytes } from '#kit/codec/memcomparable';
import { UINT64_BYTES, decodeUint64, encodeUint64 } from '#kit/codec/uint64';
import { type ColumnType, kindOf } from '#kit/sql/column-type';
import { Decimal, power } from '#kit/sql/decimal';
import type { Table } from '#kit/sql/table';
import { formatTime, parseTime } from '#kit/sql/times';
import type { Row, Value } from '#kit/sql/value';

const NULL_FLAG = Uint8Array.of(0);
const VALUE_FLAG = Uint8Array.of(1);
const SIGN = 2n ** 63n;

/**
 * Encodes a column's value, for use in a key.
 *
 * - The bytes of two values compare as SQL compares the values, whatever bytes follow them in the
 *   keys. NULL comes before all other values.
 * - Values that are equal in SQL have the same bytes, and different values have different bytes.
 * - `decodeKeyValue` gets the value back from the bytes.
 *
 * @param value NULL, or a value of the type
 *
 * @hint
 * Begin with a byte that tells NULL from a value. Make integers, times and decimals positive by
 * adding a constant, and write them with a fixed length. Set the first bit of a positive double,
 * and invert all bits of a negative one. Use `encodeBytes` for the other kinds.
 */
export function encodeKeyValue(value: Value, type: ColumnType): Uint8Array {
  return value === null ? NULL_FLAG : concatBytes(VALUE_FLAG, encodeNotNull(value, type));
}

function encodeNotNull(value: Exclude<Value, null>, type: ColumnType): Uint8Array {
  if (typeof value === 'bigint') return encodeUint64(type.isUnsigned ? value : value + SIGN);
  if (typeof value === 'number') return encodeDouble(value);
  if (value instanceof Decimal) return encodeDecimal(value, type.precision!);
  if (value instanceof Uint8Array) return encodeBytes(value);
  // Times can be negative, and have two or three digits for the hours.
  return kindOf(type) === 'time'
    ? encodeUint64(BigInt(parseTime(value)!) + SIGN)
    : encodeBytes(bytesOf(value));
}

/**
 * Encodes the values of some columns, one after the other, so that rows sort by the first column,
 * then by the second one, and so on.
 */
export function encodeColumns(table: Table, columnIds: readonly number[], row: Row): Uint8Array {
  return concatBytes(...columnIds.map((id) => encodeKeyValue(row[id]!, table.columns[id]!.type)));
}

/** A value, and what follows it in a key. */
export interface DecodedValue {
  readonly value: Value;
  /** The bytes after the value. */
  readonly rest: Uint8Array;
}

/** Decodes the value at the start of `bytes`: the inverse of `encodeKeyValue`. */
export function decodeKeyValue(bytes: Uint8Array, type: ColumnType): DecodedValue {
  const payload = bytes.subarray(1);
  if (bytes[0] === 0) return { value: null, rest: payload };
  const kind = kindOf(type);
  if (kind === 'text' || kind === 'binary' || kind === 'date' || kind === 'datetime') {
    const decoded = decodeBytes(payload);
    return { value: kind === 'binary' ? decoded.bytes : textOf(decoded.bytes), rest: decoded.rest };
  }
  const length = kind === 'decimal' ? decimalBytes(type.precision!) : UINT64_BYTES;
  return { value: decodeFixed(payload.subarray(0, length), type), rest: payload.subarray(length) };
}

function decodeFixed(bytes: Uint8Array, type: ColumnType): Value {
  const kind = kindOf(type);
  if (kind === 'decimal') return decodeDecimal(bytes, type);
  if (kind === 'double') return decodeDouble(bytes);
  const number = decodeUint64(bytes);
  if (kind === 'time') return formatTime(Number(number - SIGN), type.scale ?? 0);
  return type.isUnsigned ? number : number - SIGN;
}

/**
 * Positive numbers get the first bit, negative ones are inverted: then the order of the bytes is
 * that of the numbers.
 */
function encodeDouble(value: number): Uint8Array {
  const bytes = new Uint8Array(UINT64_BYTES);
  // There is one zero.
  new DataView(bytes.buffer).setFloat64(0, value === 0 ? 0 : value);
  if (bytes[0]! < 0x80) bytes[0]! |= 0x80;
  else for (const [i, byte] of bytes.entries()) bytes[i] = ~byte;
  return bytes;
}

function decodeDouble(encoded: Uint8Array): number {
  const bytes = encoded.slice();
  if (bytes[0]! >= 0x80) bytes[0]! &= 0x7f;
  else for (const [i, byte] of bytes.entries()) bytes[i] = ~byte;
  return new DataView(bytes.buffer).getFloat64(0);
}

/** Enough bytes for twice the greatest number: half of them stand for negative ones. */
function decimalBytes(precision: number): number {
  return Math.ceil((precision * Math.log2(10) + 1) / 8);
}

function encodeDecimal(value: Decimal, precision: number): Uint8Array {
  const hex = (value.unscaled + power(precision))
    .toString(16)
    .padStart(2 * decimalBytes(precision), '0');
  return Uint8Array.from({ length: hex.length / 2 }, (_, i) =>
    parseInt(hex.slice(2 * i, 2 * i + 2), 16),
  );
}

function decodeDecimal(bytes: Uint8Array, { precision, scale = 0 }: ColumnType): Decimal {
  let biased = 0n;
  for (const byte of bytes) biased = (biased << 8n) | BigInt(byte);
  return new Decimal(biased - power(precision!), scale);
}
