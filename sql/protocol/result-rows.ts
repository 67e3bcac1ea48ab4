import { assert } from '#kit/assert';
import { parseTime } from '#kit/sql/times';
import type { Row, Value } from '#kit/sql/value';
import { toText } from '#sql/values/convert';

import type { Payload } from './payload';
import { INTEGER_BYTES, WIRE_TYPE, type WireColumn } from './result-columns';
import { encodeText, isSentAsUtf8 } from './wire-text';

const NULL = 0xfb;

/** Writes a row in the text protocol, which plain queries use. */
export function textRow(payload: Payload, columns: readonly WireColumn[], row: Row): void {
  columns.forEach((column, i) => {
    const value = row[i]!;
    if (value === null) payload.integer(NULL, 1);
    else payload.text(shown(value, column));
  });
}

/** Writes a row in the binary protocol, which prepared statements use. */
export function binaryRow(payload: Payload, columns: readonly WireColumn[], row: Row): void {
  // The first two bits of the NULL bitmap are reserved.
  const nullsAt = payload.integer(0, 1).size;
  payload.zeros((columns.length + 9) >> 3);
  columns.forEach((column, i) => {
    const value = row[i]!;
    if (value === null) payload.setBit(nullsAt, i + 2);
    else addBinary(payload, value, column);
  });
}

/** The bytes of a value in the text protocol, or a text that stands for its UTF-8. */
function shown(value: Exclude<Value, null>, { code, length, type, characterSet }: WireColumn): Uint8Array | string {
  if (value instanceof Uint8Array) return value;
  if (code === WIRE_TYPE.bit) {
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeBigUInt64BE(value as bigint);
    return bytes.subarray(8 - Math.ceil(length / 8));
  }
  const text = code === WIRE_TYPE.year ? toText(value, type).padStart(length, '0') : toText(value, type);
  return isSentAsUtf8(characterSet) ? text : encodeText(text, characterSet);
}

function addBinary(payload: Payload, value: Exclude<Value, null>, column: WireColumn): Payload {
  const size = INTEGER_BYTES[column.code];
  if (size !== undefined) return payload.bigInteger(checkedInteger(value as bigint, size, column), size);
  switch (column.code) {
    case WIRE_TYPE.float:
      return payload.float(Number(value), 4);
    case WIRE_TYPE.double:
      return payload.float(Number(value), 8);
    case WIRE_TYPE.date:
    case WIRE_TYPE.datetime:
    case WIRE_TYPE.timestamp:
      return payload.bytes(binaryDate(value as string));
    case WIRE_TYPE.time:
      return payload.bytes(binaryTime(value as string));
    default:
      return payload.text(shown(value, column));
  }
}

function checkedInteger(value: bigint, size: number, { type, code }: WireColumn): bigint {
  const isUnsigned = type.isUnsigned === true || code === WIRE_TYPE.year;
  const cut = isUnsigned ? BigInt.asUintN(8 * size, value) : BigInt.asIntN(8 * size, value);
  assert(size === 8 || cut === value, 'an integer fits into the type of its result column');
  return value;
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
