import type { ExpressionNode, QueryNode } from './ast';
import type { CommonTables } from './common-tables';
import type { TokenStream } from './token-stream';

/**
 * The entry points of the parser that its modules call. They need an interface because they are mutually recursive:
 * expressions contain queries, and queries contain expressions.
 */
export interface ExpressionParser {
  readonly tokens: TokenStream;
  readonly commonTables: CommonTables;
  expression(): ExpressionNode;
  /** Parses an arithmetic expression: one without comparisons, `AND` and `OR`. */
  calculation(): ExpressionNode;
  /** @param mayCountRows whether `SQL_CALC_FOUND_ROWS` is allowed, as it is in the outermost query */
  query(mayCountRows?: boolean): QueryNode;
}
