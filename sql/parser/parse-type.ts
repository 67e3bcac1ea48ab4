import { unsupported } from '#kit/sql/errors';
import { BINARY, DOUBLE, INTEGER, type SqlType, TEXT, UNSIGNED, decimalType } from '#sql/values/sql-type';

import type { TokenStream } from './token-stream';

/**
 * Parses `CHARACTER SET … COLLATE …` after a type or a table. Rejects character sets and collations that would sort
 * differently from ours.
 */
export function checkCharacterSet(tokens: TokenStream): void {
  for (;;) {
    if (tokens.accept('CHARACTER', 'SET') || tokens.accept('CHARSET')) {
      tokens.accept('=');
      const { text } = tokens.take();
      if (!/^(utf8(mb[34])?|binary|ascii)$/i.test(text)) throw unsupported(`the character set ${text}: use utf8mb4`);
    } else if (tokens.accept('COLLATE')) checkCollation(tokens);
    else return;
  }
}

export const COLLATION = 'utf8mb4_0900_bin';

export function checkCollation(tokens: TokenStream): void {
  tokens.accept('=');
  const { text } = tokens.take();
  if (!/^utf8mb[34]_(0900|nopad)_bin$/i.test(text))
    throw unsupported(`the collation ${text}: text compares by its code points (${COLLATION})`);
}

interface CastType {
  readonly type: SqlType;
  /** The maximum number of characters or bytes, or the precision of a decimal. */
  readonly length?: number;
}

/** Parses the target type of `CAST`. Its type names differ from those of columns. */
export function parseCastType(tokens: TokenStream): CastType {
  const { word, text } = tokens.take();
  const sizes = tokens.isNext('(') ? tokens.inParentheses(() => tokens.list(() => tokens.wholeNumber())) : [];
  const length = sizes[0] === undefined ? {} : { length: sizes[0] };
  switch (word) {
    case 'SIGNED':
    case 'UNSIGNED':
      tokens.acceptOneOf('INTEGER', 'INT');
      return { type: word === 'SIGNED' ? INTEGER : UNSIGNED };
    case 'INTEGER':
    case 'INT':
      return { type: INTEGER };
    case 'DECIMAL':
      return { type: decimalType(sizes[1] ?? 0), length: sizes[0] ?? 10 };
    case 'DOUBLE':
    case 'FLOAT':
    case 'REAL':
      return { type: DOUBLE };
    case 'CHAR':
    case 'NCHAR':
    case 'VARCHAR':
      checkCharacterSet(tokens);
      return { type: TEXT, ...length };
    case 'BINARY':
      return { type: BINARY, ...length };
    case 'DATE':
      return { type: { kind: 'date' } };
    case 'DATETIME':
      return { type: { kind: 'datetime', scale: sizes[0] ?? 0 } };
    case 'TIME':
      return { type: { kind: 'time', scale: sizes[0] ?? 0 } };
    default:
      throw unsupported(`CAST AS ${text}`);
  }
}
