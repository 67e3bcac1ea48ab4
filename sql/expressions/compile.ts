import { SqlError, unsupported } from '#kit/sql/errors';
import type { ExpressionNode } from '#sql/parser/ast';
import { BINARY, DOUBLE, INTEGER, NULL_TYPE, type SqlType, TEXT, decimalType } from '#sql/values/sql-type';
import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';

import { apply } from './apply';
import type { CompileContext } from './compile-context';
import { type Expression, constant } from './expression';
import { existsSubquery, inSubquery, scalarSubquery } from './subquery';

/**
 * Resolves the names and types of an expression.
 * @throws SqlError if a name is unknown, or if something is not allowed here
 */
export function compile(node: ExpressionNode, context: CompileContext): Expression {
  const of = (operand: ExpressionNode): Expression => compile(operand, context);
  const { scope, session } = context;
  switch (node.kind) {
    case 'literal':
      return constant(node.value, node.type);
    case 'parameter':
      return context.parameters[node.index] ?? constant(null, NULL_TYPE);
    case 'column':
      return (node.table === undefined ? context.alias?.(node.name) : undefined) ?? scope.column(node, context.place);
    case 'variable':
      return variable(node, context);
    case 'binary':
    case 'logical':
      return apply(node, [of(node.left), of(node.right)], session);
    case 'unary':
    case 'is':
    case 'cast':
      return apply(node, [of(node.operand)], session);
    case 'in':
      return apply(node, [node.operand, ...node.list].map(of), session);
    case 'inQuery':
      if (node.operand.kind === 'row') throw unsupported('rows with IN (subquery): use EXISTS');
      return inSubquery(of(node.operand), context.planQuery(node.query, scope), scope);
    case 'like':
    case 'regexp':
      return apply(node, [of(node.operand), of(node.pattern)], session);
    case 'case': {
      const branches = node.branches.flatMap(({ when, then }) => [when, then]);
      return apply(node, (node.otherwise ? [...branches, node.otherwise] : branches).map(of), session);
    }
    case 'call':
      return apply(node, node.arguments.map(of), session);
    case 'aggregate':
      if (context.aggregate === undefined) throw new SqlError(1111, 'HY000', 'Invalid use of group function');
      return context.aggregate(node.aggregate);
    case 'subquery':
      return scalarSubquery(context.planQuery(node.query, scope), scope);
    case 'exists':
      return existsSubquery(context.planQuery(node.query, scope), scope);
    case 'values':
      if (context.newValue === undefined) throw unsupported('VALUES() outside of ON DUPLICATE KEY UPDATE');
      return context.newValue(node.column);
    case 'row':
      throw new SqlError(1241, '21000', 'Operand should contain 1 column(s)');
    case 'default':
      if (node.column === undefined || context.defaultValue === undefined) throw unsupported('DEFAULT here');
      return context.defaultValue(node.column);
  }
}

function variable(
  { name, isSystem, isGlobal }: Extract<ExpressionNode, { kind: 'variable' }>,
  { session }: CompileContext,
): Expression {
  const value = session.variable(name, isSystem, isGlobal);
  if (value === undefined) throw new SqlError(1193, 'HY000', `Unknown system variable '${name}'`);
  return constant(value, (isSystem ? undefined : session.variableType?.(name)) ?? typeOfValue(value));
}

/** The SQL type of a value that is not part of the statement's text: a parameter, or a variable. */
export function typeOfValue(value: Value): SqlType {
  if (value === null) return NULL_TYPE;
  if (typeof value === 'bigint') return value >= 2n ** 63n ? { kind: 'integer', isUnsigned: true } : INTEGER;
  if (typeof value === 'number') return DOUBLE;
  if (value instanceof Decimal) return decimalType(value.scale);
  return typeof value === 'string' ? TEXT : BINARY;
}
