/** `CAST`, `CONVERT` and `COLLATE`. */
import { Decimal, power } from '#kit/sql/decimal';
import { sqlError, unsupported } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { digitsOf } from '#sql/values/common-type';
import { printBytes } from '#sql/values/character-sets';
import { BINARY_COLLATION, collationField, collationNamed, collationOf } from '#sql/values/collations';
import {
  convert,
  rejectTimeAsDate,
  textToParse,
  toBinary,
  toDecimal,
  toDouble,
  toInteger,
  toText,
} from '#sql/values/convert';
import { FLOAT_MAX } from '#sql/values/format-double';
import { type Json, asDouble, jsonOfValue, normalized, parseJson, printJson } from '#sql/values/json-text';
import { roundedSeconds } from '#sql/values/round-seconds';
import { Coercibility, DATE, type SqlType, isJson, isString, isTemporal } from '#sql/values/sql-type';

import type { SessionContext } from './compile-context';
import { type Expression, deriveExpression } from './expression';
import { integerType } from './integer-types';
import { incorrectDate, validated } from './invalid-values';
import { offsetAfter, textOfUnits, typeAsString } from './strings';
import { canWarn, checkedNumber, isParsedAsNumber, truncated, warn } from './warnings';

type Conversion = (value: Exclude<Value, null>) => Value;

const BYTES_MAX = 16 * 1024 * 1024;
const [SIGNED_MIN, SIGNED_MAX, UNSIGNED_MAX] = [-(2n ** 63n), 2n ** 63n - 1n, 2n ** 64n - 1n];

/**
 * A value that is out of range is clamped, and a text that is too long is truncated. Both give a warning.
 * @param length the maximum number of characters or bytes, or the precision of a decimal
 */
export function cast(given: Expression, to: SqlType, length: number | undefined, session: SessionContext): Expression {
  const operand = to.kind === 'date' || to.kind === 'datetime' ? asDate(given) : given;
  const source =
    to.kind === 'decimal' || to.kind === 'double'
      ? checkedNumber(operand, to, session)
      : validated(operand, to, session);
  const change = conversion(operand.type, to, length, session);
  const type = isString(to) ? typeOfString(to) : narrowed(to, operand.type);
  const found = deriveExpression(type, [source], (row) => {
    const value = source.evaluate(row);
    return value === null ? null : change(value);
  });
  // A store does not know the SQL mode.
  return roundsSeconds(to, session) && !found.isConstant ? { ...found, needsSession: true } : canWarn(found, session);
}

function roundsSeconds({ kind }: SqlType, session: SessionContext): boolean {
  return (kind === 'datetime' || kind === 'time') && session.hasMode?.('TIME_ROUND_FRACTIONAL') === true;
}

function typeOfString(to: SqlType): SqlType {
  const type = { ...to, coercibility: Coercibility.IMPLICIT };
  return isJson(to) ? { ...type, isNormalizedJson: true } : { ...type, hasCastCollation: true };
}

/** A short integer stays short, unless it can wrap around. */
function narrowed(to: SqlType, from: SqlType): SqlType {
  const canWrap = to.isUnsigned === true && from.isUnsigned !== true;
  return to.kind === 'integer' && !canWrap ? integerType(digitsOf(from), to.isUnsigned) : to;
}

/** An operand where a date is expected. A `YEAR` is a date whose month and day are 0. */
export function asDate(operand: Expression): Expression {
  rejectTimeAsDate(operand.type);
  if (operand.type.declared?.name !== 'year') return operand;
  return deriveExpression(DATE, [operand], (row) => {
    const year = operand.evaluate(row);
    return year === null ? null : `${toText(year, operand.type)}-00-00`;
  });
}

