/** Questions about a syntax tree that need no types. */
import ts from 'typescript';

export interface MethodCall {
  readonly receiver: ts.Expression;
  readonly name: string;
  readonly args: readonly ts.Expression[];
}

/** The parts of `receiver.name(args)`; `undefined` for any other node. */
export function methodCall(node: ts.Node): MethodCall | undefined {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  return { receiver: node.expression.expression, name: node.expression.name.text, args: node.arguments };
}

/** The node and all nodes in it, in the order of the text. */
export function descendants(root: ts.Node): ts.Node[] {
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    nodes.push(node);
    ts.forEachChild(node, visit);
  };
  visit(root);
  return nodes;
}

export function contains(outer: ts.Node, inner: ts.Node): boolean {
  return ts.findAncestor(inner, (node) => node === outer) !== undefined;
}

/** Whether the node has no effect at run time: parentheses, `!`, `as` and `satisfies`. */
export function isWrapper(node: ts.Node): node is ts.Node & { readonly expression: ts.Expression } {
  return (
    ts.isParenthesizedExpression(node) ||
    ts.isNonNullExpression(node) ||
    ts.isAssertionExpression(node) ||
    ts.isSatisfiesExpression(node)
  );
}

export function unwrap(node: ts.Expression): ts.Expression {
  return isWrapper(node) ? unwrap(node.expression) : node;
}

export function sameText(left: ts.Expression, right: ts.Expression): boolean {
  return unwrap(left).getText() === unwrap(right).getText();
}

/** The operator of a binary expression as it is written; an empty string for any other node. */
export function operator(node: ts.Node): string {
  return ts.isBinaryExpression(node) ? ts.tokenToString(node.operatorToken.kind)! : '';
}

export function isAssignment(node: ts.Node): node is ts.BinaryExpression {
  return ['=', '??=', '||='].includes(operator(node));
}

export function isConstant(node: ts.Node): node is ts.VariableDeclaration {
  return ts.isVariableDeclaration(node) && (node.parent.flags & ts.NodeFlags.Const) !== 0;
}

/** The expressions that can become the value of `node`: `a ? b : (c ?? d)` has `b`, `c` and `d`. */
export function alternatives(node: ts.Expression): ts.Expression[] {
  const inner = unwrap(node);
  if (ts.isConditionalExpression(inner)) return [inner.whenTrue, inner.whenFalse].flatMap(alternatives);
  if (!ts.isBinaryExpression(inner)) return [inner];
  if (['&&', ','].includes(operator(inner))) return alternatives(inner.right);
  return ['||', '??'].includes(operator(inner)) ? [inner.left, inner.right].flatMap(alternatives) : [inner];
}

/** The innermost function around the node, or else its file. */
export function enclosingFunction(node: ts.Node): ts.Node {
  return ts.findAncestor(node.parent, ts.isFunctionLike) ?? node.getSourceFile();
}

export function isAsync(node: ts.Node): boolean {
  return ts.isFunctionLike(node) && (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Async) !== 0;
}
