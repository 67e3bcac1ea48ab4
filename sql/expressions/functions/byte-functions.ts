/** Functions of the bytes of a value. The bytes of a text depend on its character set. */
import { md5, sha1 } from '@noble/hashes/legacy.js';

import { toHex } from '#kit/bytes';
import type { Value } from '#kit/sql/value';
import { coercibilityOf } from '#sql/values/coercibility';
import { BINARY_COLLATION, type Collation, collationOf } from '#sql/values/collations';
import { integerOfBytes, textToParse, toBinary, toDecimal, toDouble } from '#sql/values/convert';
import { BINARY, INTEGER, type SqlType, isExact } from '#sql/values/sql-type';

import { toIntegerArgument } from '../arithmetic';
import { constant, deriveExpression } from '../expression';
import { INT } from '../integer-types';
import { COERCIBLE_TEXT, offsetAfter, textOfUnits } from '../strings';
import { type SqlFunction, ofStrings, strict } from './define-function';

/** The digests are not those of `node:crypto`, because the debugger runs SQL nodes in a browser. */
function hash(digest: (message: Uint8Array) => Uint8Array): SqlFunction {
  return strict(['bytes'], COERCIBLE_TEXT, (bytes) => toHex(digest(bytes)));
}

const DIGITS = '0123456789ABCDEF';

function hexOfBytes(bytes: Uint8Array): string {
  const units = new Uint8Array(2 * bytes.length);
  for (let i = 0; i < bytes.length; i++) {
    units[2 * i] = DIGITS.charCodeAt(bytes[i]! >> 4);
    units[2 * i + 1] = DIGITS.charCodeAt(bytes[i]! & 15);
  }
  return textOfUnits(units);
}

function hexOfNumber(value: Exclude<Value, null>): string {
  const number = toDecimal(value).round(0).unscaled;
  const fits = typeof value === 'bigint' || (number < 2n ** 64n && toDouble(value) > -(2 ** 63));
  return BigInt.asUintN(64, fits ? number : -1n)
    .toString(16)
    .toUpperCase();
}

function unhex(value: Exclude<Value, null>): Uint8Array | null {
  const text = textToParse(value);
  if (/[^\da-f]/i.test(text)) return null;
  const digits = text.length % 2 === 0 ? text : `0${text}`;
  const digitAt = (i: number): number => (digits.charCodeAt(i) & 15) + (digits.charCodeAt(i) > 64 ? 9 : 0);
  return new Uint8Array(digits.length / 2).map((_, i) => 16 * digitAt(2 * i) + digitAt(2 * i + 1));
}

/** The bytes of an argument of `CHAR`: a 32-bit integer without its leading zero bytes. */
function bytesOfCode(code: bigint): Uint8Array {
  return unhex(BigInt.asUintN(32, code).toString(16))!;
}

function ofType(result: SqlType, read: (collation: Collation, type: SqlType) => Value): SqlFunction {
  return {
    count: [1, 1],
    call: ([operand]) =>
      constant(
        read(operand!.type.kind === 'text' ? collationOf(operand!.type) : BINARY_COLLATION, operand!.type),
        result,
      ),
  };
}

const length = strict(['bytes'], INT, (bytes) => BigInt(bytes.length));

export const BYTE_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  LENGTH: length,
  OCTET_LENGTH: length,
  BIT_LENGTH: strict(['bytes'], INTEGER, (bytes) => BigInt(8 * bytes.length)),
  ASCII: strict(['bytes'], INT, (bytes) => BigInt(bytes[0] ?? 0)),
  ORD: ofStrings(
    ['string'],
    INT,
    ({ type, write }) =>
      (text) =>
        integerOfBytes(toBinary(write(text.slice(0, offsetAfter(text, 1)))!, type)),
  ),
  CHAR: {
    count: [1, Infinity],
    call: (operands) =>
      deriveExpression(BINARY, operands, (row) => {
        const parts = operands.flatMap(({ evaluate, type }) => {
          const value = evaluate(row);
          return value === null ? [] : [...bytesOfCode(toIntegerArgument(value, type))];
        });
        return Uint8Array.from(parts);
      }),
  },
  HEX: {
    count: [1, 1],
    call(operands, session, name) {
      const { type } = operands[0]!;
      const isNumber = isExact(type) || type.kind === 'double';
      return (
        isNumber ? strict(['value'], COERCIBLE_TEXT, hexOfNumber) : strict(['bytes'], COERCIBLE_TEXT, hexOfBytes)
      ).call(operands, session, name);
    },
  },
  UNHEX: strict(['value'], BINARY, unhex),
  MD5: hash(md5),
  SHA: hash(sha1),
  SHA1: hash(sha1),
  CHARSET: ofType(COERCIBLE_TEXT, ({ characterSet }) => characterSet.name),
  COLLATION: ofType(COERCIBLE_TEXT, ({ name }) => name),
  COERCIBILITY: ofType(INT, (_, type) => BigInt(coercibilityOf(type))),
};
