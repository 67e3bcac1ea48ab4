import { unsupported } from '#kit/sql/errors';

import type { AlterMethod, AlterTableNode, ColumnPlace, TableChange } from '../definition-nodes';
import type { ExpressionParser } from '../expression-parser';
import { acceptIgnored } from '../ignored';
import type { TokenStream } from '../token-stream';
import { CollationClauses } from './parse-collation';
import { parseColumn, parseDefault } from './parse-column';
import { ifExists, ifNotExists, parseConstraint } from './parse-constraint';
import { TableOptions } from './parse-table';

/**
 * The changes of a statement are simultaneous in MySQL. These ranks put them in an order in which they can be applied
 * one by one: the table's collation before the columns that inherit it, and constraints after their columns and keys.
 */
const RANKS: Readonly<Partial<Record<TableChange['kind'], number>>> = {
  dropForeignKey: -2,
  dropCheck: -2,
  dropConstraint: -2,
  dropIndex: -2,
  dropPrimaryKey: -2,
  collation: -1,
  addIndex: 1,
  addForeignKey: 2,
  addCheck: 2,
};

export function parseAlterTable(parser: ExpressionParser): AlterTableNode {
  const { tokens } = parser;
  if (tokens.isNext('IF', 'EXISTS')) throw unsupported('ALTER TABLE IF EXISTS');
  const table = tokens.tableName();
  const options = new TableOptions(tokens);
  const method: AlterMethod = {};
  const isEmpty = tokens.isAtEnd || tokens.isNext(';');
  const changes = isEmpty ? [] : tokens.list(() => parseChanges(parser, options, method)).flat();
  const { comment, autoIncrement, collation } = options.fields;
  if (comment !== undefined) changes.push({ kind: 'comment', comment });
  if (autoIncrement !== undefined) changes.push({ kind: 'autoIncrement', next: autoIncrement });
  if (collation !== undefined) changes.push({ kind: 'collation', collation });
  changes.sort((left, right) => (RANKS[left.kind] ?? 0) - (RANKS[right.kind] ?? 0));
  return { kind: 'alterTable', table, ...method, changes: changes.length === 0 ? [{ kind: 'nothing' }] : changes };
}

/** Parses what stands between two commas. Other clauses than changes go into `options` and `method`. */
function parseChanges(parser: ExpressionParser, options: TableOptions, method: AlterMethod): TableChange[] {
  const { tokens } = parser;
  if (tokens.accept('ADD')) return parseAdditions(parser);
  if (tokens.accept('DROP')) return [parseRemoval(tokens)];
  if (tokens.accept('RENAME')) return [parseRename(tokens)];
  if (tokens.accept('ALTER')) return [parseNewDefault(parser)];
  if (tokens.accept('CONVERT', 'TO')) return [parseConversion(tokens)];
  if (tokens.accept('FORCE')) return [{ kind: 'rebuild' }];
  const verb = tokens.acceptOneOf('CHANGE', 'MODIFY');
  if (verb !== undefined) return [parseModification(parser, verb)];
  if (acceptAlterMethod(tokens, method) || acceptIgnored(tokens, 'keyUpkeep')) return [];
  if (!options.accept())
    throw tokens.next.kind === 'word'
      ? unsupported(`ALTER TABLE … ${tokens.next.word}`)
      : tokens.error('expected a change');
  while (options.accept());
  return [];
}

/** Takes a clause such as `ALGORITHM = INPLACE`, if one comes next, and puts it into `method`. */
export function acceptAlterMethod(tokens: TokenStream, method: AlterMethod): boolean {
  const clause = tokens.acceptOneOf('ALGORITHM', 'LOCK');
  if (clause === undefined) return false;
  tokens.accept('=');
  const values = clause === 'LOCK' ? ['NONE', 'SHARED', 'EXCLUSIVE'] : ['INSTANT', 'NOCOPY', 'INPLACE', 'COPY'];
  const value = tokens.acceptOneOf('DEFAULT', ...values);
  if (value === undefined) throw tokens.error(`expected DEFAULT, ${values.join(', ')}`);
  Object.assign(method, { [clause.toLowerCase()]: value });
  return true;
}

