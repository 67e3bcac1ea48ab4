import type { Assignment, DeleteNode, ExpressionNode, InsertNode, SourceNode, TableName, UpdateNode } from './ast';
import { parseOrder } from './parse-call';
import type { ExpressionParser } from './expression-parser';
import { acceptIgnored } from './ignored';
import { parseLiteral } from './parse-literal';
import { parseClause, parseLimit, parseSources } from './parse-query';

const TOKENS_PER_STEP = 8_192;

/** Parses `INSERT` and `REPLACE`. It works in steps, because a statement of a dump can have millions of values. */
export function* parseInsert(parser: ExpressionParser): Generator<void, InsertNode> {
  const { tokens } = parser;
  const isReplace = tokens.take().word === 'REPLACE';
  while (acceptIgnored(tokens, 'writeHints'));
  const ignoresDuplicates = !isReplace && tokens.accept('IGNORE');
  tokens.accept('INTO');
  const table = tokens.tableName();
  const base = { kind: 'insert', table, isReplace, ignoresDuplicates } as const;
  if (tokens.accept('SET')) {
    const assignments = tokens.list(() => parseAssignment(parser));
    const columns = assignments.map(({ column }) => column);
    return {
      ...base,
      columns,
      assignments,
      rows: [assignments.map(({ value }) => value)],
      onDuplicate: parseOnDuplicate(parser, isReplace),
    };
  }
  const isList = tokens.isNext('(') && !tokens.isNext('(', 'SELECT') && !tokens.isNext('(', 'WITH');
  const columns = isList
    ? tokens.inParentheses(() => (tokens.isNext(')') ? undefined : tokens.list(() => tokens.name())))
    : undefined;
  const named = { ...base, ...(columns && { columns }) };
  if (!tokens.acceptOneOf('VALUES', 'VALUE'))
    return { ...named, query: parser.query(true), onDuplicate: parseOnDuplicate(parser, isReplace) };
  const rows = [parseRow(parser)];
  while (tokens.accept(',')) {
    if (tokens.tokensOfStep >= TOKENS_PER_STEP) {
      yield;
      tokens.startStep();
    }
    rows.push(parseRow(parser));
  }
  if (tokens.isNext('AS')) throw tokens.unsupported('an alias for new rows: use VALUES(column)');
  return { ...named, rows, onDuplicate: parseOnDuplicate(parser, isReplace) };
}

function parseRow(parser: ExpressionParser): ExpressionNode[] {
  const { tokens } = parser;
  return tokens.inParentheses(() => (tokens.isNext(')') ? [] : tokens.list(() => parseNewValue(parser))));
}

function parseNewValue(parser: ExpressionParser): ExpressionNode {
  // Most values of a dump are literals. They need none of the levels of operators.
  const { kind, text } = parser.tokens.peek(1);
  const literal = kind === 'symbol' && (text === ',' || text === ')') ? parseLiteral(parser.tokens) : undefined;
  if (literal !== undefined) return literal;
  const isDefault = parser.tokens.isNext('DEFAULT') && parser.tokens.peek(1).text !== '(';
  if (!isDefault) return parser.expression();
  parser.tokens.take();
  return { kind: 'default' };
}

function parseAssignment(parser: ExpressionParser): Assignment {
  const { tokens } = parser;
  const names = [tokens.name('a column')];
  while (names.length < 3 && tokens.accept('.')) names.push(tokens.nameAfterPoint());
  const [column, table, database] = names.reverse() as [string, string?, string?];
  if (!tokens.acceptOneOf('=', ':=')) throw tokens.error('expected =');
  return {
    column,
    ...(table !== undefined && { table }),
    ...(database !== undefined && { database }),
    value: parseNewValue(parser),
  };
}

function parseOnDuplicate(parser: ExpressionParser, isReplace: boolean): readonly Assignment[] {
  const { tokens } = parser;
  const found =
    !isReplace && tokens.accept('ON', 'DUPLICATE', 'KEY', 'UPDATE') ? tokens.list(() => parseAssignment(parser)) : [];
  if (tokens.isNext('RETURNING')) throw tokens.unsupported('RETURNING');
  return found;
}

function parseRest(parser: ExpressionParser): Pick<UpdateNode, 'where' | 'order' | 'limit'> {
  const where = parseClause(parser, 'WHERE');
  const order = parser.tokens.accept('ORDER', 'BY') ? parseOrder(parser) : [];
  const limit = parseLimit(parser);
  if (parser.tokens.isNext('RETURNING')) throw parser.tokens.unsupported('RETURNING');
  return { ...(where && { where }), order, ...(limit && { limit }) };
}

export function parseUpdate(parser: ExpressionParser): UpdateNode {
  const { tokens } = parser;
  tokens.expect('UPDATE');
  while (acceptIgnored(tokens, 'writeHints'));
  if (tokens.isNext('IGNORE')) throw tokens.unsupported('UPDATE IGNORE');
  const source = parseSources(parser);
  tokens.expect('SET');
  const assignments = tokens.list(() => parseAssignment(parser));
  return { kind: 'update', source, assignments, ...parseRest(parser) };
}

export function parseDelete(parser: ExpressionParser): DeleteNode {
  const { tokens } = parser;
  tokens.expect('DELETE');
  while (acceptIgnored(tokens, 'writeHints'));
  if (tokens.isNext('IGNORE')) throw tokens.unsupported('DELETE IGNORE');
  const before = tokens.isNext('FROM') ? undefined : parseTargets(parser);
  tokens.expect('FROM');
  const start = parseSources(parser);
  const hasUsing = before === undefined && tokens.accept('USING');
  if (before === undefined && !hasUsing && start.kind === 'join')
    throw tokens.error('a DELETE with several tables must name those to delete from, as in DELETE a FROM a JOIN b,');
  const source = hasUsing ? parseSources(parser) : start;
  if ((before !== undefined || hasUsing) && (tokens.isNext('ORDER') || tokens.isNext('LIMIT')))
    throw tokens.error('a DELETE that lists the tables to delete from cannot have ORDER BY or LIMIT');
  return { kind: 'delete', targets: before ?? targetsOf(start), source, ...parseRest(parser) };
}

function parseTargets(parser: ExpressionParser): TableName[] {
  return parser.tokens.list(() => {
    const table = parser.tokens.tableName();
    parser.tokens.accept('.', '*');
    return table;
  });
}

function targetsOf(list: SourceNode): TableName[] {
  const targets: TableName[] = [];
  for (const open = [list]; open.length > 0;) {
    const source = open.pop()!;
    if (source.kind === 'join') open.push(source.right, source.left);
    else targets.push({ ...(source.kind === 'table' && source.table), name: source.alias });
  }
  return targets;
}
