import { toText } from '#sql/values/convert';
import { parseDateTime } from '#sql/values/dates';
import type { ResultColumn } from '#sql/planner/planner';
import { parseTime } from '#kit/sql/times';
import type { Row, Value } from '#kit/sql/value';

import { encodeLength } from './payload';

const NULL = Buffer.of(0xfb);

function withLength(value: string | Uint8Array): Buffer {
  const bytes = Buffer.from(value as string);
  return Buffer.concat([encodeLength(bytes.length), bytes]);
}

/** Encodes a row in the text protocol, which plain queries use. */
export function textRow(columns: readonly ResultColumn[], row: Row): Buffer {
  return Buffer.concat(
    columns.map(({ type }, i) => {
      const value = row[i]!;
      return value === null ? NULL : withLength(value instanceof Uint8Array ? value : toText(value, type));
    }),
  );
}

/** Encodes a row in the binary protocol, which prepared statements use. */
export function binaryRow(columns: readonly ResultColumn[], row: Row): Buffer {
  // The first two bits of the NULL bitmap are reserved.
  const nulls = Buffer.alloc((columns.length + 9) >> 3);
  const pieces: Buffer[] = [Buffer.of(0), nulls];
  for (const [i, column] of columns.entries()) {
    const value = row[i]!;
    if (value === null) nulls[(i + 2) >> 3]! |= 1 << ((i + 2) & 7);
    else pieces.push(binaryValue(value, column));
  }
  return Buffer.concat(pieces);
}

function binaryValue(value: Exclude<Value, null>, { type }: ResultColumn): Buffer {
  const number = Buffer.allocUnsafe(8);
  switch (type.kind) {
    case 'integer':
      number.writeBigInt64LE(BigInt.asIntN(64, value as bigint));
      return number;
    case 'double':
      number.writeDoubleLE(value as number);
      return number;
    case 'date':
    case 'datetime':
      return binaryDate(value as string, type.kind === 'date');
    case 'time':
      return binaryTime(value as string);
    default:
      return withLength(value instanceof Uint8Array ? value : toText(value, type));
  }
}

function binaryDate(text: string, isDate: boolean): Buffer {
  const { year, month, day, hour, minute, second, microsecond } = parseDateTime(text)!;
  const length = isDate ? 4 : microsecond > 0 ? 11 : 7;
  const bytes = Buffer.alloc(12);
  bytes[0] = length;
  bytes.writeUInt16LE(year, 1);
  bytes.set([month, day, hour, minute, second], 3);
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
