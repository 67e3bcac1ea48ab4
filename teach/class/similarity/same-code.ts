import * as ts from 'typescript';

import { syntaxTree, unlessTooComplex, withoutTypes } from './syntax-tree';

const Kind = ts.SyntaxKind;

/**
 * Whether two texts differ only in types, and in what a formatter changes: comments, white space, quotes, the spelling
 * of numbers, and optional punctuation. Texts that cannot be parsed must be equal.
 *
 * We compare syntax trees and not only tokens, because a line end can end a statement, even inside a comment.
 */
export function isSameCode(left: string, right: string): boolean {
  const scripts = [left, right].map(withoutTypes);
  if (scripts[0] === scripts[1]) return true;
  const [one, other] = unlessTooComplex(() => scripts.map(codeIn)) ?? [];
  return one !== undefined && one === other;
}

/** The nodes of the syntax tree, with the value of each token; `undefined` after a syntax error. */
function codeIn(text: string): string | undefined {
  const file = syntaxTree(text);
  const code: (string | number)[] = [];
  const unvisited: { node: ts.Node; parent: ts.Node }[] = [{ node: file, parent: file }];
  for (let next = unvisited.pop(); next !== undefined; next = unvisited.pop()) {
    const { node, parent } = next;
    if (hasError(node)) return undefined;
    const all = isLogical(node) ? chainOf(node, node.operatorToken) : node.getChildren(file);
    if (all.some(hasError)) return undefined;
    const children = all.filter((child, i) => !isOptional(child, node, i === all.length - 1));
    for (const child of children.toReversed()) unvisited.push({ node: child, parent: node });
    if (ts.isToken(node)) code.push(valueOf(node, parent, file));
    // The tree shows what parentheses have grouped, except that they end an optional chain.
    else if (!ts.isParenthesizedExpression(node))
      code.push(node.kind, children.length, Number(ts.isOptionalChain(node)));
  }
  return JSON.stringify(code);
}

function hasError({ flags }: ts.Node): boolean {
  return (flags & ts.NodeFlags.ThisNodeHasError) !== 0;
}

function isLogical(node: ts.Node): node is ts.BinaryExpression {
  const operators = [Kind.AmpersandAmpersandToken, Kind.BarBarToken, Kind.QuestionQuestionToken];
  return ts.isBinaryExpression(node) && operators.includes(node.operatorToken.kind);
}

/** The operands and operators of `a && (b && c)`, which formatters write as `a && b && c`. */
function chainOf(node: ts.Node, operator: ts.Node): readonly ts.Node[] {
  let inner = node;
  while (ts.isParenthesizedExpression(inner) && !hasError(inner)) inner = inner.expression;
  if (!isLogical(inner) || inner.operatorToken.kind !== operator.kind || hasError(inner)) return [node];
  return [...chainOf(inner.left, operator), inner.operatorToken, ...chainOf(inner.right, operator)];
}

/** Whether the code means the same without this child. */
function isOptional(child: ts.Node, parent: ts.Node, isLast: boolean): boolean {
  switch (child.kind) {
    case Kind.CommaToken:
    case Kind.SemicolonToken:
      return isLast;
    case Kind.EmptyStatement:
    case Kind.SemicolonClassElement:
      return parent.kind === Kind.SyntaxList;
    case Kind.OpenParenToken:
    case Kind.CloseParenToken:
      return ts.isParenthesizedExpression(parent) || ts.isArrowFunction(parent) || ts.isNewExpression(parent);
    case Kind.SyntaxList:
      return ts.isNewExpression(parent) && child.getChildCount() === 0;
    default:
      return false;
  }
}

/** A token without its spelling. The name of a property is the same with and without quotes. */
function valueOf(token: ts.Node, parent: ts.Node, file: ts.SourceFile): string {
  if (ts.isIdentifier(token) && token === propertyNameOf(parent)) return `string ${token.text}`;
  if (ts.isRegularExpressionLiteral(token)) return token.text.replace(/\w*$/, (flags) => [...flags].sort().join(''));
  // The function of a tagged template can read the spelling.
  if (ts.isStringLiteralLike(token) && !ts.isTaggedTemplateExpression(parent)) return `string ${token.text}`;
  if (ts.isNumericLiteral(token) || ts.isBigIntLiteral(token)) return `number ${token.text}`;
  return `token ${token.getText(file)}`;
}

function propertyNameOf(node: ts.Node): ts.Node | undefined {
  if (ts.isBindingElement(node)) return node.propertyName;
  return ts.isPropertyAssignment(node) || ts.isClassElement(node) ? node.name : undefined;
}
