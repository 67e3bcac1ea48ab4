/** Converts values to the column types that hold text or bytes. */
import { bytesOf } from '#kit/bytes';
import { type ColumnType, kindOf } from '#kit/sql/column-type';
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { Column } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';
import { decodeWithRawBytes } from '#sql/parser/raw-bytes';
import { type CharacterSet, UTF8MB4, printBytes } from '#sql/values/character-sets';
import { collationOf } from '#sql/values/collations';
import { toBinary, toDouble, toText } from '#sql/values/convert';
import { type ColumnTarget, incorrectValue, throwOrWarn, tooLongAt, truncatedAt } from '#sql/values/conversion-errors';
import { parseJson, withoutDuplicateKeys } from '#sql/values/json-text';
import { type SqlType, isString, isTemporal } from '#sql/values/sql-type';

import { BYTES_MAX } from './column-type';

type NotNull = Exclude<Value, null>;

export function toStoredString(
  value: NotNull,
  from: SqlType,
  type: ColumnType,
  place: ColumnTarget,
): string | Uint8Array {
  if (kindOf(type) === 'binary') return fitBytes(toBinary(value, from), type, place);
  if (type.members !== undefined && !isString(from) && !isTemporal(from)) {
    // As in MariaDB, only an integer is exact.
    const number = typeof value === 'bigint' ? value : BigInt(Math.trunc(toDouble(value, from)));
    return membersOfNumber(number, type, place);
  }
  // `IGNORE` stores the empty text in an `ENUM`, although it is no member. It can be copied to another `ENUM`.
  if (value === '' && type.name === 'enum' && from.declared?.name === 'enum') return value;
  const { characterSet } = collationOf(type);
  const given = from.declared?.name === 'bit' ? toBinary(value, from) : value;
  if (type.members !== undefined) {
    const text = given instanceof Uint8Array ? (characterSet.decode(given) ?? printBytes(given)) : toText(given, from);
    return membersOfText(text, type, place);
  }
  const text = textIn(characterSet, given, from, place);
  if (type.name === 'json') return withoutDuplicateKeys(text);
  return fitText(type.name === 'char' ? withoutTrailingSpaces(text) : text, type, place);
}

function fitBytes(bytes: Uint8Array, type: ColumnType, place: ColumnTarget): Uint8Array {
  const max = type.length ?? BYTES_MAX[type.name]!;
  if (bytes.length > max) tooLong(place);
  else if (type.name !== 'binary') return bytes;
  const fitted = new Uint8Array(max);
  fitted.set(bytes.subarray(0, max));
  return fitted;
}

function tooLong(place: ColumnTarget): void {
  throwOrWarn(place.warn === undefined ? tooLongAt(place) : truncatedAt(place), place);
}

/** Rejects bytes that are not valid in the character set, and characters that it does not have. */
function textIn(set: CharacterSet, value: NotNull, from: SqlType, place: ColumnTarget): string {
  const text = value instanceof Uint8Array ? (set.decode(value) ?? decodeWithRawBytes(value)) : toText(value, from);
  const missing = set.indexOfMissing(text);
  if (missing < 0) return text;
  const valid = bytesOf(text.slice(0, missing)).length;
  const bytes = value instanceof Uint8Array ? value : bytesOf(text);
  throwOrWarn(
    incorrectValue('ER_TRUNCATED_WRONG_VALUE_FOR_FIELD', 'string', printBytes(bytes.subarray(valid), 6), place),
    place,
  );
  return set.decode(set.encode(text))!;
}

/** A regular expression would need quadratic time for a text with many spaces. */
function withoutTrailingSpaces(text: string): string {
  let end = text.length;
  while (text[end - 1] === ' ') end--;
  return text.slice(0, end);
}