function refusePartition(tokens: TokenStream): void {
  if (tokens.isNext('PARTITION')) throw unsupported('partitions: the cluster splits tables itself');
}

function parseAdditions(parser: ExpressionParser): TableChange[] {
  const { tokens } = parser;
  refusePartition(tokens);
  const constraint = parseConstraint(parser);
  if (constraint !== undefined) return [constraint];
  tokens.accept('COLUMN');
  const base = { kind: 'addColumn', ifNotExists: ifNotExists(tokens) } as const;
  if (!tokens.isNext('(')) return [{ ...base, ...parseColumn(parser), place: parsePlace(tokens) }];
  return tokens.inParentheses(() =>
    tokens.list(() => parseConstraint(parser) ?? { ...base, ...parseColumn(parser), place: undefined }),
  );
}

function parseModification(parser: ExpressionParser, verb: string): TableChange {
  const { tokens } = parser;
  tokens.accept('COLUMN');
  const mayBeMissing = ifExists(tokens);
  const oldName = verb === 'CHANGE' ? tokens.name('the name of a column') : undefined;
  const definition = parseColumn(parser);
  const from = oldName ?? definition.column.name;
  return { kind: 'modifyColumn', from, ifExists: mayBeMissing, ...definition, place: parsePlace(tokens) };
}

function parsePlace(tokens: TokenStream): ColumnPlace {
  if (tokens.accept('FIRST')) return {};
  return tokens.accept('AFTER') ? { after: tokens.name() } : undefined;
}

function parseNewDefault(parser: ExpressionParser): TableChange {
  const { tokens } = parser;
  const other = tokens.acceptOneOf('INDEX', 'KEY', 'CHECK', 'CONSTRAINT');
  if (other !== undefined) throw unsupported(`ALTER TABLE … ALTER ${other}`);
  tokens.accept('COLUMN');
  const name = tokens.name('the name of a column');
  if (tokens.accept('DROP', 'DEFAULT')) return { kind: 'setDefault', name };
  tokens.expect('SET', 'DEFAULT');
  return { kind: 'setDefault', name, value: parseDefault(parser) };
}

function parseConversion(tokens: TokenStream): TableChange {
  const clauses = new CollationClauses(tokens);
  while (clauses.accept());
  const { collation } = clauses.field;
  if (collation === undefined) throw tokens.error('expected CHARACTER SET');
  return { kind: 'convert', collation };
}

function parseRemoval(tokens: TokenStream): TableChange {
  refusePartition(tokens);
  const named = (): { ifExists: boolean; name: string } => ({ ifExists: ifExists(tokens), name: tokens.name() });
  if (tokens.accept('PRIMARY', 'KEY')) return { kind: 'dropPrimaryKey' };
  if (tokens.acceptOneOf('INDEX', 'KEY')) return parseDropIndex(tokens);
  if (tokens.accept('FOREIGN', 'KEY')) return { kind: 'dropForeignKey', ...named() };
  if (tokens.accept('CONSTRAINT')) return { kind: 'dropConstraint', ...named() };
  if (tokens.accept('CHECK')) return { kind: 'dropCheck', ...named() };
  tokens.accept('COLUMN');
  const change = { kind: 'dropColumn', ...named() } as const;
  acceptIgnored(tokens, 'dropBehavior');
  return change;
}

/** Parses what follows `DROP INDEX`. The primary key is the index `PRIMARY`. */
export function parseDropIndex(tokens: TokenStream): TableChange {
  const mayBeMissing = ifExists(tokens);
  const name = tokens.name('the name of the index');
  if (name.toUpperCase() === 'PRIMARY' && !mayBeMissing) return { kind: 'dropPrimaryKey' };
  return { kind: 'dropIndex', name, ifExists: mayBeMissing };
}

function parseRename(tokens: TokenStream): TableChange {
  const what = tokens.acceptOneOf('COLUMN', 'INDEX', 'KEY');
  if (what === undefined) {
    tokens.acceptOneOf('TO', 'AS');
    return { kind: 'rename', to: tokens.tableName() };
  }
  const from = tokens.name();
  tokens.expect('TO');
  return { kind: what === 'COLUMN' ? 'renameColumn' : 'renameIndex', from, to: tokens.name() };
}
