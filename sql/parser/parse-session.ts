import { unsupported } from '#kit/sql/errors';

import type { ExpressionNode } from './ast';
import type { ExpressionParser } from './expression-parser';
import type { SessionNode, SetNode } from './session-nodes';

type Assignments = SetNode['assignments'];

const textNode = (value: string): ExpressionNode => ({ kind: 'literal', value, type: { kind: 'text' } });

/** The parsers of the session's statements, by their first word. That word is the next token. */
export const SESSION_STATEMENTS: Readonly<Record<string, (parser: ExpressionParser) => SessionNode>> = {
  BEGIN: parseBegin,
  START: parseBegin,
  COMMIT({ tokens }) {
    tokens.take();
    tokens.accept('WORK');
    if (tokens.isNext('AND')) throw unsupported('COMMIT AND CHAIN');
    return { kind: 'commit' };
  },
  ROLLBACK({ tokens }) {
    tokens.take();
    tokens.accept('WORK');
    if (!tokens.accept('TO')) return { kind: 'rollback' };
    tokens.accept('SAVEPOINT');
    return { kind: 'rollback', savepoint: tokens.name() };
  },
  SAVEPOINT({ tokens }) {
    tokens.take();
    return { kind: 'savepoint', name: tokens.name() };
  },
  RELEASE({ tokens }) {
    tokens.expect('RELEASE', 'SAVEPOINT');
    return { kind: 'release', name: tokens.name() };
  },
  /** UNLOCK TABLES has no effect, because LOCK TABLES is not supported. */
  UNLOCK({ tokens }) {
    tokens.expect('UNLOCK', 'TABLES');
    return { kind: 'nothing' };
  },
  USE({ tokens }) {
    tokens.take();
    return { kind: 'use', database: tokens.name() };
  },
  SET(parser) {
    parser.tokens.take();
    return parseSet(parser);
  },
  LOCK() {
    throw unsupported('LOCK TABLES: use a transaction, and SELECT … FOR UPDATE');
  },
};

function parseBegin({ tokens }: ExpressionParser): SessionNode {
  if (tokens.take().word === 'BEGIN') tokens.accept('WORK');
  else {
    tokens.expect('TRANSACTION');
    while (
      tokens.accept('WITH', 'CONSISTENT', 'SNAPSHOT') ||
      tokens.accept('READ', 'WRITE') ||
      tokens.accept('READ', 'ONLY')
    )
      tokens.accept(',');
  }
  return { kind: 'begin' };
}

/** Parses `SET`, for example `SET NAMES utf8mb4` or `SET autocommit = 0, @mine = 5`. */
function parseSet(parser: ExpressionParser): SessionNode {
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
