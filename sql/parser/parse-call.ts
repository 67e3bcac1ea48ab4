import { TEXT } from '#sql/values/sql-type';

import type { ExpressionNode, OrderNode } from './ast';
import type { ExpressionParser } from './expression-parser';
import { parseCastTarget, parseUsing } from './parse-cast';
import type { TokenStream } from './token-stream';

/** The functions that may be called without parentheses. */
const WITHOUT_PARENTHESES = [
  'CURRENT_TIMESTAMP',
  'CURRENT_DATE',
  'CURRENT_TIME',
  'LOCALTIMESTAMP',
  'LOCALTIME',
  'CURRENT_USER',
  'UTC_TIMESTAMP',
  'UTC_DATE',
  'UTC_TIME',
];

export const AGGREGATES = (
  'COUNT SUM AVG MIN MAX GROUP_CONCAT BIT_AND BIT_OR BIT_XOR STD STDDEV STDDEV_POP STDDEV_SAMP VARIANCE VAR_POP ' +
  'VAR_SAMP ANY_VALUE JSON_ARRAYAGG'
).split(' ');

const SIMPLE_UNITS = 'MICROSECOND SECOND MINUTE HOUR DAY WEEK MONTH QUARTER YEAR'.split(' ');
const COMPOUND_UNITS = (
  'SECOND_MICROSECOND MINUTE_MICROSECOND MINUTE_SECOND HOUR_MICROSECOND HOUR_SECOND HOUR_MINUTE DAY_MICROSECOND ' +
  'DAY_SECOND DAY_MINUTE DAY_HOUR YEAR_MONTH'
).split(' ');

/** @returns `undefined` if no call of a function comes next */
export function parseCall(parser: ExpressionParser): ExpressionNode | undefined {
  const { tokens } = parser;
  const name = tokens.next.word;
  if (WITHOUT_PARENTHESES.includes(name) && !(tokens.peek(1).text === '(')) {
    tokens.take();
    return callNode(parser.tokens, name, []);
  }
  if (name === '' || tokens.peek(1).text !== '(' || tokens.peek(1).kind !== 'symbol') return undefined;
  if (name === 'MATCH') throw tokens.unsupported('full-text search (MATCH … AGAINST)');
  tokens.take();
  const found = tokens.inParentheses(() => parseArguments(parser, name));
  return tokens.accept('OVER') ? parseWindow(parser, name, found) : found;
}

export function callNode({ settings }: TokenStream, name: string, list: readonly ExpressionNode[]): ExpressionNode {
  return { kind: 'call', name, arguments: list, collation: settings.collation };
}

function parseWindow(parser: ExpressionParser, name: string, call: ExpressionNode): ExpressionNode {
  const { tokens } = parser;
  if (name !== 'ROW_NUMBER' && name !== 'RANK' && name !== 'DENSE_RANK')
    throw tokens.unsupported(`${name} with OVER: the window functions are ROW_NUMBER, RANK and DENSE_RANK`);
  if (call.kind !== 'call' || call.arguments.length > 0) throw tokens.error(`${name} takes no argument`);
  if (!tokens.isNext('(')) throw tokens.unsupported('named windows');
  return tokens.inParentheses(() => {
    const partition = tokens.accept('PARTITION', 'BY') ? tokens.list(() => parser.expression()) : [];
    const order = tokens.accept('ORDER', 'BY') ? parseOrder(parser) : [];
    if (!tokens.isNext(')')) throw tokens.unsupported('window frames and named windows');
    return { kind: 'window', name, partition, order };
  });
}

function parseArguments(parser: ExpressionParser, name: string): ExpressionNode {
  const { tokens } = parser;
  if (AGGREGATES.includes(name)) return parseAggregate(parser, name);
  const special = SPECIAL[name]?.(parser);
  if (special !== undefined) return special;
  return callNode(parser.tokens, name, tokens.isNext(')') ? [] : tokens.list(() => parser.expression()));
}

function parseAggregate(parser: ExpressionParser, name: string): ExpressionNode {
  const { tokens } = parser;
  const isDistinct = tokens.accept('DISTINCT');
  if (!isDistinct) tokens.accept('ALL');
  const list = name === 'COUNT' && tokens.accept('*') ? [] : tokens.list(() => parser.expression());
  const isList = name === 'GROUP_CONCAT' || name === 'JSON_ARRAYAGG';
  if (list.length > 1 && name !== 'GROUP_CONCAT' && !(name === 'COUNT' && isDistinct))
    throw tokens.error(`${name} takes one argument`);
  const order = isList && tokens.accept('ORDER', 'BY') ? parseOrder(parser) : [];
  const separator = name === 'GROUP_CONCAT' && tokens.accept('SEPARATOR') ? tokens.text() : ',';
  if (isList && tokens.isNext('LIMIT')) throw tokens.unsupported(`LIMIT in ${name}`);
  return { kind: 'aggregate', aggregate: { name, isDistinct, arguments: list, order, separator } };
}

export function parseOrder(parser: ExpressionParser): OrderNode[] {
  return parser.tokens.list(() => {
    const expression = parser.expression();
    const isDescending = parser.tokens.acceptOneOf('ASC', 'DESC') === 'DESC';
    return { expression, isDescending };
  });
}

