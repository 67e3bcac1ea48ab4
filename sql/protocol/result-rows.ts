import { assert } from '#kit/assert';
import { parseTime } from '#kit/sql/times';
import type { Row, Value } from '#kit/sql/value';
import { toText } from '#sql/values/convert';

import { encodeLength } from './payload';
import { INTEGER_BYTES, WIRE_TYPE, type WireColumn } from './result-columns';
import { encodeText } from './wire-text';

const NULL = Buffer.of(0xfb);

/** Encodes a row in the text protocol, which plain queries use. */
export function textRow(columns: readonly WireColumn[], row: Row): Buffer {
  const pieces: Uint8Array[] = [];
  for (const [i, column] of columns.entries()) {
    const value = row[i]!;
    if (value === null) pieces.push(NULL);
    else pieces.push(...withLength(value, column));
  }
  return Buffer.concat(pieces);
}

/** Encodes a row in the binary protocol, which prepared statements use. */
export function binaryRow(columns: readonly WireColumn[], row: Row): Buffer {
  // The first two bits of the NULL bitmap are reserved.
  const nulls = Buffer.alloc((columns.length + 9) >> 3);
  const pieces: Uint8Array[] = [Buffer.of(0), nulls];
  for (const [i, column] of columns.entries()) {
    const value = row[i]!;
    if (value === null) nulls[(i + 2) >> 3]! |= 1 << ((i + 2) & 7);
    else pieces.push(...binaryValue(value, column));
  }
  return Buffer.concat(pieces);
}

function withLength(value: Exclude<Value, null>, column: WireColumn): readonly Uint8Array[] {
  const bytes = bytesOfValue(value, column);
  return [encodeLength(bytes.length), bytes];
}

function bytesOfValue(value: Exclude<Value, null>, { code, length, type, characterSet }: WireColumn): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (code === WIRE_TYPE.bit) {
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeBigUInt64BE(value as bigint);
    return bytes.subarray(8 - Math.ceil(length / 8));
  }
  const text = toText(value, type);
  return encodeText(code === WIRE_TYPE.year ? text.padStart(length, '0') : text, characterSet);
}

function binaryValue(value: Exclude<Value, null>, column: WireColumn): readonly Uint8Array[] {
  const size = INTEGER_BYTES[column.code];
  if (size !== undefined) return [binaryInteger(value as bigint, size, column)];
  switch (column.code) {
    case WIRE_TYPE.float:
    case WIRE_TYPE.double: {
      const bytes = Buffer.allocUnsafe(8);
      const end =
        column.code === WIRE_TYPE.float ? bytes.writeFloatLE(Number(value)) : bytes.writeDoubleLE(Number(value));
      return [bytes.subarray(0, end)];
    }
    case WIRE_TYPE.date:
    case WIRE_TYPE.datetime:
    case WIRE_TYPE.timestamp:
      return [binaryDate(value as string)];
    case WIRE_TYPE.time:
      return [binaryTime(value as string)];
    default:
      return withLength(value, column);
  }
}

function binaryInteger(value: bigint, size: number, { type, code }: WireColumn): Buffer {
  const isUnsigned = type.isUnsigned === true || code === WIRE_TYPE.year;
  const cut = isUnsigned ? BigInt.asUintN(8 * size, value) : BigInt.asIntN(8 * size, value);
  assert(size === 8 || cut === value, 'an integer fits into the type of its result column');
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64LE(BigInt.asIntN(64, value));
  return bytes.subarray(0, size);
}

/** The fields at the end are left out if they are zero. So the zero date has no bytes. */
function binaryDate(text: string): Buffer {
  const [whole = '', fraction = ''] = text.split('.');
  const [year = 0, month = 0, day = 0, ...time] = whole.split(/[- :]/).map(Number);
  const microsecond = Number(fraction.padEnd(6, '0'));
  const length = microsecond > 0 ? 11 : time.some((field) => field > 0) ? 7 : year + month + day > 0 ? 4 : 0;
  const bytes = Buffer.alloc(12);
  bytes[0] = length;
  bytes.writeUInt16LE(year, 1);
  bytes.set([month, day, ...time], 3);
  bytes.writeUInt32LE(microsecond, 8);
  return bytes.subarray(0, 1 + length);
}

function binaryTime(text: string): Buffer {
  const us = parseTime(text) ?? 0;
  const seconds = Math.floor(Math.abs(us) / 1_000_000);
  const bytes = Buffer.alloc(13);
  bytes[0] = 12;
  bytes[1] = us < 0 ? 1 : 0;
  bytes.writeUInt32LE(Math.floor(seconds / 86_400), 2);
  bytes.set([Math.floor(seconds / 3_600) % 24, Math.floor(seconds / 60) % 60, seconds % 60], 6);
  bytes.writeUInt32LE(Math.abs(us) % 1_000_000, 9);
  return bytes;
}
