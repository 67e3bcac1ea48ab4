import { sqlError } from '#kit/sql/errors';

import type { ExpressionNode, LimitNode, OutputNode, QueryNode, SelectNode, SourceNode } from './ast';
import { acceptIgnored } from './ignored';
import { parseOrder } from './parse-call';
import type { ExpressionParser } from './expression-parser';
import type { TokenStream } from './token-stream';

/** Parses a query: a `SELECT` or a `UNION`, possibly in parentheses. */
export function parseQuery(parser: ExpressionParser): QueryNode {
  return parser.tokens.accept('WITH')
    ? parser.commonTables.parse(parser, () => parseUnion(parser))
    : parseUnion(parser);
}

function parseUnion(parser: ExpressionParser): QueryNode {
  const { tokens } = parser;
  let left = parseOperand(parser);
  for (;;) {
    const other = ['INTERSECT', 'EXCEPT'].find((word) => tokens.isNext(word));
    if (other !== undefined) throw tokens.unsupported(other);
    if (!tokens.accept('UNION')) return withOuterClauses(parser, left);
    const isAll = tokens.accept('ALL');
    if (!isAll) tokens.accept('DISTINCT');
    const right = rejectCalcFoundRows(parseOperand(parser));
    left = counting(left, (operand) => unionOf(operand, right, isAll));
  }
}

/** `SQL_CALC_FOUND_ROWS` in the first operand applies to the whole query that is built around it. */
function counting(first: QueryNode, build: (operand: QueryNode) => QueryNode): QueryNode {
  return first.countsRows ? { ...build({ ...first, countsRows: false }), countsRows: true } : build(first);
}

/** @throws SqlError ER_CANT_USE_OPTION_HERE if the query has `SQL_CALC_FOUND_ROWS` */
export function rejectCalcFoundRows(query: QueryNode): QueryNode {
  if (query.countsRows) throw sqlError('ER_CANT_USE_OPTION_HERE', "Incorrect usage/placement of 'SQL_CALC_FOUND_ROWS'");
  return query;
}

/** Parses the `ORDER BY` and `LIMIT` after a closing parenthesis. They apply to the whole query. */
function withOuterClauses(parser: ExpressionParser, query: QueryNode): QueryNode {
  const order = parser.tokens.accept('ORDER', 'BY') ? parseOrder(parser) : [];
  const limit = parseLimit(parser);
  if (order.length === 0 && limit === undefined) return query;
  const clauses = { order: order.length > 0 ? order : query.order, ...(limit && { limit }) };
  if (query.limit === undefined) return { ...query, ...clauses };
  if (query.isInParentheses !== true) throw parser.tokens.error('LIMIT must be the last clause');
  const all = { output: [{ kind: 'all' }], groupBy: [], isDistinct: false, locks: false } as const;
  return counting(query, (inner) => {
    const from = { kind: 'derived', query: inner, alias: 'result' } as const;
    return { kind: 'select', from, ...all, order, ...(limit && { limit }) };
  });
}

/** An `ORDER BY` or `LIMIT` after the last `SELECT` applies to the whole union, unless it is inside parentheses. */
function unionOf(left: QueryNode, right: QueryNode, isAll: boolean): QueryNode {
  if (right.kind !== 'select' || right.isInParentheses) return { kind: 'union', left, right, isAll, order: [] };
  const { order, limit, ...last } = right;
  return { kind: 'union', left, right: { ...last, order: [] }, isAll, order, ...(limit && { limit }) };
}

function parseOperand(parser: ExpressionParser): QueryNode {
  const { tokens } = parser;
  if (!tokens.isNext('(')) return parseSelect(parser);
  return { ...tokens.inParentheses(() => parser.query(true)), isInParentheses: true };
}

