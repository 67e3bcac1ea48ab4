/**
 * Text and bytes as operands. Operations see both as JavaScript strings: for bytes, the string has one code unit per
 * byte. So one implementation serves both, and bytes are never decoded.
 */
import { sqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { spend } from '#sql/limits/work';
import { UTF8MB4 } from '#sql/values/character-sets';
import { stringComparisonType, stringTypeOf, illegalMixErrorName } from '#sql/values/coercibility';
import { BINARY_COLLATION, type Collation, collationOf } from '#sql/values/collations';
import { convert, toBinary } from '#sql/values/convert';
import { BINARY, Coercibility, type SqlType, isString } from '#sql/values/sql-type';

import { type Expression, valueIfConstant } from './expression';

/** The type of a text that is made from numbers or dates. Beside another text, it takes that text's collation. */
export const COERCIBLE_TEXT: SqlType = { kind: 'text', coercibility: Coercibility.NUMERIC };

/** The type of a text that the server provides, such as a name. A column's collation takes precedence. */
export const SYSTEM_TEXT: SqlType = {
  kind: 'text',
  collation: 'utf8mb4_general_ci',
  coercibility: Coercibility.SYSCONST,
};

/** How an operation reads its operands, and writes its result. */
export interface StringForm {
  readonly type: SqlType;
  readonly collation: Collation;
  readonly read: (value: Exclude<Value, null>, from: SqlType) => string;
  readonly write: (text: string) => Value;
}

/** The type of an operand where a string is expected. There, a `BIT` is bytes. */
export function typeAsString(type: SqlType): SqlType {
  return type.declared?.name === 'bit' ? { ...BINARY, coercibility: Coercibility.IMPLICIT } : type;
}

/**
 * @param isCompared whether the operation compares the strings, and so needs one collation
 * @throws SqlError ER_CANT_AGGREGATE_2COLLATIONS if the collations conflict
 */
export function stringForm(operands: readonly Expression[], operation: string, isCompared = false): StringForm {
  const types = operands.map(({ type }) => typeAsString(type));
  const type = types.some(isString)
    ? (isCompared ? stringComparisonType : stringTypeOf)(types, operation)
    : COERCIBLE_TEXT;
  if (type.kind === 'binary')
    return {
      type,
      collation: BINARY_COLLATION,
      read: (value, from) => textOfUnits(toBinary(value, from)),
      write: bytesOfUnits,
    };
  checkRepertoire(type, operands, operation);
  const read: StringForm['read'] = (value, from) =>
    typeof value === 'string'
      ? value
      : (convert(from.declared?.name === 'bit' ? toBinary(value, from) : value, from, type) as string);
  return { type, collation: collationOf(type), read, write: (text) => text };
}

/**
 * @throws SqlError ER_CANT_AGGREGATE_2COLLATIONS, ER_CANT_AGGREGATE_3COLLATIONS or ER_CANT_AGGREGATE_NCOLLATIONS if a
 *   constant has a character that the operation's character set lacks
 */
export function checkRepertoire(
  type: SqlType,
  operands: readonly Expression[],
  operation: string,
  count = operands.length,
): void {
  if (type.collation === undefined) return;
  const { characterSet } = collationOf(type);
  for (const operand of operands) {
    // A parameter with the type of a text is valid Unicode. Evaluating it would prevent caching the plan.
    if (operand.isParameter === true && characterSet === UTF8MB4) continue;
    const value = valueIfConstant(operand);
    if (typeof value !== 'string' || characterSet.indexOfMissing(value) < 0) continue;
    const errorName = illegalMixErrorName(count);
    const mix = `(${type.collation}) and (${collationOf(operand.type).name}) for operation '${operation}'`;
    throw sqlError(errorName, `Illegal mix of collations ${mix}: ${characterSet.name} cannot hold the text`);
  }
}

const CHUNK_UNITS = 8_192;

export function textOfUnits(units: Uint8Array | Uint16Array): string {
  let text = '';
  for (let start = 0; start < units.length; start += CHUNK_UNITS)
    text += Reflect.apply(String.fromCharCode, undefined, units.subarray(start, start + CHUNK_UNITS)) as string;
  return text;
}

export function bytesOfUnits(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

const SURROGATE = /[\ud800-\udfff]/;

/** The code units of the character at an offset: 1 or 2. */
export function widthAt(text: string, offset: number): number {
  return text.codePointAt(offset)! > 0xffff ? 2 : 1;
}

export function characterCount(text: string): number {
  if (!SURROGATE.test(text)) return text.length;
  let count = 0;
  for (let offset = 0; offset < text.length; offset += widthAt(text, offset)) count++;
  return count;
}

/** The offset after `count` characters, or the end of the text. */
export function offsetAfter(text: string, count: number): number {
  if (!SURROGATE.test(text)) return Math.max(0, Math.min(count, text.length));
  let offset = 0;
  for (let i = 0; i < count && offset < text.length; i++) offset += widthAt(text, offset);
  return offset;
}

/** V8's `indexOf` takes quadratic time in the worst case if the part is longer than this. */
const NATIVE_SEARCH_LENGTH_MAX = 250;

/** Returns a function like `indexOf` that takes linear time. A long part uses the Knuth-Morris-Pratt algorithm. */
export function searchFor(part: string): (text: string, from: number) => number {
  if (part.length <= NATIVE_SEARCH_LENGTH_MAX) return (text, from) => text.indexOf(part, from);
  const borders = new Uint32Array(part.length);
  const extend = (matched: number, unit: number): number => {
    let length = matched;
    while (length > 0 && part.charCodeAt(length) !== unit) length = borders[length - 1]!;
    return part.charCodeAt(length) === unit ? length + 1 : 0;
  };
  for (let i = 1; i < part.length; i++) borders[i] = extend(borders[i - 1]!, part.charCodeAt(i));
  return (text, from) => {
    for (let i = from, matched = 0; i < text.length; i++) {
      matched = extend(matched, text.charCodeAt(i));
      if (matched === part.length) return i + 1 - matched;
    }
    return -1;
  };
}

/** The steps for looking up a character in a collation for the first time. */
const NEW_CHARACTER_STEPS = 20;

/**
 * Like `indexOf`, by a collation. As in MariaDB, a match has the same weights and the same number of bytes as the part.
 * So `ß` is found in `ss`, but `a` is not found in `ä`.
 */
export function findByCollation(text: string, part: string, from: number, collation: Collation): number {
  const { isCaseSensitive, weights, characterSet } = collation;
  if (isCaseSensitive || part === '') return searchFor(part)(text, from);
  const [all, wanted, wantedBytes] = [weights(text.slice(from)), weights(part), characterSet.encode(part).length];
  const search = searchFor(wanted);
  const sizes = new Map<number, { readonly bytes: number; readonly weights: number }>();
  const advance = (position: { offset: number; bytes: number; weights: number }): void => {
    const codePoint = text.codePointAt(position.offset)!;
    const character = String.fromCodePoint(codePoint);
    if (!sizes.has(codePoint)) {
      spend(NEW_CHARACTER_STEPS);
      sizes.set(codePoint, { bytes: characterSet.encode(character).length, weights: weights(character).length });
    }
    position.offset += character.length;
    position.bytes += sizes.get(codePoint)!.bytes;
    position.weights += sizes.get(codePoint)!.weights;
  };
  const start = { offset: from, bytes: 0, weights: 0 };
  const end = { ...start };
  for (let match = search(all, 0); match >= 0 && start.offset < text.length; advance(start)) {
    while (end.bytes - start.bytes < wantedBytes && end.offset < text.length) advance(end);
    if (end.bytes - start.bytes !== wantedBytes || end.weights - start.weights !== wanted.length) continue;
    if (match < start.weights) match = search(all, start.weights);
    if (match === start.weights) return start.offset;
  }
  return -1;
}

/** Returns a function that replaces each character by a representative of those that the collation finds equal. */
export function collationNormalizer({ isCaseSensitive, weights }: Collation): (text: string) => string {
  if (isCaseSensitive) return (text) => text;
  const byWeights = new Map<string, number>();
  const byCodePoint = new Map<number, number>();
  const representative = (codePoint: number): number => {
    spend(NEW_CHARACTER_STEPS);
    const character = String.fromCodePoint(codePoint);
    // A text must not grow, so a character of one code unit is never represented by one of two.
    const key = `${character.length}${weights(character)}`;
    const found = byWeights.get(key) ?? codePoint;
    byWeights.set(key, found);
    byCodePoint.set(codePoint, found);
    return found;
  };
  return (text) => {
    const units = new Uint16Array(text.length);
    for (let i = 0; i < text.length; i++) {
      const codePoint = text.codePointAt(i)!;
      const found = byCodePoint.get(codePoint) ?? representative(codePoint);
      if (found <= 0xffff) units[i] = found;
      else [units[i], units[++i]] = [0xd7c0 + (found >> 10), 0xdc00 + (found & 0x3ff)];
    }
    return textOfUnits(units);
  };
}
