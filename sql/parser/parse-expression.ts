import { requireSupported, collationNamed } from '#sql/values/collations';
import { sqlError } from '#kit/sql/errors';

import type { BinaryOperator, ExpressionNode } from './ast';
import type { ExpressionParser } from './expression-parser';
import { checkDepth, withDepthLimit } from './expression-depth';
import { callNode, parseCall, parseInterval } from './parse-call';
import { takeCharacterSetName } from './parse-cast';
import { parseLiteral } from './parse-literal';
import { compareWith, joinBalanced } from './row-expressions';
import type { Token } from './lexer';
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

/** The precedence of the arithmetic and bitwise operators. */
const CALCULATIONS: ReadonlyMap<string, number> = new Map(
  [['|'], ['&'], ['<<', '>>'], ['+', '-'], ['*', '/', 'DIV', '%', 'MOD'], ['^']].flatMap((operators, level) =>
    operators.map((operator) => [operator, level] as const),
  ),
);

/**
 * Parses an expression. From the lowest precedence to the highest: `OR`, `XOR`, `AND`, `NOT`, comparisons, arithmetic.
 * @throws SqlError ER_STACK_OVERRUN_NEED_MORE if it is nested too deeply
 */
export function parseExpression(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  // Most expressions of a large statement are the literals of a list.
  const literal = /^[,)]$/.test(operatorOf(tokens.peek(1))) ? parseLiteral(tokens) : undefined;
  return literal ?? checkDepth(tokens, () => parseOr(parser));
}

function operatorOf({ kind, text, word }: Token): string {
  return kind === 'symbol' ? text : word;
}

function parseOr(parser: ExpressionParser): ExpressionNode {
  const terms = [parseXor(parser)];
  while (parser.tokens.acceptOneOf('OR', '||')) terms.push(parseXor(parser));
  return joinBalanced('OR', terms);
}

function parseXor(parser: ExpressionParser): ExpressionNode {
  const terms = [parseAnd(parser)];
  while (parser.tokens.accept('XOR')) terms.push(parseAnd(parser));
  return joinBalanced('XOR', terms);
}

function parseAnd(parser: ExpressionParser): ExpressionNode {
  const terms = [parseNot(parser)];
  while (parser.tokens.acceptOneOf('AND', '&&')) terms.push(parseNot(parser));
  return joinBalanced('AND', terms);
}

function parseNot(parser: ExpressionParser): ExpressionNode {
  return parser.tokens.accept('NOT') ? negated(withDepthLimit(() => parseNot(parser))) : parseComparison(parser);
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
  if (tokens.next.kind !== 'word') return operand;
  const isNegated = ['IN', 'BETWEEN', 'LIKE', 'REGEXP', 'RLIKE'].includes(tokens.peek(1).word) && tokens.accept('NOT');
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
    const high = withDepthLimit(() => parsePredicate(parser));
    if (operand.kind !== 'row') return { kind: 'between', operand, low, high };
    return joinBalanced('AND', [compareWith('>=', operand, low), compareWith('<=', operand, high)]);
  }
  if (tokens.accept('LIKE'))
    return { kind: 'like', operand, pattern: parser.calculation(), escape: parseEscape(tokens) };
  if (tokens.acceptOneOf('REGEXP', 'RLIKE')) return { kind: 'regexp', operand, pattern: parser.calculation() };
  if (tokens.isNext('SOUNDS', 'LIKE')) throw tokens.unsupported('SOUNDS LIKE');
  if (tokens.isNext('MEMBER', 'OF')) throw tokens.unsupported('MEMBER OF: use JSON_CONTAINS');
  return undefined;
}

function parseEscape(tokens: TokenStream): string {
  const escape = tokens.accept('ESCAPE') ? tokens.text() : '\\';
  if ([...escape].length > 1) throw sqlError('ER_WRONG_ARGUMENTS', 'Incorrect arguments to ESCAPE');
  return escape;
}

function parseIn(parser: ExpressionParser, operand: ExpressionNode): ExpressionNode {
  const { tokens } = parser;
  return tokens.inParentheses(() => {
    if (tokens.isNext('SELECT') || tokens.isNext('WITH')) return { kind: 'inQuery', operand, query: parser.query() };
    const list = tokens.list(() => parser.expression());
    const only = list.length === 1 ? list[0]! : undefined;
    if (only?.kind === 'subquery') return { kind: 'inQuery', operand, query: only.query };
    return { kind: 'in', operand, list };
  });
}

/** Parses by precedence climbing. Operators with a precedence below `levelMin` end the expression. */
export function parseCalculation(parser: ExpressionParser, levelMin = 0): ExpressionNode {
  const { tokens } = parser;
  for (let left = parseUnary(parser); ;) {
    const found = operatorOf(tokens.next);
    const level = CALCULATIONS.get(found);
    if (level === undefined || level < levelMin) return left;
    tokens.take();
    const operator = (found === 'MOD' ? '%' : found) as BinaryOperator;
    if (tokens.isNext('INTERVAL') && (operator === '+' || operator === '-'))
      left = parseDateStep(parser, operator, left);
    else left = { kind: 'binary', operator, left, right: parseCalculation(parser, level + 1) };
  }
}

