import type { ExpressionNode, LimitNode, OutputNode, QueryNode, SelectNode, SourceNode } from './ast';
import { parseOrder } from './parse-call';
import type { ExpressionParser } from './expression-parser';

/** Parses a query: a `SELECT` or a `UNION`, possibly in parentheses. */
export function parseQuery(parser: ExpressionParser): QueryNode {
  const { tokens } = parser;
  if (tokens.isNext('WITH')) throw tokens.unsupported('WITH: use a subquery in FROM');
  let left = parseOperand(parser);
  for (;;) {
    const other = ['INTERSECT', 'EXCEPT'].find((word) => tokens.isNext(word));
    if (other !== undefined) throw tokens.unsupported(other);
    if (!tokens.accept('UNION')) return left;
    const isAll = tokens.accept('ALL');
    if (!isAll) tokens.accept('DISTINCT');
    const right = parseOperand(parser);
    left = unionOf(left, right, isAll);
    // An ORDER BY or LIMIT after the last SELECT applies to the whole union, unless it is inside parentheses.
    const order = tokens.accept('ORDER', 'BY') ? parseOrder(parser) : left.order;
    const limit = parseLimit(parser) ?? left.limit;
    left = { ...left, order, ...(limit && { limit }) };
  }
}

function unionOf(left: QueryNode, right: QueryNode, isAll: boolean): QueryNode {
  if (right.kind !== 'select' || right.isInParentheses) return { kind: 'union', left, right, isAll, order: [] };
  const { order, limit, ...last } = right;
  return { kind: 'union', left, right: { ...last, order: [] }, isAll, order, ...(limit && { limit }) };
}

function parseOperand(parser: ExpressionParser): QueryNode {
  const { tokens } = parser;
  if (!tokens.isNext('(')) return parseSelect(parser);
  return { ...tokens.inParentheses(() => parser.query()), isInParentheses: true };
}

function parseSelect(parser: ExpressionParser): SelectNode {
  const { tokens } = parser;
  tokens.expect('SELECT');
  const isDistinct = parseModifiers(parser);
  const output = tokens.list(() => parseOutput(parser));
  if (tokens.isNext('INTO')) throw tokens.unsupported('SELECT INTO');
  const from = tokens.accept('FROM') ? parseSources(parser) : undefined;
  const where = parseClause(parser, 'WHERE');
  const groupBy = tokens.accept('GROUP', 'BY') ? tokens.list(() => parser.expression()) : [];
  if (tokens.isNext('WITH')) throw tokens.unsupported('WITH ROLLUP');
  const having = parseClause(parser, 'HAVING');
  if (tokens.isNext('WINDOW')) throw tokens.unsupported('window functions');
  const order = tokens.accept('ORDER', 'BY') ? parseOrder(parser) : [];
  const limit = parseLimit(parser);
  return {
    kind: 'select',
    isDistinct,
    output,
    ...(from && from.kind === 'table' && from.table.name.toUpperCase() === 'DUAL' && !from.table.database
      ? {}
      : { ...(from && { from }) }),
    ...(where && { where }),
    groupBy,
    ...(having && { having }),
    order,
    ...(limit && { limit }),
    locks: parseLocks(parser),
  };
}

function parseModifiers({ tokens }: ExpressionParser): boolean {
  let isDistinct = false;
  for (;;) {
    const word = tokens.acceptOneOf(
      'DISTINCT',
      'DISTINCTROW',
      'ALL',
      'SQL_NO_CACHE',
      'SQL_CACHE',
      'HIGH_PRIORITY',
      'SQL_SMALL_RESULT',
      'SQL_BIG_RESULT',
    );
    if (word === undefined) break;
    isDistinct ||= word.startsWith('DISTINCT');
  }
  if (tokens.isNext('SQL_CALC_FOUND_ROWS')) throw tokens.unsupported('SQL_CALC_FOUND_ROWS');
  return isDistinct;
}

function parseOutput(parser: ExpressionParser): OutputNode {
  const { tokens } = parser;
  if (tokens.accept('*')) return { kind: 'all' };
  if (tokens.peek(1).text === '.' && tokens.peek(2).text === '*') {
    const table = tokens.name();
    tokens.expect('.', '*');
    return { kind: 'all', table };
  }
  const start = tokens.next.at;
  const expression = parser.expression();
  const isText =
    expression.kind === 'literal' && typeof expression.value === 'string' && expression.type.kind === 'text';
  const text = isText
    ? String(expression.value)
    : expression.kind === 'column'
      ? expression.name
      : tokens.sql.slice(start, tokens.lastEnd);
  const alias = tokens.alias();
  return { kind: 'expression', expression, text, ...(alias !== undefined && { alias }) };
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
    const using = tokens.accept('USING') ? tokens.inParentheses(() => tokens.list(() => tokens.name())) : undefined;
    const isOuter = side !== 'INNER';
    if (isOuter && on === undefined && using === undefined) throw tokens.error(`${side} JOIN needs ON or USING`);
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
  if (tokens.accept('LATERAL')) throw tokens.unsupported('LATERAL');
  if (tokens.isNext('(')) {
    const isQuery = tokens.isNext('(', 'SELECT') || tokens.isNext('(', '(');
    if (!isQuery) return tokens.inParentheses(() => parseSources(parser));
    const query = tokens.inParentheses(() => parser.query());
    const alias = tokens.alias();
    if (alias === undefined) throw tokens.error('every derived table needs an alias');
    const columns = tokens.isNext('(') ? tokens.inParentheses(() => tokens.list(() => tokens.name())) : undefined;
    return { kind: 'derived', query, alias, ...(columns && { columns }) };
  }
  const table = tokens.tableName();
  if (tokens.isNext('PARTITION')) throw tokens.unsupported('partitions');
  const alias = tokens.alias() ?? table.name;
  skipIndexHints(parser);
  return { kind: 'table', table, alias };
}

/** Skips index hints. They do not change results, and the planner ignores them. */
function skipIndexHints({ tokens }: ExpressionParser): void {
  while (tokens.acceptOneOf('USE', 'FORCE', 'IGNORE')) {
    tokens.acceptOneOf('INDEX', 'KEY');
    if (tokens.accept('FOR')) while (!tokens.isNext('(')) tokens.take();
    tokens.inParentheses(() => {
      while (!tokens.isNext(')')) tokens.take();
    });
  }
}
