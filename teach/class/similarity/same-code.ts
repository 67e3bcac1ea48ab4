import * as ts from 'typescript';

import { syntaxTree, unlessTooComplex } from './syntax-tree';

const Kind = ts.SyntaxKind;

/** Matches the comments that are instructions for the compiler. */
const DIRECTIVE = /@ts-(?:ignore|expect-error|nocheck|check)\b|\/\/\/[ \t]*<.*/g;

/**
 * Whether two texts differ only in what a formatter changes: comments, white space, quotes, the spelling of numbers,
 * and optional punctuation. Texts that cannot be parsed must be equal.
 *
 * We compare syntax trees and not only tokens, because a line end can end a statement, even inside a comment.
 */
export function isSameCode(left: string, right: string): boolean {
  if (left === right) return true;
  const [one, other] = unlessTooComplex(() => [left, right].map(codeIn)) ?? [];
  return one !== undefined && one === other;
}

/** The nodes of the syntax tree, with the value of each token; `undefined` after a syntax error. */
function codeIn(text: string): string | undefined {
  const file = syntaxTree(text);
  const code: (string | number)[] = [];
  const unvisited: { node: ts.Node; parent: ts.Node }[] = [{ node: file, parent: file }];
  let directivesUntil = -1;
  for (let next = unvisited.pop(); next !== undefined; next = unvisited.pop()) {
    const { node, parent } = next;
    if (hasError(node)) return undefined;
    // The comments before a token belong to the outermost node that begins with it.
    if (node.pos > directivesUntil && node.end > node.pos) {
      directivesUntil = node.pos;
      code.push(...(text.slice(node.pos, node.getStart(file)).match(DIRECTIVE) ?? []));
    }
    const all = isLogical(node) ? chainOf(node, node.operatorToken) : node.getChildren(file);
    if (all.some(hasError)) return undefined;
    const children = all.filter((child, i) => !isOptional(child, node, i === 0, i === all.length - 1));
    for (const child of children.toReversed()) unvisited.push({ node: child, parent: node });
    if (ts.isToken(node)) code.push(valueOf(node, parent, file));
    // The tree shows what parentheses have grouped, except that they end an optional chain.
    else if (!isParenthesized(node)) code.push(node.kind, children.length, Number(ts.isOptionalChain(node)));
  }
  return JSON.stringify(code);
}

function hasError({ flags }: ts.Node): boolean {
  return (flags & ts.NodeFlags.ThisNodeHasError) !== 0;
}

function isParenthesized(node: ts.Node): boolean {
  return ts.isParenthesizedExpression(node) || ts.isParenthesizedTypeNode(node);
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
function isOptional(child: ts.Node, parent: ts.Node, isFirst: boolean, isLast: boolean): boolean {
  const isInList = parent.kind === Kind.SyntaxList;
  switch (child.kind) {
    case Kind.CommaToken:
    case Kind.SemicolonToken:
      return isLast || ts.isMappedTypeNode(parent);
    case Kind.BarToken:
    case Kind.AmpersandToken:
      return isInList && isFirst;
    case Kind.EmptyStatement:
    case Kind.SemicolonClassElement:
      return isInList;
    case Kind.OpenParenToken:
    case Kind.CloseParenToken:
      return isParenthesized(parent) || ts.isArrowFunction(parent) || ts.isNewExpression(parent);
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
  if (ts.isPropertyAssignment(node) || ts.isEnumMember(node)) return node.name;
  return ts.isTypeElement(node) || ts.isClassElement(node) ? node.name : undefined;
}
