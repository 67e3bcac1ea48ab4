import { SqlError } from '#kit/sql/errors';
import { type Expression, constant } from '#sql/expressions/expression';
import { Decimal } from '#kit/sql/decimal';
import { type DateTime, formatDateTime } from '#sql/values/dates';
import { BINARY, DOUBLE, INTEGER, NULL_TYPE, TEXT, UNSIGNED, decimalType } from '#sql/values/sql-type';
import { formatTime } from '#kit/sql/times';

import { PayloadReader } from './payload';
import { WIRE_TYPE } from './result-columns';

const UNSIGNED_FLAG = 0x80;

export interface ParameterType {
  readonly type: number;
  readonly isUnsigned: boolean;
}

export interface SentParameters {
  readonly values: readonly Expression[];
  /**
   * The types of the parameters. The caller must keep them, because the client sends them again only when they change.
   */
  readonly types: readonly ParameterType[];
}

/**
 * Reads the parameters of a prepared statement.
 * @param payload the payload of the execute command
 * @param known the types that the client sent last time
 * @param long the long values that the client has sent in advance, by parameter index
 */
export function readParameters(
  payload: Buffer,
  count: number,
  known: readonly ParameterType[],
  long: ReadonlyMap<number, Buffer>,
): SentParameters {
  if (count === 0) return { values: [], types: known };
  const reader = new PayloadReader(payload, 10);
  const nulls = reader.take((count + 7) >> 3);
  const hasTypes = reader.integer(1) === 1;
  const types = hasTypes
    ? Array.from({ length: count }, () => ({
        type: reader.integer(1),
        isUnsigned: reader.integer(1) === UNSIGNED_FLAG,
      }))
    : known;
  const values = Array.from({ length: count }, (_, i) => {
    const piece = long.get(i);
    if (piece !== undefined) return textParameter(piece);
    if ((nulls[i >> 3]! & (1 << (i & 7))) !== 0) return constant(null, NULL_TYPE);
    return parameter(reader, types[i]);
  });
  return { values, types };
}

function parameter(reader: PayloadReader, sent: ParameterType | undefined): Expression {
  if (sent === undefined)
    throw new SqlError(1210, 'HY000', 'Incorrect arguments to EXECUTE: the types of the parameters are missing');
  const integer = (bytes: 1 | 2 | 4 | 8): Expression => {
    const found = BigInt(`0x${Buffer.from(reader.take(bytes)).reverse().toString('hex')}`);
    return sent.isUnsigned ? constant(found, UNSIGNED) : constant(BigInt.asIntN(bytes * 8, found), INTEGER);
  };
  switch (sent.type) {
    case WIRE_TYPE.tiny:
      return integer(1);
    case WIRE_TYPE.short:
    case WIRE_TYPE.year:
      return integer(2);
    case WIRE_TYPE.long:
    case WIRE_TYPE.int24:
      return integer(4);
    case WIRE_TYPE.longLong:
      return integer(8);
    case WIRE_TYPE.float:
      return constant(reader.take(4).readFloatLE(), DOUBLE);
    case WIRE_TYPE.double:
      return constant(reader.take(8).readDoubleLE(), DOUBLE);
    case WIRE_TYPE.null:
      return constant(null, NULL_TYPE);
    case WIRE_TYPE.date:
    case WIRE_TYPE.datetime:
    case WIRE_TYPE.timestamp:
      return dateParameter(reader);
    case WIRE_TYPE.time:
      return timeParameter(reader);
    case 0:
    case WIRE_TYPE.decimal: {
      const value = Decimal.parse(reader.text().toString());
      return value === undefined ? constant(null, NULL_TYPE) : constant(value, decimalType(value.scale));
    }
    default:
      return textParameter(reader.text());
  }
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Clients send text and binary parameters alike. A value that is not valid UTF-8 is treated as binary. */
function textParameter(bytes: Buffer): Expression {
  try {
    return constant(decoder.decode(bytes), TEXT);
  } catch {
    return constant(new Uint8Array(bytes), BINARY);
  }
}

function dateParameter(reader: PayloadReader): Expression {
  const bytes = Buffer.concat([reader.take(reader.length()), Buffer.alloc(11)]);
  const [month, day, hour, minute, second] = bytes.subarray(2) as unknown as [number, number, number, number, number];
  const date: DateTime = {
    year: bytes.readUInt16LE(0),
    month,
    day,
    hour,
    minute,
    second,
    microsecond: bytes.readUInt32LE(7),
  };
  const scale = date.microsecond > 0 ? 6 : 0;
  return constant(formatDateTime(date, scale), { kind: 'datetime', scale });
}

function timeParameter(reader: PayloadReader): Expression {
  const bytes = Buffer.concat([reader.take(reader.length()), Buffer.alloc(12)]);
  const seconds = ((bytes.readUInt32LE(1) * 24 + bytes[5]!) * 60 + bytes[6]!) * 60 + bytes[7]!;
  const us = seconds * 1_000_000 + bytes.readUInt32LE(8);
  return constant(formatTime(bytes[0] === 1 ? -us : us, 6), { kind: 'time', scale: 6 });
}