function parseSelect(parser: ExpressionParser): SelectNode {
  const { tokens } = parser;
  tokens.expect('SELECT');
  const maxExecutionMs = Number(/\bMAX_EXECUTION_TIME\s*\(\s*(\d+)\s*\)/i.exec(tokens.hint() ?? '')?.[1] ?? 0);
  const modifiers = parseModifiers(parser);
  const output = tokens.list(() => parseOutput(parser));
  if (tokens.isNext('INTO')) throw tokens.unsupported('SELECT INTO');
  const from = tokens.accept('FROM') ? parseSources(parser) : undefined;
  const where = parseClause(parser, 'WHERE');
  const groupBy = tokens.accept('GROUP', 'BY') ? tokens.list(() => parser.expression()) : [];
  if (tokens.isNext('WITH', 'ROLLUP')) throw tokens.unsupported('WITH ROLLUP');
  if (tokens.isNext('ASC') || tokens.isNext('DESC')) throw tokens.unsupported('a direction in GROUP BY: use ORDER BY');
  const having = parseClause(parser, 'HAVING');
  if (tokens.isNext('WINDOW')) throw tokens.unsupported('named windows');
  const order = tokens.accept('ORDER', 'BY') ? parseOrder(parser) : [];
  const limit = parseLimit(parser);
  const locks = parseLocks(parser);
  if (tokens.isNext('INTO')) throw tokens.unsupported('SELECT INTO');
  return {
    kind: 'select',
    ...modifiers,
    output,
    ...(from && from.kind === 'table' && from.table.name.toUpperCase() === 'DUAL' && !from.table.database
      ? {}
      : { ...(from && { from }) }),
    ...(where && { where }),
    groupBy,
    ...(having && { having }),
    order,
    ...(limit && { limit }),
    locks,
    ...(maxExecutionMs > 0 && { maxExecutionMs }),
  };
}

function parseModifiers({ tokens }: ExpressionParser): Pick<SelectNode, 'isDistinct' | 'countsRows'> {
  let [isDistinct, countsRows] = [false, false];
  for (;;) {
    const word =
      tokens.acceptOneOf('DISTINCT', 'DISTINCTROW', 'ALL', 'SQL_CALC_FOUND_ROWS') ??
      acceptIgnored(tokens, 'queryHints');
    if (word === undefined) return { isDistinct, ...(countsRows && { countsRows }) };
    isDistinct ||= word.startsWith('DISTINCT');
    countsRows ||= word === 'SQL_CALC_FOUND_ROWS';
  }
}

function parseOutput(parser: ExpressionParser): OutputNode {
  const { tokens } = parser;
  const start = tokens.next.at;
  if (tokens.accept('*')) return { kind: 'all', span: { at: start, end: tokens.lastEnd } };
  const isSymbol = (distance: number, text: string): boolean => isAt(tokens, distance, text);
  if (isSymbol(1, '.') && (isSymbol(2, '*') || (isSymbol(3, '.') && isSymbol(4, '*')))) {
    const { name: table, ...qualifier } = isSymbol(2, '*') ? { name: tokens.name() } : tokens.tableName();
    tokens.expect('.', '*');
    return { kind: 'all', table, ...qualifier, span: { at: start, end: tokens.lastEnd } };
  }
  const expression = parser.expression();
  const isText =
    expression.kind === 'literal' && typeof expression.value === 'string' && expression.type.kind === 'text';
  const text = isText
    ? String(expression.value)
    : expression.kind === 'column'
      ? expression.name
      : tokens.sql.slice(start, tokens.lastEnd);
  const isQuoted = tokens.peek(-1).kind === 'quoted';
  const alias = tokens.alias();
  return { kind: 'expression', expression, text, ...(isQuoted && { isQuoted }), ...(alias !== undefined && { alias }) };
}

export function parseClause(parser: ExpressionParser, word: string): ExpressionNode | undefined {
  return parser.tokens.accept(word) ? parser.expression() : undefined;
}

export function parseLimit(parser: ExpressionParser): LimitNode | undefined {
  const { tokens } = parser;
  if (!tokens.accept('LIMIT')) return undefined;
  const first = parser.expression();
  if (tokens.accept(',')) return { offset: first, count: parser.expression() };
  return tokens.accept('OFFSET') ? { count: first, offset: parser.expression() } : { count: first };
}

function parseLocks({ tokens }: ExpressionParser): boolean {
  const locks =
    tokens.accept('FOR', 'UPDATE') || tokens.accept('FOR', 'SHARE') || tokens.accept('LOCK', 'IN', 'SHARE', 'MODE');
  if (locks && ['NOWAIT', 'SKIP', 'WAIT', 'OF'].some((word) => tokens.isNext(word)))
    throw tokens.unsupported(`FOR UPDATE ${tokens.next.text}`);
  return locks;
}

/** Parses the tables of a `FROM` clause, with their joins. */
export function parseSources(parser: ExpressionParser): SourceNode {
  const { tokens } = parser;
  let left = parseJoins(parser);
  while (tokens.accept(',')) left = { kind: 'join', isOuter: false, left, right: parseJoins(parser) };
  return left;
}

