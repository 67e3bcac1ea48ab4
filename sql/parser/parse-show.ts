import { unsupported } from '#kit/sql/errors';

import type { ExpressionNode, TableName } from './ast';
import type { ExpressionParser } from './expression-parser';

export interface ShowNode {
  readonly kind: 'show';
  readonly what:
    | 'databases'
    | 'tables'
    | 'tableStatus'
    | 'columns'
    | 'indexes'
    | 'createTable'
    | 'createView'
    | 'createDatabase'
    | 'variables'
    | 'warnings'
    | 'errors'
    | 'engines'
    | 'processes'
    | 'collations'
    | 'characterSets'
    | 'nothing';
  readonly isFull: boolean;
  readonly isGlobal?: boolean;
  readonly ifNotExists?: boolean;
  readonly table?: TableName;
  readonly database?: string;
  readonly like?: string;
  readonly where?: ExpressionNode;
  readonly limit?: { readonly offset: number; readonly count: number };
  /** The column names of the result, for statements that always return no rows. */
  readonly columns?: readonly string[];
}

type Subject = Omit<ShowNode, 'kind' | 'isFull'>;

/** Parses what follows `DESCRIBE` if it is a table. A pattern for the names of the columns can follow it. */
export function parseDescribe({ tokens }: ExpressionParser): ShowNode {
  const node: ShowNode = { kind: 'show', what: 'columns', isFull: false, table: tokens.tableName() };
  if (tokens.isAtEnd || tokens.isNext(';')) return node;
  return { ...node, like: tokens.next.kind === 'text' ? tokens.text() : tokens.name('a column') };
}

const WITH_FULL: readonly (string | undefined)[] = ['TABLES', 'COLUMNS', 'FIELDS', 'PROCESSLIST', 'TRIGGERS'];

/** Parses what follows `SHOW`. */
export function parseShow(parser: ExpressionParser): ShowNode {
  const { tokens } = parser;
  // EXTENDED adds hidden tables, columns and indexes. There are none.
  tokens.accept('EXTENDED');
  const isFull = tokens.accept('FULL');
  if (isFull && !WITH_FULL.includes(tokens.next.word)) throw tokens.error('expected TABLES, COLUMNS or PROCESSLIST');
  const scope = tokens.acceptOneOf('SESSION', 'LOCAL', 'GLOBAL');
  if (scope !== undefined && !tokens.isNext('VARIABLES') && !tokens.isNext('STATUS'))
    throw tokens.error('expected VARIABLES or STATUS');
  const isGlobal = scope === 'GLOBAL';
  const found = SUBJECTS.find(([names]) => names.some((name) => tokens.accept(...name.split(' '))));
  if (found !== undefined) return { kind: 'show', isFull, isGlobal, ...found[1](parser) };
  if (tokens.next.kind !== 'word') throw tokens.error('expected what to show');
  throw unsupported(`SHOW ${tokens.isNext('CREATE') ? `CREATE ${tokens.peek(1).word}` : tokens.next.word}`);
}

const SETTINGS = 'character_set_client collation_connection';

/** A list of what TypeKV does not have. It is empty instead of refused, because dumps and tools ask for it. */
function nothing(parser: ExpressionParser, columns: string): Subject {
  return { what: 'nothing', columns: columns.split(' '), ...parseDatabase(parser), ...parseFilter(parser) };
}

const SUBJECTS: readonly (readonly [names: readonly string[], parse: (parser: ExpressionParser) => Subject])[] = [
  [['DATABASES', 'SCHEMAS'], (parser) => ({ what: 'databases', ...parseFilter(parser) })],
  [['TABLES'], (parser) => ({ what: 'tables', ...parseDatabase(parser), ...parseFilter(parser) })],
  [['TABLE STATUS'], (parser) => ({ what: 'tableStatus', ...parseDatabase(parser), ...parseFilter(parser) })],
  [['COLUMNS', 'FIELDS'], (parser) => ({ what: 'columns', ...parseTableOf(parser), ...parseFilter(parser) })],
  [['INDEX', 'INDEXES', 'KEYS'], (parser) => ({ what: 'indexes', ...parseTableOf(parser), ...parseFilter(parser) })],
  [['CREATE TABLE'], ({ tokens }) => ({ what: 'createTable', table: tokens.tableName() })],
  [['CREATE VIEW'], ({ tokens }) => ({ what: 'createView', table: tokens.tableName() })],
  [
    ['CREATE DATABASE', 'CREATE SCHEMA'],
    ({ tokens }) => ({
      what: 'createDatabase',
      ifNotExists: tokens.accept('IF', 'NOT', 'EXISTS'),
      database: tokens.name(),
    }),
  ],
  [['VARIABLES'], (parser) => ({ what: 'variables', ...parseFilter(parser) })],
  [['WARNINGS'], (parser) => ({ what: 'warnings', ...parseLimit(parser) })],
  [['ERRORS'], (parser) => ({ what: 'errors', ...parseLimit(parser) })],
  [['ENGINES', 'STORAGE ENGINES'], () => ({ what: 'engines' })],
  [['PROCESSLIST'], () => ({ what: 'processes' })],
  [['COLLATION'], (parser) => ({ what: 'collations', ...parseFilter(parser) })],
  [['CHARACTER SET', 'CHARSET'], (parser) => ({ what: 'characterSets', ...parseFilter(parser) })],
  [['STATUS'], (parser) => nothing(parser, 'Variable_name Value')],
  [
    ['TRIGGERS'],
    (parser) => nothing(parser, `Trigger Event Table Statement Timing Created sql_mode Definer ${SETTINGS}`),
  ],
  [['EVENTS'], (parser) => nothing(parser, `Db Name Definer Type Starts Ends Status Originator ${SETTINGS}`)],
  [
    ['PROCEDURE STATUS', 'FUNCTION STATUS'],
    (parser) => nothing(parser, `Db Name Type Definer Modified Created Security_type Comment ${SETTINGS}`),
  ],
];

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
  return tokens.accept('WHERE') ? { where: parser.expression() } : {};
}

function parseLimit({ tokens }: ExpressionParser): Pick<ShowNode, 'limit'> {
  if (!tokens.accept('LIMIT')) return {};
  const first = tokens.wholeNumber();
  if (tokens.accept(',')) return { limit: { offset: first, count: tokens.wholeNumber() } };
  return { limit: { count: first, offset: tokens.accept('OFFSET') ? tokens.wholeNumber() : 0 } };
}
