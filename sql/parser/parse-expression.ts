import { compareWith, isIn, rowIn } from './row-expressions';
import type { BinaryOperator, ExpressionNode } from './ast';
import type { ExpressionParser } from './expression-parser';
import { parseCall, parseInterval } from './parse-call';
import { parseLiteral } from './parse-literal';
import { checkCollation } from './parse-type';
import type { TokenStream } from './token-stream';

const COMPARISONS: Readonly<Record<string, BinaryOperator>> = {
  '=': '=',
  '<=>': '<=>',
  '<>': '<>',
  '!=': '<>',
  '<': '<',
  '<=': '<=',
  '>': '>',
  '>=': '>=',
};

/** The arithmetic and bitwise operators, from the lowest precedence to the highest. */
const CALCULATIONS: readonly (readonly string[])[] = [
  ['|'],
  ['&'],
  ['<<', '>>'],
  ['+', '-'],
  ['*', '/', 'DIV', '%', 'MOD'],
  ['^'],
];

/**
 * Parses an expression. From the lowest precedence to the highest: `OR`, `XOR`, `AND`, `NOT`, comparisons, arithmetic.
 */
export function parseExpression(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  let left = parseXor(parser);
  while (tokens.acceptOneOf('OR', '||')) left = { kind: 'logical', operator: 'OR', left, right: parseXor(parser) };
  return left;
}

function parseXor(parser: ExpressionParser): ExpressionNode {
  let left = parseAnd(parser);
  while (parser.tokens.accept('XOR')) left = { kind: 'logical', operator: 'XOR', left, right: parseAnd(parser) };
  return left;
}

function parseAnd(parser: ExpressionParser): ExpressionNode {
  let left = parseNot(parser);
  while (parser.tokens.acceptOneOf('AND', '&&'))
    left = { kind: 'logical', operator: 'AND', left, right: parseNot(parser) };
  return left;
}

function parseNot(parser: ExpressionParser): ExpressionNode {
  return parser.tokens.accept('NOT') ? negated(parseNot(parser)) : parseComparison(parser);
}

function negated(operand: ExpressionNode): ExpressionNode {
  return { kind: 'unary', operator: 'NOT', operand };
}

function parseComparison(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  for (let left = parsePredicate(parser); ;) {
    if (tokens.accept('IS')) {
      left = parseIs(tokens, left);
      continue;
    }
    const operator = tokens.next.kind === 'symbol' ? COMPARISONS[tokens.next.text] : undefined;
    if (operator === undefined) return left;
    tokens.take();
    left = parseQuantified(parser, operator, left) ?? compareWith(operator, left, parsePredicate(parser));
  }
}

function parseIs(tokens: TokenStream, operand: ExpressionNode): ExpressionNode {
  const isNegated = tokens.accept('NOT');
  const what = tokens.acceptOneOf('NULL', 'TRUE', 'FALSE', 'UNKNOWN');
  if (what === undefined) throw tokens.error('expected NULL, TRUE, FALSE or UNKNOWN');
  const found: ExpressionNode = { kind: 'is', operand, what: what === 'UNKNOWN' ? 'NULL' : (what as 'NULL') };
  return isNegated ? negated(found) : found;
}

/** Parses a comparison with `ANY` or `ALL`. `= ANY (…)` is rewritten to `IN`, and `<> ALL (…)` to `NOT IN`. */
function parseQuantified(
  parser: ExpressionParser,
  operator: BinaryOperator,
  operand: ExpressionNode,
): ExpressionNode | undefined {
  const { tokens } = parser;
  if (!['ANY', 'SOME', 'ALL'].some((word) => tokens.isNext(word, '('))) return undefined;
  const isAll = tokens.take().word === 'ALL';
  if (operator !== (isAll ? '<>' : '=')) throw tokens.unsupported(`${operator} ${isAll ? 'ALL' : 'ANY'} (subquery)`);
  const found: ExpressionNode = { kind: 'inQuery', operand, query: tokens.inParentheses(() => parser.query()) };
  return isAll ? negated(found) : found;
}

function parsePredicate(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const operand = parser.calculation();
  const isNegated =
    ['IN', 'BETWEEN', 'LIKE', 'REGEXP', 'RLIKE'].some((word) => tokens.isNext('NOT', word)) && tokens.accept('NOT');
  const found = parseTest(parser, operand);
  if (found === undefined) return operand;
  return isNegated ? negated(found) : found;
}

function parseTest(parser: ExpressionParser, operand: ExpressionNode): ExpressionNode | undefined {
  const { tokens } = parser;
  if (tokens.accept('IN')) return parseIn(parser, operand);
  if (tokens.accept('BETWEEN')) {
    const low = parser.calculation();
    tokens.expect('AND');
    const high = parsePredicate(parser);
    return {
      kind: 'logical',
      operator: 'AND',
      left: compareWith('>=', operand, low),
      right: compareWith('<=', operand, high),
    };
  }
  if (tokens.accept('LIKE')) {
    const pattern = parser.calculation();
    return { kind: 'like', operand, pattern, escape: tokens.accept('ESCAPE') ? tokens.text() : '\\' };
  }
  if (tokens.acceptOneOf('REGEXP', 'RLIKE')) return { kind: 'regexp', operand, pattern: parser.calculation() };
  return undefined;
}

