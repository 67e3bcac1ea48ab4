/** The targets of `CAST` and `CONVERT`. Their names differ from those of the types of columns. */
import { PRECISION_MAX, SCALE_MAX } from '#kit/sql/decimal';
import { sqlError } from '#kit/sql/errors';
import { UTF8MB3, characterSetNamed, resolveUtf8 } from '#sql/values/character-sets';
import { requireSupported, collationNamed, collationOf } from '#sql/values/collations';
import { BINARY, DATE, DOUBLE, INTEGER, type SqlType, UNSIGNED, decimalType } from '#sql/values/sql-type';

import type { ExpressionNode } from './ast';
import { impliedCollation, textType } from './parse-literal';
import type { TokenStream } from './token-stream';

export function parseCastTarget(operand: ExpressionNode, tokens: TokenStream): ExpressionNode {
  const { word, text } = tokens.take();
  const [first, second] = tokens.isNext('(') ? tokens.inParentheses(() => tokens.list(() => tokens.wholeNumber())) : [];
  const to = (type: SqlType, length?: number): ExpressionNode => ({
    kind: 'cast',
    operand,
    type,
    ...(length !== undefined && { length }),
  });
  if (word === 'DECIMAL' || word === 'DEC' || word === 'NUMERIC')
    return to(checkedDecimal(first || 10, second ?? 0), first || 10);
  if (second !== undefined) throw tokens.unsupported(`CAST AS ${text} with two sizes`);
  if (word === 'BINARY') return to(BINARY, first);
  if (word === 'NCHAR') return to(textType(impliedCollation(UTF8MB3, tokens.settings)), first);
  if (word === 'CHAR' || word === 'CHARACTER' || word === 'VARCHAR')
    return parseCharacterSet(tokens, (type) => to(type, first));
  if (word === 'DATETIME' || word === 'TIME') {
    if ((first ?? 0) > 6) throw sqlError('ER_TOO_BIG_PRECISION', `Too-big precision ${first}. Maximum is 6.`);
    return to({ kind: word === 'TIME' ? 'time' : 'datetime', scale: first ?? 0 });
  }
  const type = WITHOUT_SIZE[word];
  if (type === undefined || first !== undefined)
    throw tokens.unsupported(`CAST AS ${text}${type ? ' with a size' : ''}`);
  if (word.endsWith('SIGNED')) tokens.acceptOneOf('INTEGER', 'INT');
  if (word === 'DOUBLE') tokens.accept('PRECISION');
  return to(type);
}

const WITHOUT_SIZE: Readonly<Record<string, SqlType>> = {
  SIGNED: INTEGER,
  INTEGER,
  INT: INTEGER,
  UNSIGNED,
  DOUBLE,
  REAL: DOUBLE,
  FLOAT: { kind: 'double', declared: { name: 'float' } },
  DATE,
  JSON: { kind: 'text', declared: { name: 'json' } },
};

function checkedDecimal(precision: number, scale: number): SqlType {
  if (scale > precision) throw sqlError('ER_M_BIGGER_THAN_D', 'For decimal(M,D), M must be >= D');
  if (precision > PRECISION_MAX)
    throw sqlError('ER_TOO_BIG_PRECISION', `Too-big precision ${precision}. Maximum is ${PRECISION_MAX}.`);
  if (scale > SCALE_MAX) throw sqlError('ER_TOO_BIG_SCALE', `Too big scale ${scale}. Maximum is ${SCALE_MAX}.`);
  return decimalType(scale);
}

/** Without a character set, the text has the collation of the connection. */
function parseCharacterSet(tokens: TokenStream, to: (type: SqlType) => ExpressionNode): ExpressionNode {
  const isBinaryFirst = tokens.accept('BINARY');
  const hasSet = tokens.accept('CHARACTER', 'SET') || tokens.accept('CHARSET');
  const set = hasSet ? characterSetNamed(takeCharacterSetName(tokens)) : undefined;
  if (isBinaryFirst || tokens.accept('BINARY')) {
    const { name } = set ?? collationOf(tokens.settings).characterSet;
    return to(name === 'binary' ? BINARY : textType(collationNamed(`${name}_bin`)));
  }
  if (tokens.accept('COLLATE'))
    return to(textType(requireSupported(collationNamed(takeCharacterSetName(tokens), set))));
  return to(textType(set === undefined ? collationOf(tokens.settings) : impliedCollation(set, tokens.settings)));
}

/** Parses the character set after `USING`. */
export function parseUsing(operand: ExpressionNode, tokens: TokenStream): ExpressionNode {
  const characterSet = characterSetNamed(takeCharacterSetName(tokens));
  return { kind: 'cast', operand, type: textType(impliedCollation(characterSet, tokens.settings)) };
}

/** Takes the name of a character set or of a collation. */
export function takeCharacterSetName(tokens: TokenStream): string {
  return resolveUtf8(tokens.take().text, tokens.settings);
}
