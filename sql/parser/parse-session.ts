import { unsupported } from '#kit/sql/errors';

import type { ExpressionNode } from './ast';
import type { ExpressionParser } from './expression-parser';
import { acceptIgnored } from './ignored';
import type { LockTablesNode, NamesAssignment, SessionNode, VariableAssignment } from './session-nodes';
import type { TokenStream } from './token-stream';

const textNode = (value: string): ExpressionNode => ({ kind: 'literal', value, type: { kind: 'text' } });

/** The parsers of the session's statements, by their first word. That word is the next token. */
export const SESSION_STATEMENTS: Readonly<Record<string, (parser: ExpressionParser) => SessionNode>> = {
  BEGIN({ tokens }) {
    tokens.expect('BEGIN');
    if (tokens.isNext('NOT', 'ATOMIC')) throw unsupported('stored programs');
    tokens.accept('WORK');
    return { kind: 'begin' };
  },
  START: parseStart,
  COMMIT({ tokens }) {
    tokens.expect('COMMIT');
    tokens.accept('WORK');
    return { kind: 'commit', chains: parseChain(tokens) };
  },
  ROLLBACK({ tokens }) {
    tokens.expect('ROLLBACK');
    tokens.accept('WORK');
    if (!tokens.accept('TO')) return { kind: 'rollback', chains: parseChain(tokens) };
    tokens.accept('SAVEPOINT');
    return { kind: 'rollbackTo', name: tokens.name() };
  },
  SAVEPOINT({ tokens }) {
    tokens.expect('SAVEPOINT');
    return { kind: 'savepoint', name: tokens.name() };
  },
  RELEASE({ tokens }) {
    tokens.expect('RELEASE', 'SAVEPOINT');
    return { kind: 'release', name: tokens.name() };
  },
  LOCK({ tokens }) {
    tokens.expect('LOCK');
    if (!tokens.acceptOneOf('TABLES', 'TABLE')) throw unsupported(`LOCK ${tokens.next.text}`);
    const tables = tokens.list(() => parseLockedTable(tokens));
    if (tokens.isNext('WAIT') || tokens.isNext('NOWAIT'))
      throw unsupported(`LOCK TABLES … ${tokens.next.word}: set lock_wait_timeout`);
    return { kind: 'lockTables', tables };
  },
  UNLOCK({ tokens }) {
    tokens.expect('UNLOCK');
    if (!tokens.acceptOneOf('TABLES', 'TABLE')) throw unsupported(`UNLOCK ${tokens.next.text}`);
    return { kind: 'unlockTables' };
  },
  USE({ tokens }) {
    tokens.expect('USE');
    return { kind: 'use', database: tokens.name() };
  },
  SET: parseSet,
  DO(parser) {
    parser.tokens.expect('DO');
    return { kind: 'do', expressions: parser.tokens.list(() => parser.expression()) };
  },
  KILL(parser) {
    const { tokens } = parser;
    tokens.expect('KILL');
    const target = tokens.acceptOneOf('QUERY', 'CONNECTION') === 'QUERY' ? 'query' : 'connection';
    if (['HARD', 'SOFT', 'USER', 'ID'].includes(tokens.next.word)) throw unsupported(`KILL … ${tokens.next.word}`);
    return { kind: 'kill', target, id: parser.expression() };
  },
  /** There is nothing to flush. What remains of the statement is its implicit commit. */
  FLUSH({ tokens }) {
    tokens.expect('FLUSH');
    tokens.acceptOneOf('LOCAL', 'NO_WRITE_TO_BINLOG');
    if (acceptIgnored(tokens, 'flush') === undefined) throw unsupported(`FLUSH ${tokens.next.text}`);
    if (tokens.isNext('WITH')) throw unsupported('FLUSH TABLES WITH READ LOCK: use LOCK TABLES, or a transaction');
    if (!tokens.isAtEnd && !tokens.isNext(';')) throw unsupported(`FLUSH … ${tokens.next.text}`);
    return { kind: 'commit', chains: false };
  },
};

function parseStart({ tokens }: ExpressionParser): SessionNode {
  tokens.expect('START');
  if (!tokens.accept('TRANSACTION')) throw unsupported(`START ${tokens.next.text}`);
  if (!tokens.isNext('WITH') && !tokens.isNext('READ')) return { kind: 'begin' };
  let isReadOnly: boolean | undefined;
  let fixesSnapshot = false;
  do {
    if (tokens.accept('WITH', 'CONSISTENT', 'SNAPSHOT')) {
      fixesSnapshot = true;
      continue;
    }
    const mode = parseAccessMode(tokens);
    if (isReadOnly === !mode) throw tokens.error('READ ONLY contradicts READ WRITE');
    isReadOnly = mode;
  } while (tokens.accept(',') || tokens.isNext('WITH') || tokens.isNext('READ'));
  return { kind: 'begin', fixesSnapshot, ...(isReadOnly !== undefined && { isReadOnly }) };
}

/** @returns whether the mode is `READ ONLY` */
function parseAccessMode(tokens: TokenStream): boolean {
  if (tokens.accept('READ', 'ONLY')) return true;
  tokens.expect('READ', 'WRITE');
  return false;
}

