import { unsupported } from '#kit/sql/errors';

import type {
  ColumnNode,
  ColumnPlace,
  CreateTableNode,
  AlterTableNode,
  IndexNode,
  TableChange,
} from './definition-nodes';
import type { ExpressionParser } from './expression-parser';
import { checkCharacterSet, parseColumnType } from './parse-type';

export function ifNotExists({ tokens }: ExpressionParser): boolean {
  return tokens.accept('IF', 'NOT', 'EXISTS');
}

export function ifExists({ tokens }: ExpressionParser): boolean {
  return tokens.accept('IF', 'EXISTS');
}

export function parseCreateTable(parser: ExpressionParser): CreateTableNode {
  const { tokens } = parser;
  const base = { kind: 'createTable', ifNotExists: ifNotExists(parser), table: tokens.tableName() } as const;
  if (tokens.accept('LIKE'))
    return { ...base, columns: [], indexes: [], foreignKeys: [], checks: [], like: tokens.tableName() };
  if (!tokens.isNext('(')) throw unsupported('CREATE TABLE without a list of columns');
  const columns: ColumnNode[] = [];
  const indexes: IndexNode[] = [];
  tokens.inParentheses(() => tokens.list(() => parseElement(parser, columns, indexes)));
  const options = parseTableOptions(parser);
  if (tokens.isNext('AS') || tokens.isNext('SELECT')) throw unsupported('CREATE TABLE … SELECT: use INSERT … SELECT');
  return { ...base, columns, indexes, foreignKeys: [], checks: [], ...options };
}

function parseElement(parser: ExpressionParser, columns: ColumnNode[], indexes: IndexNode[]): void {
  const index = parseIndex(parser);
  if (index !== undefined) indexes.push(index);
  else columns.push(parseColumn(parser, indexes));
}

/** Parses the definition of an index or a key. Returns `undefined` if the next element is a column instead. */
export function parseIndex(parser: ExpressionParser): IndexNode | undefined {
  const { tokens } = parser;
  const constraint = tokens.accept('CONSTRAINT');
  const constraintName =
    constraint && !['PRIMARY', 'UNIQUE', 'FOREIGN', 'CHECK'].includes(tokens.next.word) ? tokens.name() : undefined;
  if (tokens.isNext('FOREIGN') || tokens.isNext('CHECK', '(') || tokens.isNext('FULLTEXT') || tokens.isNext('SPATIAL'))
    throw unsupported(tokens.isNext('FOREIGN') ? 'foreign keys' : tokens.next.text);
  const kind = tokens.accept('PRIMARY', 'KEY') ? 'primary' : tokens.accept('UNIQUE') ? 'unique' : 'plain';
  const isIndex = tokens.acceptOneOf('INDEX', 'KEY') !== undefined || kind !== 'plain';
  if (!isIndex && constraint) throw tokens.error('expected PRIMARY KEY or UNIQUE');
  if (!isIndex) return undefined;
  const name = tokens.isNext('(') || tokens.isNext('USING') ? constraintName : tokens.name();
  return { kind, ...(name !== undefined && kind !== 'primary' && { name }), columns: parseIndexColumns(parser) };
}

export function parseIndexColumns(parser: ExpressionParser): string[] {
  const { tokens } = parser;
  skipIndexOptions(parser);
  const columns = tokens.inParentheses(() =>
    tokens.list(() => {
      if (tokens.isNext('(')) throw unsupported('indexes of expressions');
      const name = tokens.name('a column');
      if (tokens.isNext('(')) throw unsupported('indexes of the first characters of a column: index the whole column');
      // The direction is ignored, because every index can be read in both directions.
      tokens.acceptOneOf('ASC', 'DESC');
      return name;
    }),
  );
  skipIndexOptions(parser);
  return columns;
}

function skipIndexOptions({ tokens }: ExpressionParser): void {
  for (;;) {
    if (tokens.accept('USING')) tokens.take();
    else if (tokens.accept('COMMENT')) tokens.text();
    else return;
  }
}

export function parseColumn(parser: ExpressionParser, indexes: IndexNode[]): ColumnNode {
  const { tokens } = parser;
  const name = tokens.name('the name of a column');
  const type = parseColumnType(tokens);
  let column: ColumnNode = { name, type, isNullable: true, updatesToNow: false, isAutoIncrement: false };
  for (;;) {
    checkCharacterSet(tokens);
    if (tokens.accept('NOT', 'NULL')) column = { ...column, isNullable: false };
    else if (tokens.accept('NULL')) column = { ...column, isNullable: true };
    else if (tokens.accept('DEFAULT')) column = { ...column, default: parser.expression() };
    else if (tokens.accept('AUTO_INCREMENT')) column = { ...column, isAutoIncrement: true };
    else if (tokens.accept('COMMENT')) column = { ...column, comment: tokens.text() };
    else if (tokens.accept('ON', 'UPDATE')) {
      parser.expression();
      column = { ...column, updatesToNow: true };
    } else if (tokens.accept('PRIMARY', 'KEY') || tokens.accept('KEY')) {
      indexes.push({ kind: 'primary', columns: [name] });
      column = { ...column, isNullable: false };
    } else if (tokens.accept('UNIQUE')) {
      tokens.accept('KEY');
      indexes.push({ kind: 'unique', columns: [name] });
    } else if (['REFERENCES', 'CHECK', 'GENERATED', 'AS', 'INVISIBLE'].includes(tokens.next.word))
      throw unsupported(`${tokens.next.word} for a column`);
    else return column;
  }
}

