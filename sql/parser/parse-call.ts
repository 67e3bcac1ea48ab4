import type { ExpressionNode, OrderNode } from './ast';
import type { ExpressionParser } from './expression-parser';
import { parseCastType } from './parse-type';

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
];

const AGGREGATES = (
  'COUNT SUM AVG MIN MAX GROUP_CONCAT BIT_AND BIT_OR BIT_XOR STD STDDEV STDDEV_POP STDDEV_SAMP VARIANCE VAR_POP ' +
  'VAR_SAMP ANY_VALUE'
).split(' ');

/** @returns `undefined` if no call of a function comes next */
export function parseCall(parser: ExpressionParser): ExpressionNode | undefined {
  const { tokens } = parser;
  const name = tokens.next.word;
  if (WITHOUT_PARENTHESES.includes(name) && !(tokens.peek(1).text === '(')) {
    tokens.take();
    return { kind: 'call', name, arguments: [] };
  }
  if (name === 'INTERVAL') throw tokens.unsupported('INTERVAL here');
  if (name === '' || tokens.peek(1).text !== '(' || tokens.peek(1).kind !== 'symbol') return undefined;
  tokens.take();
  const found = tokens.inParentheses(() => parseArguments(parser, name));
  if (tokens.isNext('OVER')) throw tokens.unsupported('window functions (OVER)');
  return found;
}

function parseArguments(parser: ExpressionParser, name: string): ExpressionNode {
  const { tokens } = parser;
  if (AGGREGATES.includes(name)) return parseAggregate(parser, name);
  const special = SPECIAL[name]?.(parser);
  if (special !== undefined) return special;
  return { kind: 'call', name, arguments: tokens.isNext(')') ? [] : tokens.list(() => parser.expression()) };
}

function parseAggregate(parser: ExpressionParser, name: string): ExpressionNode {
  const { tokens } = parser;
  const isDistinct = tokens.accept('DISTINCT');
  if (!isDistinct) tokens.accept('ALL');
  const list = name === 'COUNT' && tokens.accept('*') ? [] : tokens.list(() => parser.expression());
  const order = tokens.accept('ORDER', 'BY') ? parseOrder(parser) : [];
  const separator = tokens.accept('SEPARATOR') ? tokens.text() : ',';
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
  const amount = parser.expression();
  const unit = parser.tokens.take().word;
  return [amount, { kind: 'literal', value: unit, type: { kind: 'text' } }];
}

/** Parsers for functions with a special argument syntax, such as `CAST(x AS type)`. */
const SPECIAL: Readonly<Record<string, (parser: ExpressionParser) => ExpressionNode | undefined>> = {
  CAST(parser) {
    const operand = parser.expression();
    parser.tokens.expect('AS');
    return { kind: 'cast', operand, ...parseCastType(parser.tokens) };
  },
  CONVERT(parser) {
    const operand = parser.expression();
    if (parser.tokens.accept('USING')) {
      if (!/^UTF8(MB[34])?$/.test(parser.tokens.take().word))
        throw parser.tokens.unsupported('character sets besides utf8mb4');
      return { kind: 'cast', operand, type: { kind: 'text' } };
    }
    parser.tokens.expect(',');
    return { kind: 'cast', operand, ...parseCastType(parser.tokens) };
  },
  EXTRACT(parser) {
    const unit = parser.tokens.take().word;
    parser.tokens.expect('FROM');
    return { kind: 'call', name: unit, arguments: [parser.expression()] };
  },
  POSITION(parser) {
    const part = parser.calculation();
    parser.tokens.expect('IN');
    return { kind: 'call', name: 'LOCATE', arguments: [part, parser.expression()] };
  },
  SUBSTRING: parseSubstring,
  SUBSTR: parseSubstring,
  MID: parseSubstring,
  TRIM(parser) {
    const side = parser.tokens.acceptOneOf('LEADING', 'TRAILING', 'BOTH') ?? 'BOTH';
    const first = parser.tokens.isNext('FROM') ? undefined : parser.expression();
    const text = parser.tokens.accept('FROM') ? parser.expression() : undefined;
    const removed = text === undefined ? undefined : first;
    const sideNode: ExpressionNode = { kind: 'literal', value: side, type: { kind: 'text' } };
    return { kind: 'call', name: 'TRIM', arguments: [text ?? first!, sideNode, ...(removed ? [removed] : [])] };
  },
  DATE_ADD: parseDateAdd('DATE_ADD'),
  ADDDATE: parseDateAdd('DATE_ADD'),
  DATE_SUB: parseDateAdd('DATE_SUB'),
  SUBDATE: parseDateAdd('DATE_SUB'),
  TIMESTAMPDIFF: parseUnitFirst('TIMESTAMPDIFF'),
  TIMESTAMPADD: parseUnitFirst('TIMESTAMPADD'),
  VALUES(parser) {
    return { kind: 'values', column: parser.tokens.name() };
  },
  DEFAULT(parser) {
    return { kind: 'default', column: parser.tokens.name() };
  },
};

function parseSubstring(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const text = parser.expression();
  if (!tokens.acceptOneOf('FROM', ',')) throw tokens.error('expected a position');
  const position = parser.expression();
  const length = tokens.acceptOneOf('FOR', ',') ? parser.expression() : undefined;
  return { kind: 'call', name: 'SUBSTRING', arguments: [text, position, ...(length ? [length] : [])] };
}

function parseDateAdd(name: string): (parser: ExpressionParser) => ExpressionNode {
  return (parser) => {
    const date = parser.expression();
    parser.tokens.expect(',');
    const days = (): ExpressionNode[] => [
      parser.expression(),
      { kind: 'literal', value: 'DAY', type: { kind: 'text' } },
    ];
    return {
      kind: 'call',
      name,
      arguments: [date, ...(parser.tokens.isNext('INTERVAL') ? parseInterval(parser) : days())],
    };
  };
}

function parseUnitFirst(name: string): (parser: ExpressionParser) => ExpressionNode {
  return (parser) => {
    const unit: ExpressionNode = { kind: 'literal', value: parser.tokens.take().word, type: { kind: 'text' } };
    parser.tokens.expect(',');
    return { kind: 'call', name, arguments: [unit, ...parser.tokens.list(() => parser.expression())] };
  };
}
