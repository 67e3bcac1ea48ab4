import { SqlError, syntaxError, unsupported } from '#kit/sql/errors';

import type { ExpressionNode, QueryNode, WriteNode } from './ast';
import type { ParsedStatement, StatementNode } from './definition-nodes';
import { ifExists, ifNotExists, parseAlterTable, parseCreateTable, parseIndexColumns } from './parse-definition';
import type { ExpressionParser } from './expression-parser';
import { parseCalculation, parseExpression } from './parse-expression';
import { parseQuery } from './parse-query';
import { SESSION_STATEMENTS } from './parse-session';
import { parseDescribe, parseShow } from './parse-show';
import { parseDelete, parseInsert, parseUpdate } from './parse-write';
import { TokenStream } from './token-stream';

class Parser implements ExpressionParser {
  private depth = 0;

  constructor(readonly tokens: TokenStream) {}

  expression(): ExpressionNode {
    return this.nested(() => parseExpression(this));
  }

  calculation(): ExpressionNode {
    return parseCalculation(this);
  }

  query(): QueryNode {
    return this.nested(() => parseQuery(this));
  }

  /** Limits the nesting depth, so that a statement with many parentheses cannot overflow the stack. */
  private nested<Node>(parse: () => Node): Node {
    if (++this.depth > 200) throw syntaxError('more than 200 parentheses or subqueries inside each other');
    const node = parse();
    this.depth--;
    return node;
  }
}

/**
 * Parses one statement. Semicolons may follow it. A text that has only comments is a statement that does nothing.
 * @throws SqlError 1064 for a syntax error, 1065 for an empty text, 1235 for an unsupported feature
 */
export function parse(source: string | TokenStream): ParsedStatement {
  const tokens = typeof source === 'string' ? new TokenStream(source) : source;
  const isEmpty = tokens.isAtEnd || tokens.isNext(';');
  if (isEmpty && /^[\s;]*$/.test(tokens.sql)) throw new SqlError(1065, '42000', 'Query was empty');
  const node: StatementNode = isEmpty ? { kind: 'nothing' } : parseStatement(new Parser(tokens));
  while (tokens.accept(';'));
  if (!tokens.isAtEnd) throw tokens.error('unexpected text');
  return { node, parameters: tokens.parameters };
}

/** Parses a text that consists of one expression, for example the default value of a column. */
export function parseExpressionText(text: string): ExpressionNode {
  return new Parser(new TokenStream(text)).expression();
}

function parseStatement(parser: Parser): StatementNode {
  const { tokens } = parser;
  const { word, text } = tokens.next;
  const statement = STATEMENTS[word] ?? (tokens.isNext('(') ? STATEMENTS['SELECT'] : undefined);
  if (statement !== undefined) return statement(parser);
  throw /^[A-Z]+$/.test(word) && KNOWN_ELSEWHERE.has(word)
    ? unsupported(word)
    : tokens.error(`unknown statement ${text}`);
}

/** Statements of MySQL and MariaDB that are reported as unsupported instead of as a syntax error. */
const KNOWN_ELSEWHERE = new Set(
  `
  ANALYZE BACKUP CALL CHANGE CHECK CHECKSUM DEALLOCATE DECLARE DO EXECUTE FLUSH GRANT HANDLER HELP INSTALL KILL LOAD
  OPTIMIZE PREPARE PURGE RENAME REPAIR RESET RETURN REVOKE SHUTDOWN SIGNAL UNINSTALL WITH XA
`
    .trim()
    .split(/\s+/),
);

const STATEMENTS: Readonly<Record<string, (parser: Parser) => StatementNode>> = {
  SELECT: (parser) => parser.query(),
  WITH: (parser) => parser.query(),
  INSERT: parseInsert,
  REPLACE: parseInsert,
  UPDATE: parseUpdate,
  DELETE: parseDelete,
  CREATE: parseCreate,
  ALTER(parser) {
    parser.tokens.take();
    if (!parser.tokens.accept('TABLE')) throw unsupported(`ALTER ${parser.tokens.next.text}`);
    return parseAlterTable(parser);
  },
  DROP: parseDrop,
  TRUNCATE({ tokens }) {
    tokens.take();
    tokens.accept('TABLE');
    return { kind: 'truncate', table: tokens.tableName() };
  },
  ...SESSION_STATEMENTS,
  SHOW(parser) {
    parser.tokens.take();
    return parseShow(parser);
  },
  EXPLAIN: parseExplain,
  DESCRIBE: parseExplain,
  DESC: parseExplain,
};

function parseExplain(parser: Parser): StatementNode {
  const { tokens } = parser;
  tokens.take();
  if (tokens.isNext('ANALYZE') || tokens.isNext('FORMAT')) throw unsupported(`EXPLAIN ${tokens.next.text}`);
  const { word } = tokens.next;
  if (!['SELECT', 'INSERT', 'REPLACE', 'UPDATE', 'DELETE'].includes(word) && !tokens.isNext('('))
    return parseDescribe(parser);
  return { kind: 'explain', statement: parseStatement(parser) as QueryNode | WriteNode };
}

function parseCreate(parser: Parser): StatementNode {
  const { tokens } = parser;
  tokens.take();
  if (tokens.accept('TABLE')) return parseCreateTable(parser);
  if (tokens.acceptOneOf('DATABASE', 'SCHEMA')) {
    const node: StatementNode = { kind: 'createDatabase', ifNotExists: ifNotExists(parser), name: tokens.name() };
    // Skip the options: all databases have the same character set.
    while (tokens.next.kind !== 'end' && !tokens.isNext(';')) tokens.take();
    return node;
  }
  const isUnique = tokens.accept('UNIQUE');
  if (!tokens.accept('INDEX')) throw unsupported(`CREATE ${tokens.next.text}`);
  const mayExist = ifNotExists(parser);
  const name = tokens.name('the name of the index');
  if (tokens.accept('USING')) tokens.take();
  tokens.expect('ON');
  const table = tokens.tableName();
  const index = { kind: isUnique ? 'unique' : 'plain', name, columns: parseIndexColumns(parser) } as const;
  return { kind: 'alterTable', table, changes: [{ kind: 'addIndex', index, ifNotExists: mayExist }] };
}

function parseDrop(parser: Parser): StatementNode {
  const { tokens } = parser;
  tokens.take();
  if (tokens.accept('TABLE')) {
    const node: StatementNode = {
      kind: 'dropTable',
      ifExists: ifExists(parser),
      tables: tokens.list(() => tokens.tableName()),
    };
    tokens.acceptOneOf('RESTRICT', 'CASCADE');
    return node;
  }
  if (tokens.acceptOneOf('DATABASE', 'SCHEMA'))
    return { kind: 'dropDatabase', ifExists: ifExists(parser), name: tokens.name() };
  if (!tokens.accept('INDEX')) throw unsupported(`DROP ${tokens.next.text}`);
  const mayBeMissing = ifExists(parser);
  const name = tokens.name();
  tokens.expect('ON');
  return {
    kind: 'alterTable',
    table: tokens.tableName(),
    changes: [{ kind: 'dropIndex', name, ifExists: mayBeMissing }],
  };
}
