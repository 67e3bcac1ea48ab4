/** Parses the statements that change the schema. Tables have their own modules. */
import { sqlError, unsupported } from '#kit/sql/errors';
import { collationField, collationOf } from '#sql/values/collations';

import type {
  AlterMethod,
  AlterTableNode,
  CreateViewNode,
  DefinitionNode,
  StatementNode,
  TableChange,
} from '../definition-nodes';
import type { ExpressionParser } from '../expression-parser';
import { acceptIgnored } from '../ignored';
import type { TokenStream } from '../token-stream';
import { acceptAlterMethod, parseAlterTable, parseDropIndex } from './parse-alter-table';
import { CollationClauses } from './parse-collation';
import { ifExists, ifNotExists, parseIndexColumns, parseNames, refuseSpecialIndex } from './parse-constraint';
import { parseCreateTable } from './parse-table';

/** The parsers of the statements, by their first word. That word is the next token. */
export const DEFINITION_STATEMENTS: Readonly<Record<string, (parser: ExpressionParser) => StatementNode>> = {
  CREATE: parseCreate,
  ALTER: parseAlter,
  DROP: parseDrop,
  RENAME({ tokens }) {
    tokens.expect('RENAME');
    if (!tokens.acceptOneOf('TABLE', 'TABLES')) throw refusal(tokens, 'RENAME');
    if (tokens.isNext('IF', 'EXISTS')) throw unsupported('RENAME TABLE IF EXISTS');
    const renames = tokens.list(() => {
      const from = tokens.tableName();
      tokens.expect('TO');
      return { from, to: tokens.tableName() };
    });
    return { kind: 'renameTables', renames };
  },
  TRUNCATE({ tokens }) {
    tokens.expect('TRUNCATE');
    tokens.accept('TABLE');
    return { kind: 'truncate', table: tokens.tableName() };
  },
};

/** What TypeKV leaves out on purpose, by the word that names such an object or starts such a statement. */
export const NON_GOALS: Readonly<Record<string, string>> = {
  PROCEDURE: 'stored programs',
  FUNCTION: 'stored programs',
  PACKAGE: 'stored programs',
  CALL: 'stored programs',
  TRIGGER: 'triggers',
  EVENT: 'events',
  USER: 'users and rights',
  ROLE: 'users and rights',
  GRANT: 'users and rights',
  REVOKE: 'users and rights',
};

const OTHER_OBJECTS = /^(AGGREGATE|IGNORE|INSTANCE|LOGFILE|ONLINE|PREPARE|RESOURCE|SEQUENCE|SERVER|TABLESPACE)$/;

/** The error for a statement about a kind of object that TypeKV does not have. */
function refusal(tokens: TokenStream, verb: string): Error {
  const { word } = tokens.next;
  if (word === 'TEMPORARY') return unsupported('temporary tables');
  if (word in NON_GOALS) return unsupported(`${verb} ${word}: it has no ${NON_GOALS[word]}`);
  return OTHER_OBJECTS.test(word) ? unsupported(`${verb} ${word}`) : tokens.error(`unexpected text after ${verb}`);
}

function parseCreate(parser: ExpressionParser): DefinitionNode {
  const { tokens } = parser;
  tokens.expect('CREATE');
  const replaces = tokens.accept('OR', 'REPLACE');
  if (acceptViewStart(tokens, 'CREATE')) {
    if (replaces) return parseView(parser, 'orReplace');
    return parseView(parser, ifNotExists(tokens) ? 'ifNotExists' : 'create');
  }
  refuseSpecialIndex(tokens);
  const what = tokens.acceptOneOf('TABLE', 'DATABASE', 'SCHEMA', 'UNIQUE', 'INDEX');
  if (what === undefined) throw refusal(tokens, 'CREATE');
  if (replaces) throw unsupported(`CREATE OR REPLACE ${what}: use DROP … IF EXISTS first`);
  if (what === 'TABLE') return parseCreateTable(parser);
  if (what === 'UNIQUE') tokens.expect('INDEX');
  if (what === 'UNIQUE' || what === 'INDEX') return parseCreateIndex(tokens, what === 'UNIQUE' ? 'unique' : 'plain');
  return {
    kind: 'createDatabase',
    ifNotExists: ifNotExists(tokens),
    name: tokens.name(),
    ...parseDatabaseOptions(tokens),
  };
}

function parseCreateIndex(tokens: TokenStream, kind: 'unique' | 'plain'): AlterTableNode {
  const mayExist = ifNotExists(tokens);
  const name = tokens.name('the name of the index');
  acceptIgnored(tokens, 'indexType');
  return parseOnTable(tokens, () => ({
    kind: 'addIndex',
    index: { kind, name, ...parseIndexColumns(tokens) },
    ifNotExists: mayExist,
  }));
}

/** Parses the end of `CREATE INDEX` or `DROP INDEX`, from `ON`. */
function parseOnTable(tokens: TokenStream, parseChange: () => TableChange): AlterTableNode {
  tokens.expect('ON');
  const node = { kind: 'alterTable', table: tokens.tableName(), changes: [parseChange()] } as const;
  const method: AlterMethod = {};
  while (acceptAlterMethod(tokens, method));
  return { ...node, ...method };
}

