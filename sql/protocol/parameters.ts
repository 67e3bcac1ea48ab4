import { isUtf8 } from 'node:buffer';

import { SqlError, sqlError } from '#kit/sql/errors';
import { TIME_MAX_US, formatTime } from '#kit/sql/times';
import { type Expression, constant } from '#sql/expressions/expression';
import type { MemoryAccount } from '#sql/limits/memory-pool';
import type { TextSettings } from '#sql/parser/lexer';
import { decimalLiteral, incorrectLiteral, textLiteral } from '#sql/parser/parse-literal';
import { decodeStatement } from '#sql/parser/raw-bytes';
import { PACKET_BYTES_MAX } from '#sql/session/variables';
import { isValidDate, splitNumber } from '#sql/values/convert';
import { type DateTime, formatDate, formatDateTime } from '#sql/values/dates';
import { BINARY, DATE, DOUBLE, INTEGER, NULL_TYPE, UNSIGNED } from '#sql/values/sql-type';

import { PayloadReader } from './payload';
import { INTEGER_BYTES, WIRE_TYPE } from './result-columns';

const UNSIGNED_FLAG = 0x80;
/** The offset of the parameters in the execute command. The id of the statement and flags precede them. */
const PARAMETERS_AT = 10;
/** The memory of a piece of a long value, besides its bytes. */
const PIECE_BYTES = 256;
/** The time from the first piece to the execution. Otherwise an idle session could keep the memory of all others. */
const LONG_DATA_MS = 10 * 60_000;

interface ParameterType {
  readonly type: number;
  readonly isUnsigned: boolean;
}

/** The parameters of one prepared statement. */
export class Parameters {
  /** Two bytes per parameter: its type and its flags. The client sends them again only when they change. */
  private types: Uint8Array | undefined;
  /** The pieces of the long values that the client has sent in advance, by parameter index. */
  private readonly long = new Map<number, Uint8Array[]>();
  /** The length of the long values together. */
  longBytes = 0;
  /** What the pieces have taken from `memory`. */
  private takenBytes = 0;
  /** The command that sends a piece has no response, so its error waits for the execution. */
  private error: SqlError | undefined;
  private deadline: NodeJS.Timeout | undefined;

  constructor(
    private readonly count: number,
    private readonly memory: MemoryAccount,
  ) {}

  addPiece(index: number, piece: Buffer): void {
    if (this.error !== undefined) return;
    try {
      this.keep(index, piece);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.fail(error);
    }
  }

  private fail(error: SqlError): void {
    this.reset();
    this.error = error;
  }

  private keep(index: number, piece: Buffer): void {
    if (index >= this.count) throw incorrectArguments(`there is no parameter ${index + 1}`);
    this.longBytes += piece.length;
    if (this.longBytes > PACKET_BYTES_MAX)
      throw sqlError('ER_NET_PACKET_TOO_LARGE', "The parameters are longer than 'max_allowed_packet' bytes");
    this.memory.take(PIECE_BYTES + piece.length);
    this.takenBytes += PIECE_BYTES + piece.length;
    this.deadline ??= setTimeout(() => this.fail(notExecuted()), LONG_DATA_MS).unref();

    if (!this.long.has(index)) this.long.set(index, []);
    // The piece is copied, because it can be a small part of the socket's buffer.
    this.long.get(index)!.push(new Uint8Array(piece));
  }

  reset(): void {
    if (this.long.size > 0) this.long.clear();
    clearTimeout(this.deadline);
    this.deadline = undefined;
    this.memory.adjust(-this.takenBytes);
    this.takenBytes = 0;
    this.longBytes = 0;
    this.error = undefined;
  }

  /** Reads the values from the payload of an execute command. The long values count for this execution only. */
  read(payload: Buffer, settings: TextSettings): readonly Expression[] {
    try {
      if (this.error !== undefined) throw this.error;
      return this.count === 0 ? [] : this.values(new PayloadReader(payload, PARAMETERS_AT), settings);
    } finally {
      this.reset();
    }
  }

