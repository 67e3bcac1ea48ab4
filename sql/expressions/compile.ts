import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';
import type { ExpressionNode } from '#sql/parser/ast';
import {
  BINARY,
  DOUBLE,
  INTEGER,
  NULL_TYPE,
  type SqlType,
  TEXT,
  decimalType,
  isExact,
  isJson,
  isString,
} from '#sql/values/sql-type';
import { wrongWidth } from '#sql/parser/row-expressions';
import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';

import { applyOperation } from './apply';
import { assignedVariable, assignment } from './assigned-variables';
import { isComparison } from './comparisons';
import type { CompileContext, SessionContext } from './compile-context';
import { type Expression, constant, counted, hasHiddenDigits } from './expression';
import { BOOLEAN, integerType } from './integer-types';
import { comparedWithDate } from './invalid-values';
import { columnOf } from './membership';
import { SYSTEM_TEXT } from './strings';
import { existsSubquery, inSubquery, scalarSubquery } from './subquery';
import { compileWithinBudget } from './within-budget';

/**
 * Resolves the names and types of an expression.
 * @throws SqlError if a name is unknown, or if something is not allowed here
 * @throws PlanningPaused
 */
export function compile(node: ExpressionNode, context: CompileContext): Expression {
  return compileWithinBudget(compileNode, node, context);
}

function compileNode(node: ExpressionNode, context: CompileContext): Expression {
  const of = (operand: ExpressionNode): Expression => compile(operand, context);
  const ofText = (operand: ExpressionNode): Expression => jsonAsText(of(operand), context.session);
  const { scope, session } = context;
  const { heldValues } = session;
  switch (node.kind) {
    case 'literal':
      return constant(node.value, typeOfLiteral(node.type));
    case 'parameter':
      return context.parameters[node.index] ?? constant(null, NULL_TYPE);
    case 'column':
      return counted(context.alias?.(node) ?? scope.column(node, context.place), heldValues);
    case 'variable':
      context.noteVolatile?.();
      if (node.assigned !== undefined) return assignment(node.name, of(node.assigned), context);
      return counted(node.isAssigned ? assignedVariable(node.name, context) : variable(node, context), heldValues);
    // These operators form the longest chains, so their first operand saves the stack frame of `of`.
    case 'binary':
      return applyOperation(node, asCompared(node, [compile(node.left, context), of(node.right)], session), session);
    case 'logical':
      return applyOperation(node, [compile(node.left, context), of(node.right)], session);
    case 'unary':
    case 'is':
    case 'collate':
    case 'cast':
      return applyOperation(node, [compile(node.operand, context)], session);
    case 'between':
      return applyOperation(node, [node.operand, node.low, node.high].map(ofText), session);
    case 'in': {
      const operand = valuesOf(node.operand);
      const list = node.list.flatMap((item) => valuesLike(node.operand, item));
      const [values, items] = [operand.map(of), list.map(of)];
      if (values.length === 1) return applyOperation({ kind: 'in' }, [...values, ...items], session);
      const width = values.length;
      const compared = values.map((value, column) =>
        columnOf(items, column, width).every(({ type }) => equalsStoredText(value, type))
          ? jsonAsText(value, session)
          : value,
      );
      return applyOperation({ kind: 'in', width }, [...compared, ...items], session);
    }
    case 'inQuery':
      return inSubquery(valuesOf(node.operand).map(of), context.planQuery(node.query, scope), scope, session);
    case 'like':
    case 'regexp':
      return applyOperation(node, [of(node.operand), of(node.pattern)], session);
    case 'case': {
      const operands = [
        node.operand && ofText(node.operand),
        ...node.branches.flatMap(({ when, then }) => [ofText(when), of(then)]),
        node.otherwise && of(node.otherwise),
      ];
      const compiled = operands.filter((operand) => operand !== undefined);
      return applyOperation({ kind: 'case', hasOperand: node.operand !== undefined }, compiled, session);
    }
    case 'call':
      context.noteVolatile?.();
      return applyOperation(node, node.arguments.map(of), session);
    case 'aggregate':
      if (context.aggregate === undefined) throw sqlError('ER_INVALID_GROUP_FUNC_USE', 'Invalid use of group function');
      return counted(context.aggregate(node.aggregate), heldValues);
    case 'window':
      if (context.window === undefined) throw misplacedWindow();
      return context.window(node);
    case 'subquery':
      return counted(scalarSubquery(context.planQuery(node.query, scope), scope), heldValues);
    case 'exists':
      return existsSubquery(context.planQuery(node.query, scope), scope);
    case 'values':
      if (context.newValue === undefined) throw unsupported('VALUES() outside of ON DUPLICATE KEY UPDATE');
      return counted(context.newValue(node.column, node.table), heldValues);
    case 'row':
      throw wrongWidth(1);
    case 'default':
      if (node.column === undefined || context.defaultValue === undefined) throw unsupported('DEFAULT here');
      return counted(context.defaultValue(node.column), heldValues);
  }
}

