/** Promises that nobody awaits. */
import ts from 'typescript';

import type { Code, Rule } from './code';
import type { Advice } from './slip';
import { alternatives, enclosingFunction, isAsync, methodCall, operator, unwrap } from './syntax';

export const PROMISE_RULES: readonly Rule[] = [droppedPromise, droppedPromises, testedPromise, asyncCallback];

const anchor = 'a-promise-that-nobody-awaits';

/** `engine.write(batch);` */
function droppedPromise(node: ts.Node, code: Code): Advice | undefined {
  if (!ts.isExpressionStatement(node) || !isUnhandled(node.expression, code)) return undefined;
  const instead = isAsync(enclosingFunction(node))
    ? 'Write `await` before the call.'
    : 'Write `await` in an `async` function, or `void` if the call should run in the background.';
  return { anchor, message: `Nothing waits for this promise, so the code continues before it is done. ${instead}` };
}

/** Whether an expression makes a promise, and neither stores it nor handles its failure. */
function isUnhandled(expression: ts.Expression, code: Code): boolean {
  return alternatives(expression).some((value) => startsPromise(value, code) && !isHandled(value));
}

function startsPromise(node: ts.Expression, code: Code): boolean {
  if (ts.isNewExpression(node)) return node.expression.getText() === 'Promise';
  if (!ts.isCallExpression(node)) return false;
  // The declared results are much cheaper to find than the type of the call, which depends on all arguments.
  const results = code
    .type(node.expression)
    .getNonNullableType()
    .getCallSignatures()
    .map((one) => one.getReturnType());
  // The result of `void | Promise<void>` must be awaited, too.
  const mayBePromise = (type: ts.Type): boolean =>
    (type.isUnion() ? type.types : [type]).some((member) => code.typeKind(member) === 'promise');
  // `queue.shift()` only removes a promise that was stored.
  const isRemoval = (): boolean => code.collectionCall(node, ['shift', 'pop']) !== undefined;
  return results.length > 0 && results.every(mayBePromise) && !isRemoval();
}

function isHandled(node: ts.Expression): boolean {
  const call = methodCall(unwrap(node));
  if (call?.name === 'catch') return true;
  if (call?.name === 'finally') return isHandled(call.receiver);
  // A function that is not async has no other way to wait than `then`.
  return (
    call?.name === 'then' && (call.args.length > 1 || !isAsync(enclosingFunction(node)) || isHandled(call.receiver))
  );
}

/** `keys.map(async …);` and `await keys.map(async …)` */
function droppedPromises(node: ts.Node, code: Code): Advice | undefined {
  if (!ts.isExpressionStatement(node) && !ts.isAwaitExpression(node)) return undefined;
  const value = unwrap(node.expression);
  if (ts.isExpressionStatement(node) && methodCall(value)?.name !== 'map') return undefined;
  if (code.kind(value) !== 'array' || code.typeKind(code.elementType(code.type(value))) !== 'promise') return undefined;
  return { anchor, message: 'Nothing waits for the promises in this array. Write `await Promise.all(…)` around it.' };
}

/** `if (!isLocked(key))` and `getLock(key) === undefined` */
function testedPromise(node: ts.Node, code: Code): Advice | undefined {
  const tested = testedValue(node);
  if (tested === undefined) return undefined;
  // Only the result of a call is certain to exist. A field or an element may be a promise that has not started yet.
  const call = code.definition(tested);
  if (!startsPromise(call, code) || code.type(call).isUnion()) return undefined;
  return { anchor, message: 'This tests the promise itself, not its result. Write `await` before the call.' };
}

function testedValue(node: ts.Node): ts.Expression | undefined {
  if (ts.isIfStatement(node) || ts.isWhileStatement(node)) return node.expression;
  if (ts.isConditionalExpression(node)) return node.condition;
  if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken) return node.operand;
  if (!ts.isBinaryExpression(node)) return undefined;
  if (['&&', '||', '??'].includes(operator(node))) return node.left;
  const isTest = /^[!=]==?$/.test(operator(node)) && ['undefined', 'null'].includes(node.right.getText());
  return isTest ? node.left : undefined;
}

const METHODS_THAT_DO_NOT_WAIT = [
  'forEach',
  'filter',
  'some',
  'every',
  'find',
  'findIndex',
  'findLast',
  'findLastIndex',
];

/** `keys.forEach(async …)` and `keys.filter((key) => isLocked(key))` */
function asyncCallback(node: ts.Node, code: Code): Advice | undefined {
  const call = code.collectionCall(node, METHODS_THAT_DO_NOT_WAIT);
  if (call?.args[0] === undefined || !returnsPromise(unwrap(call.args[0]), code)) return undefined;
  const effect = call.name === 'forEach' ? 'the code continues too early' : 'every element counts as a match';
  return {
    anchor: 'an-async-callback',
    message:
      `\`${call.name}\` does not wait for an async callback, so ${effect}. ` + 'Write a `for … of` loop with `await`.',
  };
}

function returnsPromise(callback: ts.Expression, code: Code): boolean {
  if (ts.isArrowFunction(callback) && !isAsync(callback) && !ts.isBlock(callback.body))
    return isUnhandled(callback.body, code);
  const [signature] = code.type(callback).getCallSignatures();
  return code.typeKind(signature?.getReturnType()) === 'promise';
}
