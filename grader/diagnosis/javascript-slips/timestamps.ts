/** A `bigint` that is treated as a `number`. */
import ts from 'typescript';

import type { Code, Rule } from './code';
import type { Advice } from './slip';
import { alternatives, methodCall, operator, unwrap } from './syntax';

export const TIMESTAMP_RULES: readonly Rule[] = [roundedTimestamp, bigintEqualsNumber];

const anchor = 'a-timestamp-as-a-number';

/** `Number(lock.startTimestamp)` and `timestamps.map(Number)` */
function roundedTimestamp(node: ts.Node, code: Code): Advice | undefined {
  if (!ts.isCallExpression(node) || node.arguments[0] === undefined) return undefined;
  const [argument] = node.arguments;
  const mapped = argument.getText() === 'Number' ? code.collectionCall(node, ['map'])?.receiver : undefined;
  const isRounded =
    mapped === undefined
      ? /^(Number|(Number\.)?parse(Int|Float))$/.test(node.expression.getText()) && isTimestamp(printed(argument), code)
      : code.typeKind(code.elementType(code.type(mapped))) === 'bigint' && hasTimestampName(mapped);
  if (!isRounded) return undefined;
  return {
    anchor,
    message:
      'A `number` rounds a timestamp, so different timestamps become equal. ' +
      'Keep the `bigint`; `decomposeTimestamp` of #kit/timestamp gives its milliseconds.',
  };
}

/** The `x` of `String(x)` or `x.toString()`; any other expression itself. */
function printed(node: ts.Expression): ts.Expression {
  const call = methodCall(node);
  if (call?.name === 'toString') return call.receiver;
  return ts.isCallExpression(node) && node.expression.getText() === 'String' ? (node.arguments[0] ?? node) : node;
}

/** A timestamp has no type of its own, and other values of `bigint` may be small. So its name decides. */
function isTimestamp(node: ts.Expression, code: Code): boolean {
  if (code.kind(node) !== 'bigint') return false;
  const list = iteratedList(code.declaration(node));
  if (list !== undefined && hasTimestampName(list)) return true;
  return alternatives(code.definition(node)).some((value) => {
    if (!ts.isBinaryExpression(value)) return hasTimestampName(value) || hasTimestampName(node);
    // A difference, a shift or a mask is small, but `timestamp + 1n` is not.
    const isNeighbour = ['+', '-'].includes(operator(value)) && ts.isBigIntLiteral(value.right);
    return isNeighbour && code.kind(value.left) === 'bigint' && hasTimestampName(value.left);
  });
}

/** The array whose elements a variable visits, in `for … of` or as the parameter of a callback. */
function iteratedList(variable: ts.Node | undefined): ts.Expression | undefined {
  if (variable === undefined || !(ts.isParameter(variable) || ts.isVariableDeclaration(variable))) return undefined;
  const owner = variable.parent.parent;
  return ts.isForOfStatement(owner) ? owner.expression : methodCall(owner)?.receiver;
}

function hasTimestampName(node: ts.Expression): boolean {
  const inner = unwrap(node);
  if (ts.isCallExpression(inner) || ts.isAwaitExpression(inner) || ts.isElementAccessExpression(inner))
    return hasTimestampName(inner.expression);
  const name = ts.isPropertyAccessExpression(inner) ? inner.name : inner;
  if (!ts.isMemberName(name)) return false;
  const words = name.text.replaceAll(/(?<=[a-z])(?=[A-Z])|[_#]/g, ' ').toLowerCase();
  return /\b(timestamps?|ts|versions?|safe point)\b/.test(words) && !/\b(physical|logical|ms|millis\w*)\b/.test(words);
}

/** `commitVersion === 0` */
function bigintEqualsNumber(node: ts.Node, code: Code): Advice | undefined {
  if (!ts.isBinaryExpression(node) || !['===', '!=='].includes(operator(node))) return undefined;
  const sides = [node.left, node.right];
  const number = sides.find((side) => code.kind(side) === 'number');
  if (number === undefined || !sides.some((side) => code.kind(side) === 'bigint')) return undefined;
  const instead = /^-?\d+$/.test(number.getText()) ? `Write \`${number.getText()}n\`.` : 'Convert it with `BigInt(…)`.';
  return { anchor, message: `For \`${operator(node)}\`, a \`bigint\` never equals a \`number\`. ${instead}` };
}
