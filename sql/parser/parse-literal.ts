import { Decimal } from '#kit/sql/decimal';
import { type SqlError, sqlError } from '#kit/sql/errors';
import {
  type CharacterSet,
  UTF8MB3,
  UTF8MB4,
  characterSetNamed,
  decodeOrThrow,
  isCharacterSetName,
  resolveUtf8,
} from '#sql/values/character-sets';
import {
  BINARY_COLLATION,
  type Collation,
  collationField,
  collationOf,
  defaultCollationOf,
  exactCollationOf,
} from '#sql/values/collations';
import { isValidDate, isValidTime, toDate, toDateTime, toTime } from '#sql/values/convert';
import { beginsWithDate, fractionDigits, hasTimeOfDay } from '#sql/values/parse-temporal';
import { BINARY, DOUBLE, INTEGER, NULL_TYPE, type SqlType, TEXT, UNSIGNED, decimalType } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

import type { ExpressionNode } from './ast';
import type { TextSettings } from './lexer';
import { bytesAsSent, hasRawBytes } from './raw-bytes';
import type { TokenStream } from './token-stream';

type Literal = Extract<ExpressionNode, { kind: 'literal' }>;

const HEX_LITERAL: SqlType = { kind: 'binary', isHexLiteral: true };
/** MariaDB takes an integer of at most 9 digits for an `INT`. The index is the number of digits. */
const SHORT_INTEGERS = Array.from({ length: 10 }, (_, length): SqlType => ({
  ...INTEGER,
  declared: { name: 'int', length },
}));

function literal(value: Value, type: SqlType): Literal {
  return { kind: 'literal', value, type };
}

/** @returns `undefined` if no literal comes next */
export function parseLiteral(tokens: TokenStream): ExpressionNode | undefined {
  const { kind, word, text, at, end } = tokens.next;
  if (kind === 'number') return numberLiteral(tokens.take().text);
  if (kind === 'text')
    return tokens.next.bytes !== undefined && standsForBytes(text, tokens.settings)
      ? literal(tokens.bytes(), BINARY)
      : textLiteral(tokens.rawText(), tokens.settings);
  // In MariaDB, `x'41'` is only bytes. `0x41` and `b'1'` can also be numbers.
  if (kind === 'hex') return literal(tokens.bytes(), /x/i.test(tokens.sql[at]!) ? BINARY : HEX_LITERAL);
  if (kind === 'parameter') {
    tokens.take();
    return { kind: 'parameter', index: tokens.parameters++ };
  }
  if (tokens.accept('NULL')) return literal(null, NULL_TYPE);
  if (tokens.accept('TRUE')) return literal(1n, TRUTH);
  if (tokens.accept('FALSE')) return literal(0n, TRUTH);
  const second = tokens.peek(1);
  if (second.kind !== 'text' && second.kind !== 'hex') return undefined;
  if (word.startsWith('_') && isCharacterSetName(word.slice(1)))
    return introduced(tokens, characterSetNamed(resolveUtf8(word.slice(1), tokens.settings).toLowerCase()));
  if (word === 'N' && second.at === end) return introduced(tokens, UTF8MB3);
  if (word !== 'DATE' && word !== 'TIMESTAMP' && word !== 'TIME') return undefined;
  tokens.take();
  return dateLiteral(word, tokens.text(), tokens.settings);
}

/** A text of the client, as a literal or as a parameter. If it has bytes that are no characters, it stays bytes. */
export function textLiteral(text: string, settings: TextSettings): Literal {
  if (standsForBytes(text, settings)) return literal(bytesAsSent(text, settings.characterSet), BINARY);
  return textIn(text, collationOf(settings), settings);
}

function standsForBytes(text: string, settings: TextSettings): boolean {
  return collationOf(settings) === BINARY_COLLATION || hasRawBytes(text);
}

/** A text with characters that its character set lacks is not cut down to that set: it becomes `utf8mb4`. */
function textIn(text: string, collation: Collation, settings: TextSettings): Literal {
  const { characterSet, isCaseSensitive } = collation;
  if (characterSet === UTF8MB4 || characterSet.indexOfMissing(text) < 0) return literal(text, textType(collation));
  return literal(text, isCaseSensitive ? TEXT : textType(impliedCollation(UTF8MB4, settings)));
}

export function textType(collation: Collation): SqlType {
  return collation === BINARY_COLLATION ? BINARY : { kind: 'text', ...collationField(collation) };
}

/** The collation of a character set that an expression names without one. */
export function impliedCollation(characterSet: CharacterSet, { usesDefaultCollations }: TextSettings): Collation {
  return usesDefaultCollations ? defaultCollationOf(characterSet) : exactCollationOf(characterSet);
}

/** Parses a literal with an introducer, as in `_latin1'a'`. It names the character set of the bytes that were sent. */
function introduced(tokens: TokenStream, characterSet: CharacterSet): Literal {
  tokens.take();
  const bytes = tokens.bytes();
  const collation = impliedCollation(characterSet, tokens.settings);
  if (collation === BINARY_COLLATION) return literal(bytes, BINARY);
  return textIn(decodeOrThrow(bytes, characterSet === UTF8MB3 ? UTF8MB4 : characterSet), collation, tokens.settings);
}

/** A number with more digits is a double. The limit also keeps the time for parsing it short. */
const EXACT_DIGITS_MAX = 400;

/** `TRUE` and `FALSE` are 1 and 0, except in JSON. */
const TRUTH = { ...INTEGER, isBoolean: true };

function numberLiteral(text: string): Literal {
  if (text.length <= EXACT_DIGITS_MAX && /^\d+$/.test(text)) {
    const value = BigInt(text);
    if (value < 2n ** 63n) return literal(value, SHORT_INTEGERS[text.length] ?? INTEGER);
    if (value < 2n ** 64n) return literal(value, UNSIGNED);
  }
  return /e/i.test(text) ? doubleLiteral(text) : decimalLiteral(text);
}

/** A decimal number of the client, as a literal or as a parameter. */
export function decimalLiteral(text: string): Literal {
  const exact = text.length > EXACT_DIGITS_MAX ? undefined : Decimal.parse(text);
  return exact === undefined ? doubleLiteral(text) : literal(exact, decimalType(exact.scale));
}

function doubleLiteral(text: string): Literal {
  if (Number.isFinite(Number(text))) return literal(Number(text), DOUBLE);
  throw sqlError('ER_ILLEGAL_VALUE_FOR_TYPE', `Illegal double '${text.slice(0, 192)}' value found during parsing`);
}

function dateLiteral(word: string, text: string, { isStored }: TextSettings): ExpressionNode {
  const scale = fractionDigits(text, word === 'TIME' ? 'time' : 'datetime');
  const value = word === 'DATE' ? toDate(text) : word === 'TIME' ? toTime(text, scale) : toDateTime(text, scale);
  if (value === null || (isStored !== true && !hasExactlyType(word, text))) throw incorrectLiteral(word, text);
  return literal(value, word === 'DATE' ? { kind: 'date' } : { kind: word === 'TIME' ? 'time' : 'datetime', scale });
}

/** Unlike a cast, a literal neither cuts off a part of its text nor adds one. */
function hasExactlyType(word: string, text: string): boolean {
  if (word === 'TIME') return isValidTime(text) && !beginsWithDate(text);
  return isValidDate(text) && !text.includes('Z') && hasTimeOfDay(text) === (word === 'TIMESTAMP');
}

export function incorrectLiteral(typeName: string, text: string): SqlError {
  return sqlError('ER_WRONG_VALUE', `Incorrect ${typeName} value: '${text}'`);
}
