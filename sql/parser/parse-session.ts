import { unsupported } from '#kit/sql/errors';

import type { SessionNode, SetNode, ShowNode } from './definition-nodes';
import type { ExpressionNode } from './ast';
import type { ExpressionParser } from './expression-parser';

type Assignments = SetNode['assignments'];

const textNode = (value: string): ExpressionNode => ({ kind: 'literal', value, type: { kind: 'text' } });

/** Parses `SET`, for example `SET NAMES utf8mb4` or `SET autocommit = 0, @mine = 5`. */
export function parseSet(parser: ExpressionParser): SessionNode {
  const { tokens } = parser;
  if (tokens.accept('NAMES') || tokens.accept('CHARACTER', 'SET') || tokens.accept('CHARSET')) {
    const { text } = tokens.take();
    if (!/^(utf8(mb[34])?|default|binary)$/i.test(text)) throw unsupported(`the character set ${text}: use utf8mb4`);
    if (tokens.accept('COLLATE')) tokens.take();
    return { kind: 'nothing' };
  }
  const scope = tokens.acceptOneOf('SESSION', 'GLOBAL', 'LOCAL');
  if (tokens.accept('TRANSACTION')) return parseIsolation(parser);
  if (tokens.isNext('PASSWORD') || tokens.isNext('ROLE')) throw unsupported(`SET ${tokens.next.text}`);
  const assignments: Assignments = tokens.list(() => parseVariable(parser, scope !== undefined));
  return { kind: 'set', assignments };
}

function parseVariable(parser: ExpressionParser, hasScope: boolean): Assignments[number] {
  const { tokens } = parser;
  if (!hasScope) tokens.acceptOneOf('SESSION', 'GLOBAL', 'LOCAL');
  const isUsers = tokens.next.kind === 'variable' && !tokens.next.text.startsWith('@@');
  const text = tokens.next.kind === 'variable' ? tokens.take().text : tokens.name('a variable');
  if (!tokens.acceptOneOf('=', ':=')) throw tokens.error('expected =');
  const name = text.replace(/^@@?(?:(?:session|global|local)\.)?/i, '').toLowerCase();
  // ON and DEFAULT are reserved words, not expressions, so they become texts: `SET autocommit = ON`.
  const word = ['ON', 'DEFAULT'].find((candidate) => tokens.accept(candidate));
  return { name, isSystem: !isUsers, value: word === undefined ? parser.expression() : textNode(word) };
}

/**
 * Parses `SET TRANSACTION`. Every transaction has snapshot isolation, which satisfies all levels except `SERIALIZABLE`.
 */
function parseIsolation({ tokens }: ExpressionParser): SessionNode {
  do {
    if (tokens.accept('READ', 'ONLY') || tokens.accept('READ', 'WRITE')) continue;
    tokens.expect('ISOLATION', 'LEVEL');
    if (tokens.isNext('SERIALIZABLE'))
      throw unsupported('SERIALIZABLE: use REPEATABLE READ, and SELECT … FOR UPDATE for rows that must not change');
    if (!tokens.accept('REPEATABLE', 'READ') && !tokens.accept('READ', 'COMMITTED'))
      tokens.expect('READ', 'UNCOMMITTED');
  } while (tokens.accept(','));
  return { kind: 'nothing' };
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
