/** Parsing, compiling and evaluating an expression are recursive. These limits keep them within the stack. */
import { type SqlError, sqlError } from '#kit/sql/errors';

import type { ExpressionNode } from './ast';
import type { TokenStream } from './token-stream';

/** The most levels of recursion in the parser. `TokenStream` has a lower limit for parentheses alone. */
const NESTING_MAX = 400;
/** The most levels of the syntax tree. `a + b + c` has two, because it means `(a + b) + c`. */
const DEPTH_MAX = 1_000;
/** The levels that a subquery counts, because its plan needs more stack than an operator does. */
const SUBQUERY_DEPTH = 15;
/** A comparison of rows repeats its operands. If such comparisons are nested, the tree grows exponentially. */
const NODES_PER_CHARACTER_MAX = 8;
/** A shorter expression cannot exceed a limit. */
const CHECKED_LENGTH_MIN = 100;

/** Parsing is synchronous, so all parsers can share this counter. */
let nesting = 0;

export function tooDeep(limit: string): SqlError {
  return sqlError('ER_STACK_OVERRUN_NEED_MORE', `Thread stack overrun: ${limit}`);
}

function expressionTooDeep(limit: string): SqlError {
  return tooDeep(`an expression can have at most ${limit}`);
}

/** Runs a recursive step of the parser. */
export function withDepthLimit<Result>(parse: () => Result): Result {
  if (nesting >= NESTING_MAX) throw expressionTooDeep(`${NESTING_MAX} expressions inside each other`);
  nesting++;
  try {
    return parse();
  } finally {
    nesting--;
  }
}

/** Parses an expression. If it is an outermost one, also checks the depth of its tree. */
export function checkDepth(tokens: TokenStream, parse: () => ExpressionNode): ExpressionNode {
  const start = tokens.next.at;
  const found = withDepthLimit(parse);
  const length = tokens.lastEnd - start;
  if (nesting > 0 || length < CHECKED_LENGTH_MIN) return found;
  let nodesLeft = length * NODES_PER_CHARACTER_MAX;
  const visit = (node: object, above: number): void => {
    const { kind } = node as { readonly kind?: string };
    if (kind === 'literal' || kind === 'column') return;
    const depth = above + (kind === undefined ? 0 : kind === 'select' ? SUBQUERY_DEPTH : 1);
    if (depth > DEPTH_MAX)
      throw expressionTooDeep(`${DEPTH_MAX} levels of operators. Group a long sum with parentheses`);
    if (--nodesLeft < 0) throw expressionTooDeep('a few levels of comparisons of rows');
    for (const child of Object.values(node) as unknown[])
      if (typeof child === 'object' && child !== null) visit(child, depth);
  };
  visit(found, 0);
  return found;
}