/** Parses date arithmetic, such as `date + INTERVAL 1 DAY`. */
function parseDateStep(parser: ExpressionParser, operator: string, date: ExpressionNode): ExpressionNode {
  const name = operator === '+' ? 'DATE_ADD' : 'DATE_SUB';
  return callNode(parser.tokens, name, [date, ...parseInterval(parser)]);
}

function parseUnary(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const prefix = operatorOf(tokens.next);
  if (['+', '-', '~', '!', 'BINARY'].includes(prefix)) {
    tokens.take();
    const operand = withDepthLimit(() => parseUnary(parser));
    if (prefix === '~') return { kind: 'unary', operator: '~', operand };
    if (prefix === 'BINARY') return { kind: 'cast', operand, type: { kind: 'binary' } };
    return prefix === '+' ? operand : prefix === '-' ? minus(operand) : negated(operand);
  }
  if (prefix === 'INTERVAL') return parseIntervalFirst(parser);
  let operand = parsePrimary(parser);
  while (tokens.accept('COLLATE'))
    operand = {
      kind: 'collate',
      operand,
      collation: requireSupported(collationNamed(takeCharacterSetName(tokens))).name,
    };
  return operand;
}

/** Parses `INTERVAL 1 DAY + date`. */
function parseIntervalFirst(parser: ExpressionParser): ExpressionNode {
  const interval = parseInterval(parser);
  parser.tokens.expect('+');
  const date = withDepthLimit(() => parseCalculation(parser, CALCULATIONS.get('*')));
  return callNode(parser.tokens, 'DATE_ADD', [date, ...interval]);
}

/**
 * Folds a minus sign into an integer literal. This is needed for -2^63, because 2^63 alone does not fit a signed
 * integer.
 */
function minus(operand: ExpressionNode): ExpressionNode {
  if (operand.kind === 'literal' && typeof operand.value === 'bigint' && operand.value <= 2n ** 63n)
    return {
      kind: 'literal',
      value: -operand.value,
      type: operand.type.isUnsigned === true ? { kind: 'integer' } : operand.type,
    };
  return { kind: 'unary', operator: '-', operand };
}

function parsePrimary(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const literal = parseLiteral(tokens);
  if (literal !== undefined) return literal;
  if (tokens.next.kind === 'variable') return parseVariable(parser);
  if (tokens.accept('EXISTS')) return { kind: 'exists', query: tokens.inParentheses(() => parser.query()) };
  if (tokens.isNext('(') || (tokens.isNext('ROW', '(') && tokens.accept('ROW'))) return parseParentheses(parser);
  if (tokens.accept('CASE')) return parseCase(parser);
  return parseCall(parser) ?? parseJsonPath(tokens, parseColumn(tokens));
}

function parseColumn(tokens: TokenStream): ExpressionNode {
  const names = [tokens.name('an expression')];
  while (names.length < 3 && tokens.accept('.')) names.push(tokens.nameAfterPoint());
  if (names.length > 1 && tokens.isNext('(')) throw tokens.unsupported(`stored functions (${names.join('.')})`);
  const [name, table, database] = names.reverse() as [string, string?, string?];
  return { kind: 'column', name, ...(table !== undefined && { table }), ...(database !== undefined && { database }) };
}

/** Parses `column -> '$.path'` and `column ->> '$.path'`, if an arrow follows the column. */
function parseJsonPath(tokens: TokenStream, column: ExpressionNode): ExpressionNode {
  const arrow = tokens.acceptOneOf('->', '->>');
  if (arrow === undefined) return column;
  const path = parseLiteral(tokens);
  if (path === undefined) throw tokens.error('expected a JSON path in quotes');
  const found = callNode(tokens, '->', [column, path]);
  return arrow === '->' ? found : callNode(tokens, 'JSON_UNQUOTE', [found]);
}

function parseVariable(parser: ExpressionParser): ExpressionNode {
  const { tokens } = parser;
  const { text } = tokens.take();
  const isSystem = text.startsWith('@@');
  const name = text.replace(/^@(?:@(?:(?:session|global|local)\.)?)?/i, '').toLowerCase();
  const node = { kind: 'variable', name, isSystem } as const;
  if (isSystem) return { ...node, ...(/^@@global\./i.test(text) && { isGlobal: true }) };
  if (tokens.accept(':=')) return { ...node, assigned: parser.expression() };
  return { ...node, ...(tokens.isAssigned(`@${name}`) && { isAssigned: true }) };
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
  do {
    tokens.expect('WHEN');
    const when = parser.expression();
    tokens.expect('THEN');
    branches.push({ when, then: parser.expression() });
  } while (tokens.isNext('WHEN'));
  const otherwise = tokens.accept('ELSE') ? parser.expression() : undefined;
  tokens.expect('END');
  return { kind: 'case', ...(operand && { operand }), branches, ...(otherwise && { otherwise }) };
}