  private values(reader: PayloadReader, settings: TextSettings): readonly Expression[] {
    const nulls = reader.take((this.count + 7) >> 3);
    if (reader.integer(1) === 1) {
      const sent = reader.take(2 * this.count);
      this.types ??= new Uint8Array(sent.length);
      this.types.set(sent);
    }
    const { types } = this;
    const values: Expression[] = [];
    for (let i = 0; i < this.count; i++) {
      const sent = types && { type: types[2 * i]!, isUnsigned: (types[2 * i + 1]! & UNSIGNED_FLAG) !== 0 };
      const pieces = this.long.get(i);
      if (pieces === undefined && (nulls[i >> 3]! & (1 << (i & 7))) !== 0) values.push(constant(null, NULL_TYPE));
      else if (sent === undefined) throw incorrectArguments('the types of the parameters are missing');
      else if (pieces === undefined) values.push(parameter(reader, sent, settings));
      else values.push(stringParameter(Buffer.concat(pieces), sent, settings));
    }
    return values;
  }
}

function notExecuted(): SqlError {
  const reason = `the statement was not executed within ${LONG_DATA_MS / 60_000} minutes after its long data`;
  return sqlError('ER_NET_READ_INTERRUPTED', `Got timeout reading communication packets: ${reason}`);
}

function incorrectArguments(reason: string): SqlError {
  return sqlError('ER_WRONG_ARGUMENTS', `Incorrect arguments to EXECUTE: ${reason}`);
}

function parameter(reader: PayloadReader, sent: ParameterType, settings: TextSettings): Expression {
  const size = INTEGER_BYTES[sent.type];
  if (size !== undefined) {
    const found = size === 8 ? reader.bigInteger() : BigInt(reader.integer(size));
    return sent.isUnsigned ? constant(found, UNSIGNED) : constant(BigInt.asIntN(size * 8, found), INTEGER);
  }
  switch (sent.type) {
    case WIRE_TYPE.float:
      return doubleParameter(reader.take(4).readFloatLE());
    case WIRE_TYPE.double:
      return doubleParameter(reader.take(8).readDoubleLE());
    case WIRE_TYPE.null:
      return constant(null, NULL_TYPE);
    case WIRE_TYPE.date:
    case WIRE_TYPE.datetime:
    case WIRE_TYPE.timestamp:
      return dateParameter(reader, sent.type === WIRE_TYPE.date);
    case WIRE_TYPE.time:
      return timeParameter(reader);
    case WIRE_TYPE.oldDecimal:
    case WIRE_TYPE.decimal:
      return decimalParameter(reader.text().toString('latin1'));
    default:
      return stringParameter(reader.text(), sent, settings);
  }
}

function doubleParameter(value: number): Expression {
  if (!Number.isFinite(value)) throw incorrectArguments(`SQL has no number ${value}`);
  return constant(value, DOUBLE);
}

function decimalParameter(text: string): Expression {
  if (text === '' || splitNumber(text)[0] !== text) throw incorrectArguments(`'${text.slice(0, 80)}' is no decimal`);
  const { value, type } = decimalLiteral(text);
  return constant(value, type);
}

/** Some clients send bytes with the type of text. As in a literal, they stay bytes if they are no valid text. */
function stringParameter(bytes: Buffer, sent: ParameterType, settings: TextSettings): Expression {
  const isBlob = sent.type >= WIRE_TYPE.tinyBlob && sent.type <= WIRE_TYPE.blob;
  if (isBlob || (settings.characterSet !== 'latin1' && !isUtf8(bytes))) return constant(new Uint8Array(bytes), BINARY);
  const { value, type } = textLiteral(decodeStatement(bytes, settings.characterSet), settings);
  return constant(value, type);
}

function dateParameter(reader: PayloadReader, isDate: boolean): Expression {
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
  const text = isDate ? formatDate(date) : formatDateTime(date, scale);
  if (!isValidDate(text) || (!isDate && date.microsecond >= 1_000_000))
    throw incorrectLiteral(isDate ? 'DATE' : 'DATETIME', text);
  return constant(text, isDate ? DATE : { kind: 'datetime', scale });
}

function timeParameter(reader: PayloadReader): Expression {
  const bytes = Buffer.concat([reader.take(reader.length()), Buffer.alloc(12)]);
  const hours = bytes.readUInt32LE(1) * 24 + bytes[5]!;
  const [minute, second, microsecond] = [bytes[6]!, bytes[7]!, bytes.readUInt32LE(8)];
  const wholeUs = ((hours * 60 + minute) * 60 + second) * 1_000_000;
  if (wholeUs > TIME_MAX_US || minute > 59 || second > 59 || microsecond >= 1_000_000)
    throw incorrectLiteral('TIME', `${hours}:${minute}:${second}.${String(microsecond).padStart(6, '0')}`);
  const us = wholeUs + microsecond;
  const scale = microsecond > 0 ? 6 : 0;
  return constant(formatTime(bytes[0] === 1 ? -us : us, scale), { kind: 'time', scale });
}
