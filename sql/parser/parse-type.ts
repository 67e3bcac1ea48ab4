import type { ColumnType, ColumnTypeName } from '#kit/sql/column-type';
import { SqlError, unsupported } from '#kit/sql/errors';
import { PRECISION_MAX, SCALE_MAX } from '#kit/sql/decimal';
import { BINARY, DOUBLE, INTEGER, type SqlType, TEXT, UNSIGNED, decimalType } from '#sql/values/sql-type';

import type { TokenStream } from './token-stream';

/** Other names of types. */
const SYNONYMS: Readonly<Record<string, ColumnTypeName>> = {
  INTEGER: 'int',
  INT1: 'tinyint',
  INT2: 'smallint',
  INT3: 'mediumint',
  INT4: 'int',
  INT8: 'bigint',
  BOOL: 'tinyint',
  BOOLEAN: 'tinyint',
  NUMERIC: 'decimal',
  DEC: 'decimal',
  FIXED: 'decimal',
  REAL: 'double',
  CHARACTER: 'char',
};

const NAMES = `
  TINYINT SMALLINT MEDIUMINT INT BIGINT DECIMAL FLOAT DOUBLE CHAR VARCHAR TINYTEXT TEXT MEDIUMTEXT LONGTEXT BINARY
  VARBINARY TINYBLOB BLOB MEDIUMBLOB LONGBLOB DATE DATETIME TIMESTAMP TIME
`
  .trim()
  .split(/\s+/);

export function parseColumnType(tokens: TokenStream): ColumnType {
  const { word, text } = tokens.take();
  const name = SYNONYMS[word] ?? (NAMES.includes(word) ? (word.toLowerCase() as ColumnTypeName) : undefined);
  if (name === undefined) throw unsupported(`the type ${text}`);
  if (name === 'double') tokens.accept('PRECISION');
  const sizes = tokens.isNext('(') ? tokens.inParentheses(() => tokens.list(() => tokens.wholeNumber())) : [];
  const flags = parseFlags(tokens);
  return { name, ...sizesOf(name, word, sizes), ...flags };
}

function parseFlags(tokens: TokenStream): { readonly isUnsigned?: true } {
  let isUnsigned = false;
  for (let flag = nextFlag(tokens); flag !== undefined; flag = nextFlag(tokens)) {
    if (flag === 'ZEROFILL') throw unsupported('ZEROFILL');
    isUnsigned ||= flag === 'UNSIGNED';
  }
  checkCharacterSet(tokens);
  // `CHAR(36) BINARY` has no effect, because all text is already compared by code points.
  if (tokens.accept('BINARY')) checkCharacterSet(tokens);
  return isUnsigned ? { isUnsigned } : {};
}

function nextFlag(tokens: TokenStream): string | undefined {
  return tokens.acceptOneOf('UNSIGNED', 'SIGNED', 'ZEROFILL');
}

function sizesOf(name: ColumnTypeName, word: string, [first, second]: readonly number[]): Partial<ColumnType> {
  if (name === 'decimal') {
    const [precision, scale] = [first ?? 10, second ?? 0];
    if (precision > PRECISION_MAX || precision === 0)
      throw new SqlError(1426, '42000', `Too-big precision ${precision}. Maximum is ${PRECISION_MAX}.`);
    if (scale > SCALE_MAX || scale > precision)
      throw new SqlError(1425, '42000', `Too big scale ${scale}. Maximum is ${Math.min(precision, SCALE_MAX)}.`);
    return { precision, scale };
  }
  if (second !== undefined) throw unsupported(`digits after the point for ${name}`);
  if (name === 'datetime' || name === 'timestamp' || name === 'time') {
    if ((first ?? 0) > 6) throw new SqlError(1426, '42000', `Too-big precision ${first}. Maximum is 6.`);
    return first === undefined ? {} : { scale: first };
  }
  if (name === 'varchar' || name === 'varbinary') {
    if (first === undefined) throw new SqlError(1064, '42000', `${name} needs a length, for example ${name}(100)`);
    return { length: first };
  }
  if (name === 'char' || name === 'binary') return { length: first ?? 1 };
  if (word === 'BOOL' || word === 'BOOLEAN') return { length: 1 };
  return first === undefined ? {} : { length: first };
}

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
