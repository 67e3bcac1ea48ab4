import * as ts from 'typescript';

import { syntaxTree, unlessTooComplex } from './syntax-tree';

/** Matches the comments that are instructions for the compiler. */
const DIRECTIVE = /@ts-(?:ignore|expect-error|nocheck|check)\b|\/\/\/[ \t]*<.*/g;

/**
 * Whether two texts differ only in comments and white space. Texts that cannot be parsed must be equal.
 *
 * We compare syntax trees and not only tokens, because a line end can end a statement, even inside a comment.
 */
export function isSameCode(left: string, right: string): boolean {
  if (left === right) return true;
  const [one, other] = unlessTooComplex(() => [left, right].map(codeIn)) ?? [];
  return one !== undefined && one === other;
}

/** The nodes of the syntax tree, with the text of each token; `undefined` after a syntax error. */
function codeIn(text: string): string | undefined {
  const file = syntaxTree(text);
  const code: (string | number)[] = [];
  const unvisited: ts.Node[] = [file];
  for (let node = unvisited.pop(); node !== undefined; node = unvisited.pop()) {
    if ((node.flags & ts.NodeFlags.ThisNodeHasError) !== 0) return undefined;
    const children = node.getChildren(file);
    code.push(node.kind, children.length);
    for (const child of children) unvisited.push(child);
    if (!ts.isToken(node)) continue;
    const start = node.getStart(file);
    code.push(text.slice(start, node.end), text.slice(node.pos, start).match(DIRECTIVE)?.join() ?? '');
  }
  return JSON.stringify(code);
}