/** @returns the amount, and the unit as a text */
export function parseInterval(parser: ExpressionParser): readonly ExpressionNode[] {
  parser.tokens.expect('INTERVAL');
  return [parser.expression(), parseUnit(parser.tokens, true)];
}

function parseUnit(tokens: TokenStream, allowsCompound: boolean): ExpressionNode {
  const unit = tokens.next.word.replace(/^SQL_TSI_/, '');
  if (!SIMPLE_UNITS.includes(unit) && !(allowsCompound && COMPOUND_UNITS.includes(unit)))
    throw tokens.error('expected a unit of time, such as DAY');
  tokens.take();
  return keyword(unit);
}

/** A keyword inside a call, such as a unit. It is passed to the function as a text. */
function keyword(word: string): ExpressionNode {
  return { kind: 'literal', value: word, type: TEXT };
}

/** Parsers for functions with a special argument syntax, such as `CAST(x AS type)`. */
export const SPECIAL: Readonly<Record<string, (parser: ExpressionParser) => ExpressionNode | undefined>> = {
  CAST(parser) {
    const operand = parser.expression();
    parser.tokens.expect('AS');
    return parseCastTarget(operand, parser.tokens);
  },
  CONVERT(parser) {
    const operand = parser.expression();
    if (parser.tokens.accept('USING')) return parseUsing(operand, parser.tokens);
    parser.tokens.expect(',');
    return parseCastTarget(operand, parser.tokens);
  },
  CHAR(parser) {
    const bytes = callNode(
      parser.tokens,
      'CHAR',
      parser.tokens.list(() => parser.expression()),
    );
    return parser.tokens.accept('USING') ? parseUsing(bytes, parser.tokens) : bytes;
  },
  EXTRACT(parser) {
    const unit = parseUnit(parser.tokens, true);
    parser.tokens.expect('FROM');
    return callNode(parser.tokens, 'EXTRACT', [unit, parser.expression()]);
  },
  POSITION(parser) {
    const part = parser.calculation();
    parser.tokens.expect('IN');
    return callNode(parser.tokens, 'LOCATE', [part, parser.expression()]);
  },
  SUBSTRING: parseSubstring,
  SUBSTR: parseSubstring,
  MID: parseSubstring,
  TRIM(parser) {
    const side = parser.tokens.acceptOneOf('LEADING', 'TRAILING', 'BOTH');
    const first = parser.tokens.isNext('FROM') ? undefined : parser.expression();
    const text = parser.tokens.accept('FROM') ? parser.expression() : undefined;
    const removed = text === undefined ? undefined : first;
    if (text === undefined && side !== undefined) throw parser.tokens.error('expected FROM');
    const name = `TRIM ${side ?? 'BOTH'}`;
    return callNode(parser.tokens, name, [text ?? first!, ...(removed ? [removed] : [])]);
  },
  DATE_ADD: parseDateAdd('DATE_ADD'),
  ADDDATE: parseDateAdd('DATE_ADD'),
  DATE_SUB: parseDateAdd('DATE_SUB'),
  SUBDATE: parseDateAdd('DATE_SUB'),
  TIMESTAMPDIFF: parseUnitFirst('TIMESTAMPDIFF'),
  TIMESTAMPADD: parseUnitFirst('TIMESTAMPADD'),
  VALUES: parseNewValue,
  VALUE: parseNewValue,
  DEFAULT: (parser) => ({ kind: 'default', column: parseColumnName(parser.tokens) }),
};

function parseNewValue({ tokens }: ExpressionParser): ExpressionNode {
  const first = tokens.name();
  if (!tokens.accept('.')) return { kind: 'values', column: first };
  const column = tokens.name();
  if (tokens.isNext('.')) throw tokens.unsupported('the name of a database in VALUES()');
  return { kind: 'values', table: first, column };
}

function parseColumnName(tokens: TokenStream): string {
  const name = tokens.name();
  if (tokens.isNext('.')) throw tokens.unsupported('the name of a table in DEFAULT()');
  return name;
}

function parseSubstring(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const text = parser.expression();
  if (!tokens.acceptOneOf('FROM', ',')) throw tokens.error('expected a position');
  const position = parser.expression();
  const length = tokens.acceptOneOf('FOR', ',') ? parser.expression() : undefined;
  return callNode(parser.tokens, 'SUBSTRING', [text, position, ...(length ? [length] : [])]);
}

function parseDateAdd(name: string): (parser: ExpressionParser) => ExpressionNode {
  return (parser) => {
    const date = parser.expression();
    parser.tokens.expect(',');
    const days = (): ExpressionNode[] => [parser.expression(), keyword('DAY')];
    return callNode(parser.tokens, name, [
      date,
      ...(parser.tokens.isNext('INTERVAL') ? parseInterval(parser) : days()),
    ]);
  };
}

function parseUnitFirst(name: string): (parser: ExpressionParser) => ExpressionNode {
  return (parser) => {
    const unit = parseUnit(parser.tokens, false);
    parser.tokens.expect(',');
    return callNode(parser.tokens, name, [unit, ...parser.tokens.list(() => parser.expression())]);
  };
}
