import { type Node, parse } from 'acorn';

import type { CodePlace } from '#harness/workers/loader/code-place';
import { childrenOf } from '#harness/workers/loader/syntax-tree';

export const LOOPS = /^(?:For|ForIn|ForOf|While|DoWhile)Statement$/;
const FUNCTIONS = /Function/;

/**
 * Finds the start of the loop that contains a position. Of nested loops it returns the function's outermost one,
 * because the stack may have been sampled in a short inner loop.
 *
 * @param tree see `parseCode`
 * @returns `undefined` if the function has no loop around the position
 */
export function findLoop(tree: Node, place: CodePlace): CodePlace | undefined {
  let loop: CodePlace | undefined;
  for (const { type, loc } of nodesAround(tree, place)) {
    if (FUNCTIONS.test(type)) loop = undefined;
    else if (LOOPS.test(type)) loop ??= loc!.start;
  }
  return loop;
}

/** The nodes of the syntax tree that contain a place, the outermost first. */
export function nodesAround(tree: Node, place: CodePlace): readonly Node[] {
  const nodes: Node[] = [tree];
  for (let inner; (inner = childrenOf(nodes.at(-1)!).find((child) => contains(child, place))) !== undefined;)
    nodes.push(inner);
  return nodes;
}

export function parseCode(code: string): Node {
  return parse(code, {
    ecmaVersion: 'latest',
    sourceType: 'script',
    locations: true,
    allowReturnOutsideFunction: true,
  });
}

function contains({ loc }: Node, place: CodePlace): boolean {
  return compare(loc!.start, place) <= 0 && compare(place, loc!.end) < 0;
}

function compare(left: CodePlace, right: CodePlace): number {
  return left.line - right.line || left.column - right.column;
}
