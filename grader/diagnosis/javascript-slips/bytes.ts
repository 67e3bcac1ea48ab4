/** Bytes that are compared as objects or as text, not by their content. */
import ts from 'typescript';

import type { Code, Rule } from './code';
import type { Advice } from './slip';
import { alternatives, descendants, enclosingFunction, methodCall, operator, sameText } from './syntax';

export const BYTES_RULES: readonly Rule[] = [comparedBytes, searchedBytes, bytesAsKeys];

const anchor = 'comparisons-of-bytes';

/** `key < end` and `key === primary` */
function comparedBytes(node: ts.Node, code: Code): Advice | undefined {
  const sign = operator(node);
  if (!ts.isBinaryExpression(node) || !/^([<>]=?|[!=]==?)$/.test(sign)) return undefined;
  if (code.kind(node.left) !== 'bytes' || code.kind(node.right) !== 'bytes') return undefined;
  if (/^[<>]/.test(sign)) {
    return {
      anchor,
      message:
        `\`${sign}\` compares bytes as text, so [100] comes before [99]. ` +
        `Write \`compareBytes(a, b) ${sign} 0\`, from #kit/bytes.`,
    };
  }
  if (meansIdentity(node, code)) return undefined;
  return {
    anchor,
    message:
      `For \`${sign}\`, two arrays with the same bytes are different. ` +
      `Write \`${sign.startsWith('!') ? '!' : ''}equalBytes(a, b)\`, from #kit/bytes.`,
  };
}

/** Whether the author evidently asks if both sides are the same object. */
function meansIdentity(node: ts.BinaryExpression, code: Code): boolean {
  const { left, right } = node;
  const isChosenFrom = (choice: ts.Expression, other: ts.Expression): boolean =>
    alternatives(code.definition(choice)).some((value) => sameText(value, other));
  return (
    isChosenFrom(left, right) ||
    isChosenFrom(right, left) ||
    isSentinel(left, code) ||
    isSentinel(right, code) ||
    comparesContentToo(node)
  );
}

/** `const TOMBSTONE = new Uint8Array(0)` marks a case by its identity. A constant that is named "empty" does not. */
function isSentinel(node: ts.Expression, code: Code): boolean {
  const value = code.definition(node);
  const isConstant = ts.isVariableDeclaration(value.parent) && ts.isSourceFile(enclosingFunction(value));
  return isConstant && ts.isNewExpression(value) && !/empty/i.test(value.parent.name.getText());
}

/** Recognizes a shortcut such as `a === b || equalBytes(a, b)`, also before a loop over the bytes. */
function comparesContentToo({ left, right }: ts.BinaryExpression): boolean {
  const nodes = descendants(enclosingFunction(left));
  const hasBoth = (values: readonly ts.Expression[]): boolean =>
    [left, right].every((side) => values.some((value) => sameText(value, side)));
  const isComparison = (node: ts.Node): boolean =>
    ts.isCallExpression(node) && /equal|compare|same/i.test(node.expression.getText()) && hasBoth(node.arguments);
  const read = nodes.flatMap((node) => {
    if (ts.isElementAccessExpression(node)) return [node.expression];
    const call = methodCall(node);
    return call?.name === 'every' ? [call.receiver] : [];
  });
  return nodes.some(isComparison) || hasBoth(read);
}

/** `keys.includes(key)` */
function searchedBytes(node: ts.Node, code: Code): Advice | undefined {
  const call = code.collectionCall(node, ['includes', 'indexOf', 'lastIndexOf']);
  const wanted = call?.args[0];
  if (call === undefined || wanted === undefined || code.kind(wanted) !== 'bytes') return undefined;
  if (isTakenFrom(wanted, call.receiver, code) || isSentinel(wanted, code)) return undefined;
  const method = { includes: 'some', indexOf: 'findIndex' }[call.name] ?? 'findLastIndex';
  return {
    anchor,
    message:
      `\`${call.name}\` does not find another array with the same bytes. ` +
      `Write \`${method}((other) => equalBytes(other, key))\`, from #kit/bytes.`,
  };
}

/** Whether a variable holds an element of `array`. A search finds that object. */
function isTakenFrom(variable: ts.Expression, array: ts.Expression, code: Code): boolean {
  const owner = code.declaration(variable)?.parent.parent;
  if (owner !== undefined && ts.isForOfStatement(owner)) return sameText(owner.expression, array);
  const value = code.definition(variable);
  const source = ts.isElementAccessExpression(value) ? value.expression : methodCall(value)?.receiver;
  return source !== undefined && sameText(source, array);
}

/** `new Set<Uint8Array>()`. If the collection has no type of keys, its use is reported: `seen.has(key)`. */
function bytesAsKeys(node: ts.Node, code: Code): Advice | undefined {
  const collection = ts.isNewExpression(node) ? createdForBytes(node, code) : usedWithBytes(node, code);
  if (collection === undefined) return undefined;
  return {
    anchor: 'sets-of-bytes',
    message:
      `For a \`${code.kind(collection) === 'map' ? 'Map' : 'Set'}\`, two arrays with the same bytes are different ` +
      'keys. Use the string `keyId(key)` as the key, from #kit/bytes.',
  };
}

function createdForBytes(node: ts.NewExpression, code: Code): ts.Expression | undefined {
  if (!['Map', 'Set'].includes(node.expression.getText())) return undefined;
  const types = [code.type(node), code.checker.getContextualType(node)];
  return types.some((type) => code.typeKind(code.elementType(type)) === 'bytes') ? node : undefined;
}

function usedWithBytes(node: ts.Node, code: Code): ts.Expression | undefined {
  const call = code.collectionCall(node, ['has', 'get', 'add']);
  if (call?.args[0] === undefined || code.kind(call.args[0]) !== 'bytes') return undefined;
  const keys = code.elementType(code.type(call.receiver));
  return keys !== undefined && keys.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown) ? call.receiver : undefined;
}
