/** Finds the code that changes arrays, maps, sets and their elements in place. */
import ts from 'typescript';

import type { Code } from './code';
import { alternatives, descendants, methodCall, unwrap } from './syntax';

const CHANGING_METHODS = ['push', 'pop', 'shift', 'unshift', 'splice', 'add', 'set', 'delete', 'clear'];

/** The object that a node changes: the `a` of `a.push(x)`, `a[i] = x`, `a.length = 0` and `a.count++`. */
export function changedInPlace(node: ts.Node): ts.Expression | undefined {
  const call = methodCall(node);
  if (call !== undefined) return CHANGING_METHODS.includes(call.name) ? call.receiver : undefined;
  const target = assignedTarget(node);
  if (target === undefined) return undefined;
  return ts.isElementAccessExpression(target) || ts.isPropertyAccessExpression(target) ? target.expression : undefined;
}

function assignedTarget(node: ts.Node): ts.Expression | undefined {
  const { FirstAssignment, LastAssignment, PlusPlusToken, MinusMinusToken } = ts.SyntaxKind;
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken;
    return kind >= FirstAssignment && kind <= LastAssignment ? unwrap(node.left) : undefined;
  }
  if (!ts.isPrefixUnaryExpression(node) && !ts.isPostfixUnaryExpression(node)) return undefined;
  return node.operator === PlusPlusToken || node.operator === MinusMinusToken ? unwrap(node.operand) : undefined;
}

const changedByProgram = new WeakMap<Code, readonly ts.Expression[]>();

/** All expressions whose value the solution changes. After `const list = a.b; list.push(x)`, these include `a.b`. */
function changedValues(code: Code): readonly ts.Expression[] {
  if (!changedByProgram.has(code)) {
    const changed = code.files.flatMap(descendants).flatMap((node) => changedInPlace(node) ?? []);
    changedByProgram.set(
      code,
      changed.flatMap((value) => alternatives(code.definition(value))),
    );
  }
  return changedByProgram.get(code)!;
}

/** Whether the solution changes the value of a field: `record.field.push(x)`. */
export function isFieldChanged(field: ts.Node | undefined, code: Code): boolean {
  const name = field && (field as ts.NamedDeclaration).name?.getText();
  return changedValues(code).some(
    (value) => ts.isPropertyAccessExpression(value) && value.name.text === name && code.declaration(value) === field,
  );
}

/** Whether the solution changes an element of a variable or field: `lists[i].push(x)`, `lists.get(id).push(x)`. */
export function isElementChanged(holder: ts.Node | undefined, code: Code): boolean {
  return (
    holder !== undefined &&
    changedValues(code).some((value) => {
      const collection = containingCollection(value);
      return collection !== undefined && code.declaration(collection) === holder;
    })
  );
}

function containingCollection(value: ts.Expression): ts.Expression | undefined {
  if (ts.isElementAccessExpression(value)) return value.expression;
  if (ts.isPropertyAccessExpression(value)) return containingCollection(unwrap(value.expression));
  const call = methodCall(value);
  return call?.name === 'get' || call?.name === 'at' ? call.receiver : undefined;
}

/** The declarations of a field in the type that an object literal is expected to have. */
export function fieldDeclarations(record: ts.ObjectLiteralExpression, name: string, code: Code): readonly ts.Node[] {
  return code.checker.getContextualType(record)?.getNonNullableType().getProperty(name)?.declarations ?? [];
}
