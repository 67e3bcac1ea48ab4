/**
 * ODBC programs store a missing date as the zero date. So in a condition of MySQL, `d IS NULL` also finds the zero date
 * if `d` is a `DATE` or `DATETIME` column that is `NOT NULL`. `d IS NOT NULL` finds it, too.
 */
import type { CompileContext } from '#sql/expressions/compile-context';
import { compile } from '#sql/expressions/compile';
import type { ExpressionNode } from '#sql/parser/ast';
import { DATE } from '#sql/values/sql-type';

const ZERO_DATE: ExpressionNode = { kind: 'literal', value: '0000-00-00', type: DATE };

/**
 * Rewrites these tests in a condition, below any `AND`, `OR` and `NOT`.
 * @param isNegated whether an odd number of `NOT` is above the node
 */
export function withZeroDateTests(node: ExpressionNode, context: CompileContext, isNegated = false): ExpressionNode {
  if (node.kind === 'logical' && node.operator !== 'XOR') {
    const left = withZeroDateTests(node.left, context, isNegated);
    return { ...node, left, right: withZeroDateTests(node.right, context, isNegated) };
  }
  if (node.kind === 'unary' && node.operator === 'NOT')
    return { ...node, operand: withZeroDateTests(node.operand, context, !isNegated) };
  const column = isNegated ? undefined : testedForNull(node);
  if (column?.kind !== 'column' || compile(column, context).isNotNullDate !== true) return node;
  const isZero: ExpressionNode = { kind: 'binary', operator: '=', left: column, right: ZERO_DATE };
  return { kind: 'logical', operator: 'OR', left: node, right: isZero };
}

function testedForNull(node: ExpressionNode): ExpressionNode | undefined {
  if (node.kind === 'is' && node.what === 'NULL') return node.operand;
  return node.kind === 'call' && node.name === 'ISNULL' ? node.arguments[0] : undefined;
}