export function misplacedWindow(): SqlError {
  return sqlError(
    'ER_WRONG_PLACEMENT_OF_WINDOW_FUNCTION',
    'Window function is allowed only in SELECT list and ORDER BY clause',
  );
}

/** The values of a row, or a single value. */
function valuesOf(node: ExpressionNode): readonly ExpressionNode[] {
  return node.kind === 'row' ? node.items.flatMap(valuesOf) : [node];
}

/** The values of an item of `IN`. @throws SqlError ER_OPERAND_COLUMNS if it does not have the shape of the operand */
function valuesLike(operand: ExpressionNode, item: ExpressionNode): readonly ExpressionNode[] {
  if (operand.kind !== 'row') return [item];
  if (item.kind !== 'row' || item.items.length !== operand.items.length) throw wrongWidth(operand.items.length);
  return item.items.flatMap((each, i) => valuesLike(operand.items[i]!, each));
}

/** In MySQL, `BETWEEN` and `CASE` do not know the order of JSON. They compare its text, or the number in it. */
function jsonAsText(operand: Expression, session: SessionContext): Expression {
  return isJson(operand.type) ? applyOperation({ kind: 'jsonText' }, [operand], session) : operand;
}

/** The operands of a comparison. Beside an exact number, a quotient is compared by the digits that it shows. */
function asCompared(
  node: Extract<ExpressionNode, { kind: 'binary' }>,
  operands: readonly Expression[],
  session: SessionContext,
): readonly Expression[] {
  if (!isComparison(node.operator)) return operands;
  return operands.map((given, i) => {
    const other = operands[1 - i]!.type;
    // MySQL does not check a variable. For `<=>`, a parameter must not become NULL.
    const isUnchecked = (i === 0 ? node.left : node.right).kind === 'variable' || node.operator === '<=>';
    const operand = isUnchecked ? given : comparedWithDate(given, other, session);
    if (hasHiddenDigits(operand) && isExact(other)) return applyOperation({ kind: 'shown' }, [operand], session);
    const isEquality = ['=', '<>', '<=>'].includes(node.operator);
    return isEquality && equalsStoredText(operand, other) ? jsonAsText(operand, session) : operand;
  });
}

/**
 * A JSON column equals the text that was stored in it, as in MariaDB. In MySQL it never does, but applications find
 * their rows that way.
 */
function equalsStoredText({ slot, isOfOuterRow, type }: Expression, other: SqlType): boolean {
  const isColumn = (slot !== undefined || isOfOuterRow === true) && type.isJsonPart !== true;
  return isColumn && isString(other) && !isJson(other);
}

/** The length of a short integer literal limits its value. That of a column is only a display width. */
function typeOfLiteral(type: SqlType): SqlType {
  if ('isBoolean' in type) return BOOLEAN;
  return type.kind === 'integer' && type.declared?.length !== undefined ? integerType(type.declared.length) : type;
}

function variable(
  { name, isSystem, isGlobal }: Extract<ExpressionNode, { kind: 'variable' }>,
  { session }: CompileContext,
): Expression {
  const value = session.variable(name, isSystem, isGlobal);
  if (value === undefined) throw sqlError('ER_UNKNOWN_SYSTEM_VARIABLE', `Unknown system variable '${name}'`);
  return constant(
    value,
    (isSystem ? undefined : session.variableType?.(name)) ??
      (typeof value === 'string' ? SYSTEM_TEXT : typeOfValue(value)),
  );
}

/** The SQL type of a value that is not part of the statement's text: a parameter, or a variable. */
export function typeOfValue(value: Value): SqlType {
  if (value === null) return NULL_TYPE;
  if (typeof value === 'bigint') return value >= 2n ** 63n ? { kind: 'integer', isUnsigned: true } : INTEGER;
  if (typeof value === 'number') return DOUBLE;
  if (value instanceof Decimal) return decimalType(value.scale);
  return typeof value === 'string' ? TEXT : BINARY;
}