function conversion(from: SqlType, to: SqlType, length: number | undefined, session: SessionContext): Conversion {
  if (to.kind === 'integer') return castToInteger(from, to, session);
  if (to.kind === 'decimal') return castToDecimal(from, to.scale!, length ?? 10, session);
  if (to.kind === 'binary') return castToBytes(from, length, session);
  if (isJson(to)) return castToJson(from);
  if (to.kind === 'text') return castToText(from, to, length, session);
  if (to.declared?.name === 'float')
    return (value) => Math.fround(Math.max(-FLOAT_MAX, Math.min(FLOAT_MAX, toDouble(value, from))));
  if (!isTemporal(to)) return (value) => convert(value, from, to);
  const rounds = roundsSeconds(to, session);
  return (value) =>
    convert(rounds ? roundedSeconds(value, to) : value, from, to) ??
    warn(session, incorrectDate(value, to.kind === 'time' ? 'time' : 'datetime'));
}

function clamped(value: bigint, min: bigint, max: bigint): bigint {
  return value > max ? max : value < min ? min : value;
}

/** Integers and texts wrap around between signed and unsigned. Other numbers are rounded and clamped. */
function castToInteger(from: SqlType, { isUnsigned }: SqlType, session: SessionContext): Conversion {
  const wrapped = (number: bigint): bigint => (isUnsigned ? BigInt.asUintN(64, number) : BigInt.asIntN(64, number));
  if (isParsedAsNumber(from))
    return (value) => {
      const text = textToParse(value);
      const [all = '', sign = '', digits = '0'] = /^\s*([+-]?)0*(\d{1,21})/.exec(text) ?? [];
      const number = BigInt(sign + digits);
      const found = clamped(number, SIGNED_MIN, UNSIGNED_MAX);
      if (all === '' || found !== number || text.slice(all.length).trim() !== '')
        warn(session, truncated('INTEGER', text));
      return wrapped(found);
    };
  if (from.kind !== 'decimal' && from.kind !== 'double' && from.kind !== 'time')
    return (value) => wrapped(toInteger(value, from));
  return (value) => {
    const number = toInteger(value, from);
    const found = isUnsigned ? clamped(number, 0n, UNSIGNED_MAX) : clamped(number, SIGNED_MIN, SIGNED_MAX);
    if (found !== number)
      warn(session, sqlError('ER_DATA_OVERFLOW', `Got overflow when converting '${toText(value)}' to an integer`));
    return found;
  };
}

function castToDecimal(from: SqlType, scale: number, precision: number, session: SessionContext): Conversion {
  const max = power(precision) - 1n;
  return (value) => {
    const { unscaled } = toDecimal(value, from).round(scale);
    const found = clamped(unscaled, -max, max);
    if (found !== unscaled)
      warn(session, sqlError('ER_WARN_DATA_OUT_OF_RANGE', `Out of range value for DECIMAL(${precision},${scale})`));
    return new Decimal(found, scale);
  };
}

/** With a length, the result is padded with zero bytes. */
function castToBytes(from: SqlType, length: number | undefined, session: SessionContext): Conversion {
  if (length === undefined) return (value) => toBinary(value, from);
  if (length > BYTES_MAX) throw unsupported(`CAST AS BINARY with more than ${BYTES_MAX} bytes`);
  return (value) => {
    const bytes = toBinary(value, from);
    if (bytes.length > length) warn(session, truncated(`BINARY(${length})`, printBytes(bytes)));
    const padded = new Uint8Array(length);
    padded.set(bytes.subarray(0, length));
    return padded;
  };
}

/** A character that the character set does not have becomes `?`, and so does a byte that is no character. */
function castToText(from: SqlType, to: SqlType, length: number | undefined, session: SessionContext): Conversion {
  const set = collationOf(to).characterSet;
  const decode = (bytes: Uint8Array): string => {
    warn(
      session,
      sqlError('ER_INVALID_CHARACTER_STRING', `Invalid ${set.name} character string: '${printBytes(bytes, 32)}'`),
    );
    return decodeLeniently(bytes, set.bytesPerCharacterMax, set.decode);
  };
  const isBytes = typeAsString(from).kind === 'binary';
  return (value) => {
    const bytes = isBytes ? toBinary(value, from) : undefined;
    let text = bytes === undefined ? toText(value, from) : (set.decode(bytes) ?? decode(bytes));
    if (set.indexOfMissing(text) >= 0) {
      warn(session, sqlError('ER_CANNOT_CONVERT_CHARACTER', `Cannot convert a character to '${set.name}'`));
      text = set.decode(set.encode(text))!;
    }
    const end = length === undefined ? text.length : offsetAfter(text, length);
    if (end < text.length) warn(session, truncated(`CHAR(${length})`, text));
    return text.slice(0, end);
  };
}