/** Parses the table options. Options for MySQL's storage engines are accepted and ignored. */
function parseTableOptions(parser: ExpressionParser): Pick<CreateTableNode, 'comment' | 'autoIncrement'> {
  const { tokens } = parser;
  let found: Pick<CreateTableNode, 'comment' | 'autoIncrement'> = {};
  for (;;) {
    tokens.accept(',');
    tokens.accept('DEFAULT');
    checkCharacterSet(tokens);
    if (tokens.isNext('PARTITION')) throw unsupported('partitions: the cluster splits tables itself');
    const option = tokens.acceptOneOf(
      'ENGINE',
      'ROW_FORMAT',
      'COMMENT',
      'AUTO_INCREMENT',
      'STATS_PERSISTENT',
      'KEY_BLOCK_SIZE',
      'MAX_ROWS',
      'AVG_ROW_LENGTH',
      'CHECKSUM',
    );
    if (option === undefined) return found;
    tokens.accept('=');
    if (option === 'COMMENT') found = { ...found, comment: tokens.text() };
    else if (option === 'AUTO_INCREMENT') found = { ...found, autoIncrement: BigInt(tokens.wholeNumber()) };
    else tokens.take();
  }
}

export function parseAlterTable(parser: ExpressionParser): AlterTableNode {
  const table = parser.tokens.tableName();
  return { kind: 'alterTable', table, changes: parser.tokens.list(() => parseChange(parser)) };
}

function parseChange(parser: ExpressionParser): TableChange {
  const { tokens } = parser;
  if (tokens.accept('ADD')) return parseAddition(parser);
  if (tokens.accept('DROP')) return parseRemoval(parser);
  if (tokens.accept('RENAME')) return parseRename(parser);
  if (tokens.accept('AUTO_INCREMENT')) {
    tokens.accept('=');
    return { kind: 'autoIncrement', next: BigInt(tokens.wholeNumber()) };
  }
  if (tokens.accept('DISABLE', 'KEYS') || tokens.accept('ENABLE', 'KEYS')) return { kind: 'nothing' };
  if (tokens.accept('ALTER')) {
    tokens.accept('COLUMN');
    const name = tokens.name();
    if (tokens.accept('DROP', 'DEFAULT')) return { kind: 'setDefault', name };
    tokens.expect('SET', 'DEFAULT');
    return { kind: 'setDefault', name, value: parser.expression() };
  }
  const isChange = tokens.accept('CHANGE');
  if (!isChange && !tokens.accept('MODIFY')) throw unsupported(`ALTER TABLE … ${tokens.next.text}`);
  tokens.accept('COLUMN');
  const from = isChange ? tokens.name() : undefined;
  const column = parseColumn(parser, []);
  if (tokens.isNext('FIRST') || tokens.isNext('AFTER')) throw unsupported('a new place for an existing column');
  return {
    kind: 'modifyColumn',
    from: from ?? column.name,
    column,
    indexes: [],
    foreignKeys: [],
    place: undefined,
    ifExists: false,
  };
}

function parseAddition(parser: ExpressionParser): TableChange {
  const { tokens } = parser;
  const before = tokens.next;
  const index = tokens.isNext('COLUMN') ? undefined : parseIndex(parser);
  if (index !== undefined) {
    if (index.kind === 'primary') throw unsupported(`a new primary key for a table (${before.text})`);
    return { kind: 'addIndex', index, ifNotExists: false };
  }
  tokens.accept('COLUMN');
  if (tokens.isNext('(')) throw unsupported('ADD with a list: write ADD before each column');
  const indexes: IndexNode[] = [];
  const column = parseColumn(parser, indexes);
  return { kind: 'addColumn', column, indexes, foreignKeys: [], ifNotExists: false, place: parsePlace(parser) };
}

function parsePlace({ tokens }: ExpressionParser): ColumnPlace {
  if (tokens.accept('FIRST')) return {};
  return tokens.accept('AFTER') ? { after: tokens.name() } : undefined;
}

function parseRemoval(parser: ExpressionParser): TableChange {
  const { tokens } = parser;
  if (tokens.isNext('PRIMARY')) throw unsupported('DROP PRIMARY KEY');
  if (tokens.isNext('FOREIGN') || tokens.isNext('CONSTRAINT')) throw unsupported(`DROP ${tokens.next.text}`);
  if (tokens.acceptOneOf('INDEX', 'KEY')) return { kind: 'dropIndex', ifExists: ifExists(parser), name: tokens.name() };
  tokens.accept('COLUMN');
  return { kind: 'dropColumn', ifExists: ifExists(parser), name: tokens.name() };
}

function parseRename(parser: ExpressionParser): TableChange {
  const { tokens } = parser;
  const what = tokens.acceptOneOf('COLUMN', 'INDEX', 'KEY');
  if (what === undefined) {
    tokens.acceptOneOf('TO', 'AS');
    return { kind: 'rename', to: tokens.tableName() };
  }
  const from = tokens.name();
  tokens.expect('TO');
  return { kind: what === 'COLUMN' ? 'renameColumn' : 'renameIndex', from, to: tokens.name() };
}