function parseChain(tokens: TokenStream): boolean {
  const chains = !tokens.accept('AND', 'NO', 'CHAIN') && tokens.accept('AND', 'CHAIN');
  if (!tokens.accept('NO', 'RELEASE') && tokens.isNext('RELEASE'))
    throw unsupported('RELEASE after a transaction: close the connection');
  return chains;
}

/** A lock covers the table under all of its aliases. */
function parseLockedTable(tokens: TokenStream): LockTablesNode['tables'][number] {
  const table = tokens.tableName();
  if (!['READ', 'WRITE', 'LOW_PRIORITY'].includes(tokens.next.word)) tokens.alias();
  // InnoDB, too, treats READ LOCAL as READ, and LOW_PRIORITY WRITE as WRITE.
  if (tokens.accept('READ', 'LOCAL') || tokens.accept('READ')) return { table, mode: 'read' };
  if (tokens.accept('LOW_PRIORITY', 'WRITE') || tokens.accept('WRITE')) return { table, mode: 'write' };
  throw tokens.error('expected READ or WRITE');
}

/** Parses `SET`, for example `SET NAMES utf8mb4` or `SET autocommit = 0, @mine = 5`. */
function parseSet(parser: ExpressionParser): SessionNode {
  const { tokens } = parser;
  tokens.expect('SET');
  if (tokens.isNext('PASSWORD') || tokens.isNext('ROLE') || tokens.isNext('DEFAULT', 'ROLE'))
    throw unsupported('users and rights');
  if (['STATEMENT', 'PERSIST', 'PERSIST_ONLY'].includes(tokens.next.word)) throw unsupported(`SET ${tokens.next.word}`);
  let scope = parseScope(tokens);
  if (tokens.accept('TRANSACTION'))
    return { kind: 'set', assignments: tokens.list(() => parseCharacteristic(tokens, scope ?? 'next')) };
  const assignments = tokens.list(() => {
    // A scope also applies to the following names.
    scope = parseScope(tokens) ?? scope;
    return parseNames(tokens) ?? parseVariable(parser, scope ?? 'session');
  });
  return { kind: 'set', assignments };
}

function parseScope(tokens: TokenStream): 'session' | 'global' | undefined {
  const word = tokens.acceptOneOf('SESSION', 'LOCAL', 'GLOBAL');
  return word === undefined ? undefined : word === 'GLOBAL' ? 'global' : 'session';
}

function parseNames(tokens: TokenStream): NamesAssignment | undefined {
  const nameOrDefault = (): string | undefined => {
    if (tokens.accept('DEFAULT')) return undefined;
    return tokens.next.kind === 'text' ? tokens.text() : tokens.nameAfterPoint();
  };
  if (tokens.accept('CHARACTER', 'SET') || tokens.accept('CHARSET'))
    return { scope: 'characterSet', characterSet: nameOrDefault() };
  if (!tokens.accept('NAMES')) return undefined;
  const characterSet = nameOrDefault();
  return { scope: 'names', characterSet, collation: tokens.accept('COLLATE') ? nameOrDefault() : undefined };
}

function parseVariable(parser: ExpressionParser, scopeOfNames: 'session' | 'global'): VariableAssignment {
  const { tokens } = parser;
  const target =
    tokens.next.kind === 'variable'
      ? targetOf(tokens.take().text.toLowerCase())
      : { name: tokens.name('a variable').toLowerCase(), scope: scopeOfNames };
  if (!tokens.acceptOneOf('=', ':=')) throw tokens.error('expected =');
  if (target.scope === 'user') return { ...target, value: parser.expression() };
  if (tokens.accept('DEFAULT')) return target;
  // A single word is a text, not a column, even if it is reserved: `SET autocommit = ON`.
  const { kind, word } = tokens.next;
  const after = tokens.peek(1);
  const isLast = after.kind === 'end' || (after.kind === 'symbol' && [',', ';'].includes(after.text));
  const isWord = isLast && (kind === 'quoted' || (kind === 'word' && !['NULL', 'TRUE', 'FALSE'].includes(word)));
  return { ...target, value: isWord ? textNode(tokens.take().text) : parser.expression() };
}

function targetOf(text: string): Pick<VariableAssignment, 'name' | 'scope'> {
  if (!text.startsWith('@@')) return { name: text.slice(1), scope: 'user' };
  const [, scope, name] = /^@@(?:(session|local|global)\.)?(.*)$/s.exec(text)!;
  return { name: name!, scope: scope === undefined ? 'next' : scope === 'global' ? 'global' : 'session' };
}

/** `SET TRANSACTION` is another way to set two variables. */
function parseCharacteristic(tokens: TokenStream, scope: VariableAssignment['scope']): VariableAssignment {
  if (!tokens.accept('ISOLATION', 'LEVEL'))
    return { name: 'transaction_read_only', scope, value: textNode(parseAccessMode(tokens) ? 'ON' : 'OFF') };
  const levels = ['READ-UNCOMMITTED', 'READ-COMMITTED', 'REPEATABLE-READ', 'SERIALIZABLE'];
  const level = levels.find((candidate) => tokens.accept(...candidate.split('-')));
  if (level === undefined) throw tokens.error('expected an isolation level');
  return { name: 'transaction_isolation', scope, value: textNode(level) };
}
