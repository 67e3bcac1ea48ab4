import { sqlError, syntaxError, unsupported } from '#kit/sql/errors';
import type { Check } from '#kit/sql/table';

import type { ExpressionNode, QueryNode, WriteNode } from './ast';
import { CommonTables } from './common-tables';
import type { ParsedStatement, StatementNode } from './definition-nodes';
import { DEFINITION_STATEMENTS, NON_GOALS } from './definitions/parse-definition';
import type { ExpressionParser } from './expression-parser';
import { settingsOfStored } from './lexer';
import { parseCalculation, parseExpression } from './parse-expression';
import { parseQuery, rejectCalcFoundRows } from './parse-query';
import { SESSION_STATEMENTS } from './parse-session';
import { parseDescribe, parseShow } from './parse-show';
import { parseDelete, parseInsert, parseUpdate } from './parse-write';
import { type Steps, runToCompletion } from './steps';
import { TokenStream } from './token-stream';

/** The memory of a syntax tree in V8, as measured: a fixed part, a part per token, and the text with its literals. */
const TREE_BYTES = 512;
const TOKEN_BYTES = 72;
const CHARACTER_BYTES = 4;

class Parser implements ExpressionParser {
  readonly commonTables = new CommonTables();
  private depth = 0;

  constructor(readonly tokens: TokenStream) {}

  expression(): ExpressionNode {
    return this.nested(() => parseExpression(this));
  }

  calculation(): ExpressionNode {
    return parseCalculation(this);
  }

  query(mayCountRows = false): QueryNode {
    const query = this.nested(() => parseQuery(this));
    return mayCountRows ? query : rejectCalcFoundRows(query);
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
 * @throws SqlError ER_PARSE_ERROR for a syntax error, ER_EMPTY_QUERY for an empty text, ER_NOT_SUPPORTED_YET for an
 *   unsupported feature
 */
export function parse(source: string | TokenStream): ParsedStatement {
  return runToCompletion(parseInSteps(typeof source === 'string' ? new TokenStream(source) : source));
}

/** As `parse`, but the caller can do other work between the steps of a long statement. */
export function* parseInSteps(tokens: TokenStream): Steps<ParsedStatement> {
  const isEmpty = tokens.isAtEnd || tokens.isNext(';');
  if (isEmpty && /^[\s;]*$/.test(tokens.sql)) throw sqlError('ER_EMPTY_QUERY', 'Query was empty');
  const parser = new Parser(tokens);
  const isInsert = tokens.isNext('INSERT') || tokens.isNext('REPLACE');
  const node: StatementNode = isEmpty
    ? { kind: 'nothing' }
    : isInsert
      ? yield* parseInsert(parser)
      : parseStatement(parser);
  while (tokens.accept(';'));
  if (!tokens.isAtEnd) throw tokens.error('unexpected text');
  const bytes = TREE_BYTES + TOKEN_BYTES * tokens.mark + CHARACTER_BYTES * tokens.sql.length;
  return { node, parameters: tokens.parameters, bytes };
}

/** Parses a text that consists of one expression, for example the condition of a check. */
export function parseCondition(check: Omit<Check, 'name'>): ExpressionNode {
  const tokens = new TokenStream(check.condition, settingsOfStored(check));
  const node = new Parser(tokens).expression();
  if (!tokens.isAtEnd) throw tokens.error('unexpected text');
  return node;
}

function parseStatement(parser: Parser): StatementNode {
  const { tokens } = parser;
  const { word, text } = tokens.next;
  const statement = STATEMENTS[word] ?? (tokens.isNext('(') ? STATEMENTS['SELECT'] : undefined);
  if (statement !== undefined) return statement(parser);
  if (word in NON_GOALS) throw unsupported(`${word}: it has no ${NON_GOALS[word]}`);
  throw KNOWN_ELSEWHERE.has(word) ? unsupported(word) : tokens.error(`unknown statement ${text}`);
}

/** Statements of MySQL and MariaDB that are reported as unsupported instead of as a syntax error. */
const KNOWN_ELSEWHERE = new Set(
  `
  ANALYZE BACKUP CHANGE CHECK CHECKSUM DEALLOCATE DECLARE EXECUTE HANDLER HELP INSTALL LOAD OPTIMIZE PREPARE
  PURGE REPAIR RESET RETURN SHUTDOWN SIGNAL UNINSTALL XA
`
    .trim()
    .split(/\s+/),
);

const STATEMENTS: Readonly<Record<string, (parser: Parser) => StatementNode>> = {
  SELECT: (parser) => parser.query(true),
  WITH: (parser) => parser.query(true),
  INSERT: (parser) => runToCompletion(parseInsert(parser)),
  REPLACE: (parser) => runToCompletion(parseInsert(parser)),
  UPDATE: parseUpdate,
  DELETE: parseDelete,
  ...DEFINITION_STATEMENTS,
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
  if (!['SELECT', 'WITH', 'INSERT', 'REPLACE', 'UPDATE', 'DELETE'].includes(word) && !tokens.isNext('('))
    return parseDescribe(parser);
  return { kind: 'explain', statement: parseStatement(parser) as QueryNode | WriteNode };
}
