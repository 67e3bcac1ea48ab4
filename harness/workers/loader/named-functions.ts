import { type AnyNode, type Function as FunctionNode, parse } from 'acorn';

import type { CodePlace } from '#harness/workers/loader/code-place';
import { childrenOf } from '#harness/workers/loader/syntax-tree';

export interface NamedFunction {
  /** Without the class: `write`. */
  readonly name: string;
  readonly start: CodePlace;
  readonly end: CodePlace;
  /**
   * Whether it only passes on what its caller has decided: its body is one statement, without a condition, an operator,
   * `true`, `false` or a function.
   */
  readonly isHelper: boolean;
}

/**
 * The functions of JavaScript code that have a name: their own, or that of the method, property or variable that they
 * define. A function comes before the functions inside it.
 */
export function namedFunctions(code: string): readonly NamedFunction[] {
  const found: NamedFunction[] = [];
  const visit = (node: AnyNode, parent: AnyNode | undefined): void => {
    const name = node.type.includes('Function') ? (definedName(node) ?? definedName(parent)) : undefined;
    if (name !== undefined) found.push({ name, start: node.loc!.start, end: node.loc!.end, isHelper: isHelper(node) });
    for (const child of childrenOf(node)) visit(child, node);
  };
  visit(parse(code, { ecmaVersion: 'latest', sourceType: 'script', locations: true }), undefined);
  return found;
}

function isHelper(node: AnyNode): boolean {
  const { body } = node as FunctionNode;
  const statements = body.type === 'BlockStatement' ? body.body : [body];
  return statements.length === 1 && !decides(statements[0]!);
}

const DECIDING = /^(If|Switch|For|While|DoWhile|Try|Conditional|Logical|Binary|Unary)|Function/;

function decides(node: AnyNode): boolean {
  if (node.type === 'Literal') return typeof node.value === 'boolean';
  return DECIDING.test(node.type) || childrenOf(node).some(decides);
}

export function definedName(node: AnyNode | undefined): string | undefined {
  if (
    node?.type === 'VariableDeclarator' ||
    node?.type === 'FunctionDeclaration' ||
    node?.type === 'FunctionExpression'
  )
    return node.id?.type === 'Identifier' ? node.id.name : undefined;
  if (node === undefined || !('key' in node && 'computed' in node) || node.computed) return undefined;
  if (node.key.type === 'PrivateIdentifier') return `#${node.key.name}`;
  return node.key.type === 'Identifier' ? node.key.name : undefined;
}
