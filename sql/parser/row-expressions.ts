/** Rewrites comparisons of rows, such as `(a, b) = (1, 2)`, into comparisons of the individual values. */
import { SqlError, unsupported } from '#kit/sql/errors';

import type { BinaryOperator, ExpressionNode } from './ast';

export function compareWith(operator: BinaryOperator, left: ExpressionNode, right: ExpressionNode): ExpressionNode {
  if (left.kind !== 'row' && right.kind !== 'row') return { kind: 'binary', operator, left, right };
  if (left.kind !== 'row' || right.kind !== 'row' || left.items.length !== right.items.length)
    throw new SqlError(
      1241,
      '21000',
      `Operand should contain ${left.kind === 'row' ? left.items.length : 1} column(s)`,
    );
  const pairs = left.items.map((item, i) => [item, right.items[i]!] as const);
  const areEqual = (some: typeof pairs): ExpressionNode[] => some.map(([a, b]) => compareWith('=', a, b));
  if (operator === '=') return all(areEqual(pairs));
  if (operator === '<>') return { kind: 'unary', operator: 'NOT', operand: all(areEqual(pairs)) };
  if (operator === '<=>') throw unsupported('<=> between rows');
  // Rows compare lexicographically: `(a, b) < (1, 2)` becomes `a < 1 OR (a = 1 AND b < 2)`.
  const strict = operator[0] as BinaryOperator;
  const cases = pairs.map(([a, b], i) => {
    const isLast = i === pairs.length - 1;
    return all([...areEqual(pairs.slice(0, i)), compareWith(isLast ? operator : strict, a, b)]);
  });
  return cases.reduce((left, right) => ({ kind: 'logical', operator: 'OR', left, right }));
}

function all(conditions: readonly ExpressionNode[]): ExpressionNode {
  return conditions.reduce((left, right) => ({ kind: 'logical', operator: 'AND', left, right }));
}

export function isIn(operand: ExpressionNode, list: readonly ExpressionNode[]): ExpressionNode {
  if (list.some(({ kind }) => kind === 'row')) throw new SqlError(1241, '21000', 'Operand should contain 1 column(s)');
  return { kind: 'in', operand, list };
}

export function rowIn(operand: ExpressionNode, list: readonly ExpressionNode[]): ExpressionNode {
  return list
    .map((item) => compareWith('=', operand, item))
    .reduce((left, right) => ({ kind: 'logical', operator: 'OR', left, right }));
}