function parseDatabaseOptions(tokens: TokenStream): { readonly collation?: string; readonly comment?: string } {
  const clauses = new CollationClauses(tokens);
  let comment: string | undefined;
  for (;;) {
    if (tokens.accept('COMMENT')) {
      tokens.accept('=');
      comment = tokens.text();
    } else if (tokens.accept('ENCRYPTION') || tokens.accept('DEFAULT', 'ENCRYPTION')) {
      tokens.accept('=');
      if (tokens.text().toUpperCase() !== 'N') throw unsupported('ENCRYPTION');
    } else if (!acceptServerDefault(tokens) && !clauses.acceptAsDefault())
      return { ...clauses.field, ...(comment !== undefined && { comment }) };
  }
}

/** `CHARACTER SET DEFAULT` and `COLLATE DEFAULT` of a database mean the same as no clause. */
function acceptServerDefault(tokens: TokenStream): boolean {
  const clauses = ['CHARACTER SET', 'CHARSET', 'COLLATE'].flatMap((clause) => [clause, `DEFAULT ${clause}`]);
  const forms = clauses.flatMap((clause) => [`${clause} DEFAULT`, `${clause} = DEFAULT`]);
  return forms.some((form) => tokens.accept(...form.split(' ')));
}

function parseAlter(parser: ExpressionParser): DefinitionNode {
  const { tokens } = parser;
  tokens.expect('ALTER');
  if (tokens.accept('TABLE')) return parseAlterTable(parser);
  if (acceptViewStart(tokens, 'ALTER')) return parseView(parser, 'alter');
  if (!tokens.acceptOneOf('DATABASE', 'SCHEMA')) throw refusal(tokens, 'ALTER');
  const hasName = !['DEFAULT', 'CHARACTER', 'CHARSET', 'COLLATE', 'COMMENT'].includes(tokens.next.word);
  const named = hasName ? { name: tokens.name() } : {};
  const options = parseDatabaseOptions(tokens);
  if (options.collation === undefined && options.comment === undefined)
    throw unsupported('ALTER DATABASE without CHARACTER SET, COLLATE or COMMENT');
  return { kind: 'alterDatabase', ...named, ...options };
}

/** Takes `VIEW` and the options before it. A dump also writes `DEFINER` before triggers and stored programs. */
function acceptViewStart(tokens: TokenStream, verb: string): boolean {
  const { mark } = tokens;
  for (let option; (option = acceptIgnored(tokens, 'viewOptions')) !== undefined;) {
    if (option !== 'SQL SECURITY') tokens.expect('=');
    const values = option === 'ALGORITHM' ? ['UNDEFINED', 'MERGE', 'TEMPTABLE'] : ['DEFINER', 'INVOKER'];
    if (option === 'DEFINER') parseUser(tokens);
    else if (!tokens.acceptOneOf(...values)) throw tokens.error(`expected ${values.join(' or ')}`);
  }
  if (tokens.accept('VIEW')) return true;
  if (tokens.mark > mark) throw refusal(tokens, verb);
  return false;
}

function parseUser(tokens: TokenStream): void {
  if (tokens.accept('CURRENT_USER', '(', ')')) return;
  if (tokens.next.kind === 'text') tokens.text();
  else tokens.name('a user');
  // The lexer takes `@host` for a variable.
  if (tokens.next.kind === 'variable') tokens.take();
}

function parseView(parser: ExpressionParser, mode: CreateViewNode['mode']): CreateViewNode {
  const { tokens } = parser;
  const view = tokens.tableName();
  const listed = tokens.isNext('(') ? { columns: parseNames(tokens) } : {};
  tokens.expect('AS');
  const { mark } = tokens;
  const query = parser.query();
  for (let distance = mark - tokens.mark; distance < 0; distance++)
    if (['variable', 'parameter'].includes(tokens.peek(distance).kind))
      throw sqlError('ER_VIEW_SELECT_VARIABLE', "View's SELECT contains a variable or parameter");
  if (tokens.isNext('WITH')) throw unsupported('WITH CHECK OPTION: views are read-only');
  const collation = collationField(collationOf(tokens.settings));
  return { kind: 'createView', view, mode, ...listed, query, text: tokens.textSince(mark), ...collation };
}

function parseDrop({ tokens }: ExpressionParser): StatementNode {
  tokens.expect('DROP');
  if (tokens.acceptOneOf('DATABASE', 'SCHEMA'))
    return { kind: 'dropDatabase', ifExists: ifExists(tokens), name: tokens.name() };
  if (tokens.accept('INDEX')) {
    const change = parseDropIndex(tokens);
    return parseOnTable(tokens, () => change);
  }
  // No such object can exist, so the statement has its full effect.
  if (['PROCEDURE', 'FUNCTION', 'TRIGGER', 'EVENT'].some((word) => tokens.accept(word, 'IF', 'EXISTS'))) {
    tokens.tableName();
    return { kind: 'nothing' };
  }
  const what = tokens.acceptOneOf('TABLE', 'TABLES', 'VIEW');
  if (what === undefined) throw refusal(tokens, 'DROP');
  const mayBeMissing = ifExists(tokens);
  const names = tokens.list(() => tokens.tableName());
  acceptIgnored(tokens, 'dropBehavior');
  return what === 'VIEW'
    ? { kind: 'dropView', views: names, ifExists: mayBeMissing }
    : { kind: 'dropTable', tables: names, ifExists: mayBeMissing };
}
