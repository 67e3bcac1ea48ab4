import { md5, sha1 } from '@noble/hashes/legacy';

import { bytesOf, concatBytes, toHex } from '#kit/bytes';
import { compareText } from '#sql/values/compare-text';
import { toBinary, toInteger, toText } from '#sql/values/convert';
import { BINARY, INTEGER, TEXT } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

import { derived } from '../expression';
import { type SqlFunction, strict } from './define-function';

/**
 * The maximum length of a text that a function returns. A longer result becomes NULL, as with MySQL's
 * `max_allowed_packet`.
 */
const LENGTH_MAX = 16 * 1024 * 1024;

const many: SqlFunction['count'] = [1, Infinity];

/** Positions start at 1. Negative positions count from the end. */
function substring(text: string, position: number, length = Infinity): string {
  const characters = [...text];
  const start = position > 0 ? position - 1 : characters.length + position;
  if (position === 0 || start < 0 || length < 1) return '';
  return characters.slice(start, start + length).join('');
}

function locate(part: string, text: string, from = 1): bigint {
  if (from < 1) return 0n;
  const skipped = [...text].slice(0, from - 1).join('').length;
  const found = text.indexOf(part, skipped);
  return found < 0 ? 0n : BigInt([...text.slice(0, found)].length + 1);
}

function padded(text: string, length: number, filling: string, isLeft: boolean): string | null {
  const characters = [...text];
  if (length < 0 || length > LENGTH_MAX) return null;
  if (characters.length >= length) return characters.slice(0, length).join('');
  if (filling === '') return '';
  const missing = length - characters.length;
  const added = [...filling.repeat(Math.ceil(missing / [...filling].length))].slice(0, missing).join('');
  return isLeft ? added + text : text + added;
}

function trimmed(text: string, side: string, removed = ' '): string {
  if (removed === '') return text;
  let [start, end] = [0, text.length];
  if (side !== 'TRAILING')
    while (end - start >= removed.length && text.startsWith(removed, start)) start += removed.length;
  if (side !== 'LEADING') while (end - start >= removed.length && text.endsWith(removed, end)) end -= removed.length;
  return text.slice(start, Math.max(start, end));
}

function substringIndex(text: string, delimiter: string, count: number): string {
  if (delimiter === '' || count === 0) return '';
  const parts = text.split(delimiter);
  return (count > 0 ? parts.slice(0, count) : parts.slice(count)).join(delimiter);
}

/** The digests are not those of `node:crypto`, because the debugger runs SQL nodes in a browser. */
function hash(digest: (message: Uint8Array) => Uint8Array): SqlFunction {
  return strict(['value'], TEXT, (value) => toHex(digest(toBinary(value))));
}

const length = strict(['value'], INTEGER, (value) => BigInt(toBinary(value).length));
const characterLength = strict(['text'], INTEGER, (text) => BigInt([...text].length));
const upper = strict(['text'], TEXT, (text) => text.toUpperCase());
const lower = strict(['text'], TEXT, (text) => text.toLowerCase());

