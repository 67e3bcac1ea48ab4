/** Parses `CREATE TABLE`, and the options of a table. */
import { unsupported } from '#kit/sql/errors';

import type { CheckNode, ColumnNode, CreateTableNode, ForeignKeyNode, IndexNode } from '../definition-nodes';
import type { ExpressionParser } from '../expression-parser';
import { acceptIgnored } from '../ignored';
import type { TokenStream } from '../token-stream';
import { CollationClauses } from './parse-collation';
import { parseColumn } from './parse-column';
import { ifNotExists, parseConstraint } from './parse-constraint';

interface Elements {
  readonly columns: ColumnNode[];
  readonly indexes: IndexNode[];
  readonly foreignKeys: ForeignKeyNode[];
  readonly checks: CheckNode[];
}

export function parseCreateTable(parser: ExpressionParser): CreateTableNode {
  const { tokens } = parser;
  const elements: Elements = { columns: [], indexes: [], foreignKeys: [], checks: [] };
  const node = {
    kind: 'createTable',
    ifNotExists: ifNotExists(tokens),
    table: tokens.tableName(),
    ...elements,
  } as const;
  if (tokens.accept('LIKE')) return { ...node, like: tokens.tableName() };
  if (tokens.accept('(', 'LIKE')) {
    const like = tokens.tableName();
    tokens.expect(')');
    return { ...node, like };
  }
  if (tokens.isNext('(') && !tokens.isNext('(', 'SELECT'))
    tokens.inParentheses(() => tokens.list(() => parseElement(parser, elements)));
  const options = new TableOptions(tokens);
  while (options.accept()) tokens.accept(',');
  if (['AS', 'SELECT', 'IGNORE', 'REPLACE', '('].some((word) => tokens.isNext(word)))
    throw unsupported('CREATE TABLE … SELECT: use INSERT … SELECT');
  return { ...node, ...options.fields };
}

function parseElement(parser: ExpressionParser, elements: Elements): void {
  const constraint = parseConstraint(parser);
  if (constraint === undefined) {
    const { column, indexes, foreignKeys } = parseColumn(parser);
    elements.columns.push(column);
    elements.indexes.push(...indexes);
    elements.foreignKeys.push(...foreignKeys);
  } else if (constraint.ifNotExists) throw unsupported('IF NOT EXISTS for a key in CREATE TABLE');
  else if (constraint.kind === 'addIndex') elements.indexes.push(constraint.index);
  else if (constraint.kind === 'addCheck') elements.checks.push(constraint.check);
  else elements.foreignKeys.push(constraint.foreignKey);
}

/** The engines that do not store the rows themselves. To ignore them would change what a table means. */
const ENGINES_WITHOUT_ROWS = /^(blackhole|federatedx?|merge|mrg_myisam|connect|spider)$/i;

const REFUSED_OPTIONS =
  /^(COMPRESSION|CONNECTION|DATA|ENCRYPT(ED|ION)|INSERT_METHOD|PAGE_COMPRESSED|TABLESPACE|TRANSACTIONAL|UNION)$/;

/** Collects the options of a table in `CREATE TABLE` or `ALTER TABLE`. */
export class TableOptions {
  private readonly clauses: CollationClauses;
  private readonly found: { comment?: string; autoIncrement?: bigint } = {};

  constructor(private readonly tokens: TokenStream) {
    this.clauses = new CollationClauses(tokens);
  }

  get fields(): Pick<CreateTableNode, 'comment' | 'autoIncrement' | 'collation'> {
    return { ...this.found, ...this.clauses.field };
  }

  /** Takes one option, if one comes next. */
  accept(): boolean {
    const { tokens, found } = this;
    if (tokens.isNext('PARTITION')) throw unsupported('partitions: the cluster splits tables itself');
    if (tokens.isNext('WITH', 'SYSTEM')) throw unsupported('system-versioned tables');
    if (REFUSED_OPTIONS.test(tokens.next.word)) throw unsupported(`the table option ${tokens.next.word}`);
    const option = tokens.acceptOneOf('COMMENT', 'AUTO_INCREMENT') ?? acceptIgnored(tokens, 'storage');
    if (option === undefined) return this.clauses.acceptAsDefault();
    tokens.accept('=');
    const { kind, text } = tokens.next;
    if (option === 'COMMENT') found.comment = tokens.text();
    else if (option === 'AUTO_INCREMENT') {
      if (kind !== 'number' || !/^\d{1,20}$/.test(text)) throw tokens.error('expected a whole number');
      found.autoIncrement = BigInt(tokens.take().text);
    } else {
      if (kind === 'symbol' || kind === 'end') throw tokens.error(`expected the value of ${option}`);
      if (option === 'ENGINE' && ENGINES_WITHOUT_ROWS.test(text)) throw unsupported(`the engine ${text}`);
      tokens.take();
    }
    return true;
  }
}
