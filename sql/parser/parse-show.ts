import { unsupported } from '#kit/sql/errors';

import type { ExpressionNode, TableName } from './ast';
import type { ExpressionParser } from './expression-parser';

export interface ShowNode {
  readonly kind: 'show';
  readonly what:
    | 'databases'
    | 'tables'
    | 'columns'
    | 'indexes'
    | 'createTable'
    | 'createDatabase'
    | 'variables'
    | 'nothing'
    | 'engines'
    | 'processes'
    | 'collations'
    | 'tableStatus';
  readonly isFull: boolean;
  readonly table?: TableName;
  readonly database?: string;
  readonly like?: string;
  readonly where?: ExpressionNode;
  /** The column names of the result, for statements that always return no rows. */
  readonly columns?: readonly string[];
}

/** Parses what follows `DESCRIBE` if it is a table. */
export function parseDescribe({ tokens }: ExpressionParser): ShowNode {
  return { kind: 'show', what: 'columns', isFull: false, table: tokens.tableName() };
}

/** Parses the `SHOW` statements that common clients send, such as `SHOW TABLES`. */
export function parseShow(parser: ExpressionParser): ShowNode {
  const { tokens } = parser;
  const isFull = tokens.accept('FULL');
  tokens.acceptOneOf('SESSION', 'GLOBAL', 'EXTENDED');
  const { word, text } = tokens.take();
  const base = { kind: 'show', isFull } as const;
  switch (word) {
    case 'DATABASES':
    case 'SCHEMAS':
      return { ...base, what: 'databases', ...parseFilter(parser) };
    case 'TABLES':
      return { ...base, what: 'tables', ...parseDatabase(parser), ...parseFilter(parser) };
    case 'TABLE':
      tokens.expect('STATUS');
      return { ...base, what: 'tableStatus', ...parseDatabase(parser), ...parseFilter(parser) };
    case 'COLUMNS':
    case 'FIELDS':
      return { ...base, what: 'columns', ...parseTableOf(parser), ...parseFilter(parser) };
    case 'INDEX':
    case 'INDEXES':
    case 'KEYS':
      return { ...base, what: 'indexes', ...parseTableOf(parser), ...parseFilter(parser) };
    case 'CREATE':
      if (tokens.acceptOneOf('DATABASE', 'SCHEMA')) return { ...base, what: 'createDatabase', database: tokens.name() };
      tokens.expect('TABLE');
      return { ...base, what: 'createTable', table: tokens.tableName() };
    case 'VARIABLES':
    case 'STATUS':
      return {
        ...base,
        what: word === 'STATUS' ? 'nothing' : 'variables',
        columns: ['Variable_name', 'Value'],
        ...parseFilter(parser),
      };
    case 'WARNINGS':
    case 'ERRORS':
      return { ...base, what: 'nothing', columns: ['Level', 'Code', 'Message'], ...parseFilter(parser) };
    case 'ENGINES':
      return { ...base, what: 'engines' };
    case 'PROCESSLIST':
      return { ...base, what: 'processes' };
    case 'COLLATION':
      return { ...base, what: 'collations', ...parseFilter(parser) };
    default:
      throw unsupported(`SHOW ${text}`);
  }
}

function parseDatabase({ tokens }: ExpressionParser): Pick<ShowNode, 'database'> {
  return tokens.acceptOneOf('FROM', 'IN') ? { database: tokens.name() } : {};
}

function parseTableOf(parser: ExpressionParser): Pick<ShowNode, 'table'> {
  const { tokens } = parser;
  if (!tokens.acceptOneOf('FROM', 'IN')) throw tokens.error('expected FROM');
  const table = tokens.tableName();
  return { table: { ...table, ...parseDatabase(parser) } };
}

function parseFilter(parser: ExpressionParser): Pick<ShowNode, 'like' | 'where'> {
  const { tokens } = parser;
  if (tokens.accept('LIKE')) return { like: tokens.text() };
  if (tokens.accept('WHERE')) return { where: parser.expression() };
  if (tokens.accept('LIMIT')) while (tokens.next.kind !== 'end' && !tokens.isNext(';')) tokens.take();
  return {};
}