function parseIn(parser: ExpressionParser, operand: ExpressionNode): ExpressionNode {
  const { tokens } = parser;
  return tokens.inParentheses(() => {
    if (tokens.isNext('SELECT') || tokens.isNext('WITH')) return { kind: 'inQuery', operand, query: parser.query() };
    const list = tokens.list(() => parser.expression());
    return operand.kind === 'row' ? rowIn(operand, list) : isIn(operand, list);
  });
}

export function parseCalculation(parser: ExpressionParser, level = 0): ExpressionNode {
  const operators = CALCULATIONS[level];
  if (operators === undefined) return parseUnary(parser);
  const { tokens } = parser;
  let left = parseCalculation(parser, level + 1);
  for (let found = tokens.acceptOneOf(...operators); found !== undefined; found = tokens.acceptOneOf(...operators)) {
    const operator = (found === 'MOD' ? '%' : found) as BinaryOperator;
    if (tokens.isNext('INTERVAL') && (operator === '+' || operator === '-'))
      left = parseDateStep(parser, operator, left);
    else left = { kind: 'binary', operator, left, right: parseCalculation(parser, level + 1) };
  }
  return left;
}

/** Parses date arithmetic, such as `date + INTERVAL 1 DAY`. */
function parseDateStep(parser: ExpressionParser, operator: string, date: ExpressionNode): ExpressionNode {
  const name = operator === '+' ? 'DATE_ADD' : 'DATE_SUB';
  return { kind: 'call', name, arguments: [date, ...parseInterval(parser)] };
}

function parseUnary(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  if (tokens.accept('+')) return parseUnary(parser);
  if (tokens.accept('-')) return minus(parseUnary(parser));
  if (tokens.accept('~')) return { kind: 'unary', operator: '~', operand: parseUnary(parser) };
  if (tokens.accept('!')) return negated(parseUnary(parser));
  if (tokens.isNext('BINARY') && !tokens.isNext('BINARY', '(')) {
    tokens.take();
    return { kind: 'cast', operand: parseUnary(parser), type: { kind: 'binary' } };
  }
  const found = parsePrimary(parser);
  while (tokens.accept('COLLATE')) checkCollation(tokens);
  return found;
}

/**
 * Folds a minus sign into an integer literal. This is needed for -2^63, because 2^63 alone does not fit a signed
 * integer.
 */
function minus(operand: ExpressionNode): ExpressionNode {
  if (operand.kind === 'literal' && typeof operand.value === 'bigint' && operand.value <= 2n ** 63n)
    return { kind: 'literal', value: -operand.value, type: { kind: 'integer' } };
  return { kind: 'unary', operator: '-', operand };
}

function parsePrimary(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const literal = parseLiteral(tokens);
  if (literal !== undefined) return literal;
  if (tokens.next.kind === 'variable') return parseVariable(tokens);
  if (tokens.accept('EXISTS')) return { kind: 'exists', query: tokens.inParentheses(() => parser.query()) };
  if (tokens.isNext('(')) return parseParentheses(parser);
  if (tokens.accept('CASE')) return parseCase(parser);
  const call = parseCall(parser);
  if (call !== undefined) return call;
  const names = [tokens.name('an expression')];
  while (tokens.accept('.')) names.push(tokens.nameAfterPoint());
  if (tokens.isNext('->') || tokens.isNext('->>')) throw tokens.unsupported('JSON');
  const [name, table, database] = names.reverse() as [string, string?, string?];
  return { kind: 'column', name, ...(table !== undefined && { table }), ...(database !== undefined && { database }) };
}

function parseVariable(tokens: TokenStream): ExpressionNode {
  const { text } = tokens.take();
  const isSystem = text.startsWith('@@');
  const name = text.replace(/^@(?:@(?:(?:session|global|local)\.)?)?/i, '').toLowerCase();
  return { kind: 'variable', name, isSystem, ...(/^@@global\./i.test(text) && { isGlobal: true }) };
}

function parseParentheses(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  return tokens.inParentheses(() => {
    if (tokens.isNext('SELECT') || tokens.isNext('WITH')) return { kind: 'subquery', query: parser.query() };
    const items = tokens.list(() => parser.expression());
    return items.length === 1 ? items[0]! : { kind: 'row', items };
  });
}

function parseCase(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const operand = tokens.isNext('WHEN') ? undefined : parser.expression();
  const branches = [];
  while (tokens.accept('WHEN')) {
    const condition = parser.expression();
    tokens.expect('THEN');
    const when: ExpressionNode = operand === undefined ? condition : compareWith('=', operand, condition);
    branches.push({ when, then: parser.expression() });
  }
  const otherwise = tokens.accept('ELSE') ? parser.expression() : undefined;
  tokens.expect('END');
  return { kind: 'case', branches, ...(otherwise && { otherwise }) };
}
