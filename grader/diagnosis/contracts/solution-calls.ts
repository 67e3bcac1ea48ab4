/** Identifies a call in a checked run, so that a debugger can stop at it in a run without contracts. */
import { type AnyNode, type Function as FunctionNode, parse } from 'acorn';

import { childrenOf, withInsertions } from '#harness/workers/loader/syntax-tree';

/** One call of a function of the solution. A run is deterministic, so it is the same call in each repetition. */
export interface SolutionCall {
  /** The absolute path of the function's file. */
  readonly file: string;
  /** Where the function begins in the result of `toJavaScript`. */
  readonly offset: number;
  /** Counts the calls of this function by all stores, from 1. */
  readonly number: number;
}

export function isFunction(node: AnyNode): node is AnyNode & FunctionNode {
  return ['FunctionDeclaration', 'FunctionExpression', 'ArrowFunctionExpression'].includes(node.type);
}

/**
 * Makes `statement` the first one of the function at `offset`. Every line keeps its number.
 * @param code the result of `toJavaScript`
 */
export function withStatementAtStart(code: string, offset: number, statement: string): string {
  const nodes: AnyNode[] = [parse(code, { ecmaVersion: 'latest', preserveParens: true })];
  // The loop also visits the nodes that it adds.
  for (const node of nodes) nodes.push(...childrenOf(node).filter(({ start, end }) => start <= offset && offset < end));
  const body = nodes.filter(isFunction).find(({ start }) => start === offset)?.body;
  // The file can have been saved since the call was found.
  if (body === undefined) return code;
  if (body.type === 'BlockStatement') return withInsertions(code, [{ at: body.start + 1, text: statement }]);
  return withInsertions(code, [
    { at: body.start, text: `{${statement}return ` },
    { at: body.end, text: '}' },
  ]);
}
