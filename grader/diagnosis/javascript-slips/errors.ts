/** A value that is thrown in place of an error. */
import ts from 'typescript';

import type { Code, Rule } from './code';
import type { Advice } from './slip';

export const ERROR_RULES: readonly Rule[] = [thrownText];

/** `throw 'no leader'` and `Promise.reject('stopped')` */
function thrownText(node: ts.Node, code: Code): Advice | undefined {
  const thrown = thrownValue(node);
  if (thrown === undefined || !['string', 'number', 'bigint'].includes(code.kind(thrown))) return undefined;
  return {
    anchor: 'a-thrown-text',
    message: 'This value has no stack and no code. Throw a `TypeKVError` if the task names one, or else an `Error`.',
  };
}

function thrownValue(node: ts.Node): ts.Expression | undefined {
  if (ts.isThrowStatement(node)) return node.expression;
  return ts.isCallExpression(node) && node.expression.getText() === 'Promise.reject' ? node.arguments[0] : undefined;
}