export const TEXT_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  LENGTH: length,
  OCTET_LENGTH: length,
  CHAR_LENGTH: characterLength,
  CHARACTER_LENGTH: characterLength,
  UPPER: upper,
  UCASE: upper,
  LOWER: lower,
  LCASE: lower,
  CONCAT: {
    count: many,
    call: (operands) =>
      derived(operands.some(({ type }) => type.kind === 'binary') ? BINARY : TEXT, operands, (row) => {
        const values = operands.map(({ evaluate }) => evaluate(row));
        if (values.includes(null)) return null;
        const isBinary = operands.some(({ type }) => type.kind === 'binary');
        const texts = values.map((value, i) =>
          isBinary ? toBinary(value!, operands[i]!.type) : toText(value!, operands[i]!.type),
        );
        return isBinary ? concatBytes(...(texts as Uint8Array[])) : texts.join('');
      }),
  },
  CONCAT_WS: {
    count: [2, Infinity],
    call: (operands) =>
      derived(TEXT, operands, (row) => {
        const [separator, ...values] = operands.map(({ evaluate, type }) => {
          const value = evaluate(row);
          return value === null ? null : toText(value, type);
        });
        return separator === null ? null : values.filter((value) => value !== null).join(separator);
      }),
  },
  SUBSTRING: strict(['text', 'count', 'count'], TEXT, substring, [2, 3]),
  LEFT: strict(['text', 'count'], TEXT, (text, count) => [...text].slice(0, Math.max(0, count)).join('')),
  RIGHT: strict(['text', 'count'], TEXT, (text, count) => (count > 0 ? [...text].slice(-count).join('') : '')),
  TRIM: strict(['text', 'text', 'text'], TEXT, trimmed, [2, 3]),
  LTRIM: strict(['text'], TEXT, (text) => trimmed(text, 'LEADING')),
  RTRIM: strict(['text'], TEXT, (text) => trimmed(text, 'TRAILING')),
  REPLACE: strict(['text', 'text', 'text'], TEXT, (text, from, to) =>
    from === '' ? text : text.replaceAll(from, () => to),
  ),
  REVERSE: strict(['text'], TEXT, (text) => [...text].reverse().join('')),
  REPEAT: strict(['text', 'count'], TEXT, (text, count) =>
    text.length * count > LENGTH_MAX ? null : text.repeat(Math.max(0, count)),
  ),
  SPACE: strict(['count'], TEXT, (count) => (count > LENGTH_MAX ? null : ' '.repeat(Math.max(0, count)))),
  LPAD: strict(
    ['text', 'count', 'text'],
    TEXT,
    (text, count, filling = ' ') => padded(text, count, filling, true),
    [2, 3],
  ),
  RPAD: strict(
    ['text', 'count', 'text'],
    TEXT,
    (text, count, filling = ' ') => padded(text, count, filling, false),
    [2, 3],
  ),
  LOCATE: strict(['text', 'text', 'count'], INTEGER, locate, [2, 3]),
  INSTR: strict(['text', 'text'], INTEGER, (text, part) => locate(part, text)),
  ASCII: strict(['text'], INTEGER, (text) => BigInt(bytesOf(text)[0] ?? 0)),
  STRCMP: strict(['text', 'text'], INTEGER, (left, right) => BigInt(Math.sign(compareText(left, right)))),
  SUBSTRING_INDEX: strict(['text', 'text', 'count'], TEXT, substringIndex),
  FIND_IN_SET: strict(['text', 'text'], INTEGER, (text, list) =>
    list === '' ? 0n : BigInt(list.split(',').indexOf(text) + 1),
  ),
  HEX: strict(['value'], TEXT, (value) =>
    (typeof value === 'string' || value instanceof Uint8Array
      ? toHex(toBinary(value))
      : BigInt.asUintN(64, toInteger(value)).toString(16)
    ).toUpperCase(),
  ),
  UNHEX: strict(['text'], BINARY, (text) => {
    const digits = text.length % 2 === 0 ? text : `0${text}`;
    if (!/^[\da-f]*$/i.test(digits)) return null;
    return Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
  }),
  MD5: hash(md5),
  SHA: hash(sha1),
  SHA1: hash(sha1),
  QUOTE: strict(
    ['text'],
    TEXT,
    (text) => `'${text.replace(/[\\']/g, '\\$&').replaceAll('\0', '\\0').replaceAll('\x1a', '\\Z')}'`,
  ),
  FIELD: {
    count: [2, Infinity],
    call: (operands) =>
      derived(INTEGER, operands, (row) => {
        const [text, ...others] = operands.map(({ evaluate, type }) => textOrNull(evaluate(row), type));
        return text === null ? 0n : BigInt(others.indexOf(text!) + 1);
      }),
  },
  ELT: {
    count: [2, Infinity],
    call: (operands) =>
      derived(TEXT, operands, (row) => {
        const [position, ...texts] = operands;
        const value = position!.evaluate(row);
        const chosen = value === null ? undefined : texts[Number(toInteger(value, position!.type)) - 1];
        return chosen === undefined ? null : textOrNull(chosen.evaluate(row), chosen.type);
      }),
  },
};

function textOrNull(value: Value, type: Parameters<typeof toText>[1]): string | null {
  return value === null ? null : toText(value, type);
}
