import { SqlError } from '#kit/sql/errors';
import { toDate, toDateTime, toTime } from '#sql/values/convert';
import { Decimal } from '#kit/sql/decimal';
import { BINARY, DOUBLE, INTEGER, NULL_TYPE, type SqlType, TEXT, UNSIGNED, decimalType } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

import type { ExpressionNode } from './ast';
import type { TokenStream } from './token-stream';

function literal(value: Value, type: SqlType): ExpressionNode {
  return { kind: 'literal', value, type };
}

/** @returns `undefined` if no literal comes next */
export function parseLiteral(tokens: TokenStream): ExpressionNode | undefined {
  const { kind, text, word } = tokens.next;
  if (kind === 'number') return numberLiteral(tokens.take().text);
  if (kind === 'text') return literal(adjacentTexts(tokens), TEXT);
  if (kind === 'hex') return literal(bytesOfHex(tokens.take().text), BINARY);
  if (kind === 'parameter') {
    tokens.take();
    return { kind: 'parameter', index: tokens.parameters++ };
  }
  if (tokens.accept('NULL')) return literal(null, NULL_TYPE);
  if (tokens.accept('TRUE')) return literal(1n, INTEGER);
  if (tokens.accept('FALSE')) return literal(0n, INTEGER);
  if (tokens.peek(1).kind !== 'text') return undefined;
  if (word === 'DATE' || word === 'TIMESTAMP' || word === 'TIME') {
    tokens.take();
    return dateLiteral(word, tokens.text());
  }
  // A text with a character set prefix: _utf8mb4'text'.
  if (/^_utf8(mb4|mb3)?$/i.test(text)) {
    tokens.take();
    return literal(adjacentTexts(tokens), TEXT);
  }
  return undefined;
}

/** Adjacent text literals are concatenated: `'a' 'b'` is `'ab'`. */
function adjacentTexts(tokens: TokenStream): string {
  let text = '';
  while (tokens.next.kind === 'text') text += tokens.take().text;
  return text;
}

function numberLiteral(text: string): ExpressionNode {
  if (/e/i.test(text)) return literal(Number(text), DOUBLE);
  if (/^\d+$/.test(text)) {
    const value = BigInt(text);
    if (value < 2n ** 63n) return literal(value, INTEGER);
    if (value < 2n ** 64n) return literal(value, UNSIGNED);
  }
  const value = Decimal.parse(text)!;
  return literal(value, decimalType(value.scale));
}

function bytesOfHex(digits: string): Uint8Array {
  const even = digits.length % 2 === 0 ? digits : `0${digits}`;
  return Uint8Array.from({ length: even.length / 2 }, (_, i) => parseInt(even.slice(2 * i, 2 * i + 2), 16));
}

function dateLiteral(word: string, text: string): ExpressionNode {
  const scale = Math.min(6, /\.(\d*)/.exec(text)?.[1]?.length ?? 0);
  const value = word === 'DATE' ? toDate(text) : word === 'TIME' ? toTime(text, scale) : toDateTime(text, scale);
  if (value === null) throw new SqlError(1525, 'HY000', `Incorrect ${word} value: '${text}'`);
  return literal(value, word === 'DATE' ? { kind: 'date' } : { kind: word === 'TIME' ? 'time' : 'datetime', scale });
}