/** `CHAR` and `VARCHAR` limit the characters, and the `TEXT` types the bytes. Spaces beyond the limit are dropped. */
function fitText(text: string, type: ColumnType, place: ColumnTarget): string {
  const countsUtf8 = type.length === undefined && collationOf(type).characterSet.bytesPerCharacterMax > 1;
  let room = type.length ?? BYTES_MAX[type.name]!;
  if (text.length * (countsUtf8 ? 3 : 1) <= room) return text;
  let end = 0;
  while (end < text.length) {
    const codePoint = text.codePointAt(end)!;
    room -= countsUtf8 ? utf8Length(codePoint) : 1;
    if (room < 0) break;
    end += codePoint > 0xffff ? 2 : 1;
  }
  if (withoutTrailingSpaces(text).length > end) tooLong(place);
  return type.name === 'char' ? withoutTrailingSpaces(text.slice(0, end)) : text.slice(0, end);
}

function utf8Length(codePoint: number): number {
  return codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : UTF8MB4.bytesPerCharacterMax;
}

/**
 * MariaDB implements JSON as a text with a check. So a value is tested after all columns of its row are converted, and
 * `IGNORE` skips the row.
 * @returns ER_CONSTRAINT_FAILED if a stored value is not valid in a `JSON` column
 */
export function invalidJson(value: Value, { name, type }: Pick<Column, 'name' | 'type'>): SqlError | undefined {
  if (type.name !== 'json' || value === null || parseJson(value as string) !== undefined) return undefined;
  return sqlError('ER_CONSTRAINT_FAILED', `CONSTRAINT \`${name}\` failed: the value is not valid JSON`);
}

/** If an `ENUM` has the member `''`, an invalid value would become that member. So even `IGNORE` does not store it. */
function reportNoMember({ name, members = [] }: ColumnType, place: ColumnTarget): void {
  if (name === 'enum' && members.includes('')) throw truncatedAt(place);
  throwOrWarn(truncatedAt(place), place);
}

/** An `ENUM` stores the empty text for a value that is no member. A `SET` leaves such a value out. */
function membersOfNumber(number: bigint, type: ColumnType, place: ColumnTarget): string {
  const { name, members = [] } = type;
  if (name === 'enum') {
    const member = members[Number(number) - 1];
    if (member === undefined) reportNoMember(type, place);
    return member ?? '';
  }
  if (number >> BigInt(members.length) !== 0n) throwOrWarn(truncatedAt(place), place);
  if (number < -(2n ** 63n) || number >= 2n ** 64n) return '';
  return members.filter((_, i) => ((number >> BigInt(i)) & 1n) === 1n).join(',');
}

/** A text is compared with the members by the column's collation. If it is none of them, it can be their number. */
function membersOfText(text: string, type: ColumnType, place: ColumnTarget): string {
  const { name, members = [] } = type;
  const { compare } = collationOf(type);
  const parts = name === 'enum' ? [text] : text === '' ? [] : text.split(',');
  const found = parts.map((part) => {
    const trimmed = withoutTrailingSpaces(part);
    return members.includes(trimmed) ? trimmed : members.find((member) => compare(member, trimmed) === 0);
  });
  if (found.includes(undefined)) {
    const number = memberNumberOf(text, type);
    if (number !== undefined) return membersOfNumber(number, type, place);
    reportNoMember(type, place);
  }
  return name === 'enum' ? (found[0] ?? '') : members.filter((member) => found.includes(member)).join(',');
}

/**
 * MariaDB reads at most 5 characters as the number of an `ENUM` member, and 21 as the bits of a `SET`. The number is
 * unsigned and has 64 bits, so `'-1'` has all bits set.
 */
function memberNumberOf(text: string, { name }: ColumnType): bigint | undefined {
  const [digits, lengthMax] = name === 'enum' ? [withoutTrailingSpaces(text), 5] : [text, 21];
  if (digits.length > lengthMax || !/^[ \t-\r]*[+-]?\d+$/.test(digits)) return undefined;
  const number = BigInt(digits);
  return (number < 0n ? -number : number) < 2n ** 64n ? BigInt.asUintN(64, number) : undefined;
}