function parseJoins(parser: ExpressionParser): SourceNode {
  const { tokens } = parser;
  let left = parseSource(parser);
  for (;;) {
    if (tokens.isNext('NATURAL')) throw tokens.unsupported('NATURAL JOIN: name the columns with USING');
    const side = parseJoinWords(parser);
    if (side === undefined) return left;
    const right = parseSource(parser);
    const on = parseClause(parser, 'ON');
    const hasUsing = on === undefined && tokens.accept('USING');
    const using = hasUsing ? tokens.inParentheses(() => tokens.list(() => tokens.name())) : undefined;
    if (tokens.isNext('USING') || (tokens.isNext('ON') && !tokens.isNext('ON', 'DUPLICATE')))
      throw tokens.error('a join can have only one ON or USING, and a nested join needs parentheses');
    const isOuter = side !== 'INNER';
    if (isOuter && on === undefined && using === undefined)
      throw tokens.error(`${side} JOIN needs ON or USING, and a nested join needs parentheses`);
    const sides = side === 'RIGHT' ? { left: right, right: left, isSwapped: true } : { left, right };
    left = { kind: 'join', isOuter, ...sides, ...(on && { on }), ...(using && { using }) };
  }
}

function parseJoinWords({ tokens }: ExpressionParser): 'INNER' | 'LEFT' | 'RIGHT' | undefined {
  const side = tokens.acceptOneOf('LEFT', 'RIGHT') as 'LEFT' | 'RIGHT' | undefined;
  if (side !== undefined) {
    tokens.accept('OUTER');
    tokens.expect('JOIN');
    return side;
  }
  if (
    tokens.accept('JOIN') ||
    tokens.accept('INNER', 'JOIN') ||
    tokens.accept('CROSS', 'JOIN') ||
    tokens.accept('STRAIGHT_JOIN')
  )
    return 'INNER';
  return undefined;
}

function parseSource(parser: ExpressionParser): SourceNode {
  const { tokens } = parser;
  const isLateral = tokens.accept('LATERAL');
  if (isLateral || tokens.isNext('(')) {
    if (!isLateral && !isQueryNext(tokens)) return tokens.inParentheses(() => parseSources(parser));
    const query = tokens.inParentheses(() => parser.query());
    const alias = tokens.alias();
    if (alias === undefined) throw tokens.error('every derived table needs an alias');
    const columns = tokens.isNext('(') ? tokens.inParentheses(() => tokens.list(() => tokens.name())) : undefined;
    return { kind: 'derived', query, alias, ...(columns && { columns }), ...(isLateral && { sees: 'tables before' }) };
  }
  const { at } = tokens.next;
  const table = tokens.tableName();
  const span = { at, end: tokens.lastEnd };
  if (tokens.isNext('(')) throw tokens.unsupported(`the table function ${table.name}`);
  if (tokens.isNext('PARTITION')) throw tokens.unsupported('partitions');
  const alias = tokens.alias() ?? table.name;
  const isCommon = parser.commonTables.has(table.name);
  if (isCommon && table.database === undefined) return parser.commonTables.use(table.name, alias);
  skipIndexHints(parser);
  // A view must not shorten a name that would then mean a table of `WITH`, so such a name has no span.
  return { kind: 'table', table, alias, ...(!isCommon && { span }) };
}

/**
 * Whether the next parentheses contain a query. In `((SELECT …) UNION …)` they do, and in `((SELECT …) a JOIN …)` they
 * contain a join: the token after each inner pair decides.
 */
function isQueryNext(tokens: TokenStream): boolean {
  let open = 0;
  while (isAt(tokens, open, '(')) open++;
  if (!isAt(tokens, open, 'SELECT') && !isAt(tokens, open, 'WITH')) return false;
  for (let distance = open, depth = open; open > 1 && tokens.peek(distance).kind !== 'end'; distance++) {
    if (isAt(tokens, distance, '(')) depth++;
    if (!isAt(tokens, distance, ')') || --depth >= open) continue;
    if (![')', 'UNION', 'INTERSECT', 'EXCEPT', 'ORDER', 'LIMIT'].some((word) => isAt(tokens, distance + 1, word)))
      return false;
    open--;
  }
  return true;
}

function isAt(tokens: TokenStream, distance: number, expected: string): boolean {
  const { kind, text, word } = tokens.peek(distance);
  return (kind === 'symbol' ? text : word) === expected;
}

function skipIndexHints({ tokens }: ExpressionParser): void {
  while (acceptIgnored(tokens, 'indexHints') !== undefined) {
    if (tokens.accept('FOR') && !tokens.accept('ORDER', 'BY') && !tokens.accept('GROUP', 'BY')) tokens.expect('JOIN');
    tokens.inParentheses(() => tokens.isNext(')') || tokens.list(() => tokens.accept('PRIMARY') || tokens.name()));
  }
}