/** The valid sequences of UTF-8 with one, two, three and four bytes: The Unicode Standard, table 3-7. */
const UTF8_SEQUENCES = [
  '[^\\x80-\\xff]',
  '[\\xc2-\\xdf][\\x80-\\xbf]',
  '(?:\\xe0[\\xa0-\\xbf]|\\xed[\\x80-\\x9f]|[\\xe1-\\xec\\xee\\xef][\\x80-\\xbf])[\\x80-\\xbf]',
  '(?:\\xf0[\\x90-\\xbf]|\\xf4[\\x80-\\x8f]|[\\xf1-\\xf3][\\x80-\\xbf])[\\x80-\\xbf]{2}',
];

function decodeLeniently(
  bytes: Uint8Array,
  lengthMax: number,
  decode: (bytes: Uint8Array) => string | undefined,
): string {
  const sequence = new RegExp(UTF8_SEQUENCES.slice(0, lengthMax).join('|'), 'y');
  const [units, repaired] = [textOfUnits(bytes), Uint8Array.from(bytes)];
  for (let at = 0; at < bytes.length;) {
    sequence.lastIndex = at;
    if (sequence.test(units)) at = sequence.lastIndex;
    else repaired[at++] = 0x3f;
  }
  return decode(repaired)!;
}

/** Only MySQL has this cast, so the result has MySQL's form. */
function castToJson(from: SqlType): Conversion {
  return (value) => {
    if (from.kind === 'binary') throw unsupported('CAST of bytes AS JSON: convert them to a text first');
    const json = parseJson(from.kind === 'integer' ? jsonOfValue(value, from) : toText(value, from));
    if (json === undefined || !isValidInMySql(json))
      throw sqlError('ER_INVALID_JSON_TEXT_IN_PARAM', 'Invalid JSON text in argument 1 to function cast_as_json');
    if (from.kind === 'double') return asDouble((value as number).toExponential());
    return printJson(from.kind === 'text' && !isJson(from) ? normalized(json, asDouble) : normalized(json));
  };
}

/** Unlike MariaDB, MySQL refuses a number beyond the range of a double, and a surrogate without its partner. */
function isValidInMySql(json: Json): boolean {
  if (typeof json !== 'string') return json.items.every(isValidInMySql) && (json.keys ?? []).every(isValidInMySql);
  if (json[0] !== '"') return Math.abs(Number(json)) !== Infinity;
  return !json.includes('\\u') || !/[\ud800-\udfff]/u.test(JSON.parse(json) as string);
}

/**
 * `operand COLLATE name`.
 * @throws SqlError ER_COLLATION_CHARSET_MISMATCH if the collation belongs to another character set
 */
export function collated(operand: Expression, name: string): Expression {
  const from = typeAsString(operand.type);
  const own = from.kind === 'binary' ? BINARY_COLLATION : collationOf(from);
  // The names of the collation of code points fit with either form of UTF-8. Stored views can have them.
  const collation =
    /^utf8mb[34]_(0900|nopad)_bin$/.test(name) && from.collation === undefined
      ? collationOf({})
      : collationNamed(name, isString(from) ? own.characterSet : undefined);
  const coercibility = Coercibility.EXPLICIT;
  const type: SqlType =
    collation === BINARY_COLLATION || from.kind === 'binary'
      ? { kind: 'binary', coercibility }
      : { kind: 'text', ...collationField(collation), coercibility };
  return deriveExpression(type, [operand], (row) => convert(operand.evaluate(row), operand.type, type));
}
