import { BINARY_COLLATION, collationField, collationNamed } from '#sql/values/collations';
import { Coercibility, NULL_TYPE, isString, isTemporal, withoutJson } from '#sql/values/sql-type';

import { buildArithmetic, invertedBits, negation } from './arithmetic';
import { cast, collated } from './cast';
import { between, buildComparison, caseConditions, isComparison } from './comparisons';
import type { SessionContext } from './compile-context';
import { like, logical, negated, regexp, buildIsTest } from './conditions';
import { type Expression, roundToDisplayScale, constant, counted, deriveExpression } from './expression';
import { caseWhen } from './flow';
import { callFunction } from './functions/call-function';
import { columnOf, isIn } from './membership';
import type { Operation } from './operation';
import { SYSTEM_TEXT } from './strings';

/**
 * Builds an expression from an operation and its operands. All compound expressions are built here, and record their
 * `origin`, so that a store can rebuild them. Their values count against the statement's memory.
 * @throws SqlError if the operands are invalid for the operation
 */
export function applyOperation(
  operation: Operation,
  operands: readonly Expression[],
  session: SessionContext,
): Expression {
  const found = made(operation, operands, session);
  // A folded constant forgets its operands, so that their memory is free. The planner needs those of a test.
  const isFolded = found.isConstant && found.test === undefined;
  const consumed = operands.filter((operand) => isString(operand.type) && (isFolded || isConsumed(operand)));
  const built = isFolded || found.needsSession === true ? found : { ...found, origin: { operation, operands } };
  return counted(built, session.heldValues, consumed);
}

/** Whether an operand no longer holds its value after the operation. The value of a column belongs to its row. */
function isConsumed({ slot, isConstant, subqueries }: Expression): boolean {
  return slot !== undefined || (!isConstant && subqueries.length === 0);
}

/** The parts of a condition that the planner can use separately. They must all be true. */
export function splitConjuncts(condition: Expression, session: SessionContext): readonly Expression[] {
  if (isString(condition.type) || isTemporal(condition.type))
    return [applyOperation({ kind: 'is', what: 'TRUE' }, [condition], session)];
  return condition.conjuncts ?? [condition];
}

function made(operation: Operation, operands: readonly Expression[], session: SessionContext): Expression {
  const [first, second] = operands as [Expression, Expression];
  switch (operation.kind) {
    case 'binary':
      return isComparison(operation.operator)
        ? buildComparison(operation.operator, first, second, session)
        : buildArithmetic(operation.operator, first, second, session);
    case 'logical':
      return logical(operation.operator, first, second, session);
    case 'unary':
      if (operation.operator === 'NOT') return negated(first, session);
      return operation.operator === '-' ? negation(first, session) : invertedBits(first, session);
    case 'is':
      return buildIsTest(first, operation.what, session);
    case 'between':
      return range(operands, session);
    case 'in':
      return membership(operation.width ?? 1, operands, session);
    case 'like':
      return like(first, second, operation.escape, session);
    case 'regexp':
      return regexp(first, second, session);
    case 'case':
      return caseOf(operation.hasOperand === true, operands, session);
    case 'cast':
      return cast(first, operation.type, operation.length, session);
    case 'collate':
      return collated(first, operation.collation);
    case 'call':
      return inCollation(callFunction(operation.name, operands, session), operation.collation);
    case 'shown':
      return roundToDisplayScale(first);
    case 'jsonText':
      return deriveExpression(withoutJson(first.type), [first], first.evaluate);
  }
}

/**
 * A text that a function makes from numbers or dates, as `MONTHNAME` does, has the collation of the connection. In a
 * view that stores no collation, the texts of the server have none either.
 */
function inCollation(call: Expression, collation: string | undefined): Expression {
  const { type } = call;
  if (collation === undefined && type === SYSTEM_TEXT) return { ...call, type: { ...type, collation } };
  const isPrinted = type.kind === 'text' && type.coercibility === Coercibility.NUMERIC;
  if (!isPrinted || collation === undefined || collation === BINARY_COLLATION.name) return call;
  return { ...call, type: { ...type, ...collationField(collationNamed(collation)) } };
}

/** Whether evaluating the expression again is cheap, and gives the same value. */
function isPlain({ slot, isConstant, isOfOuterRow }: Expression): boolean {
  return slot !== undefined || isConstant || isOfOuterRow === true;
}

function range(operands: readonly Expression[], session: SessionContext): Expression {
  const { above, below, isPairwise } = between(operands, session);
  const condition = logical('AND', above, below, session);
  const [operand, low, high] = operands as [Expression, Expression, Expression];
  if (!isPairwise || !isPlain(operand) || condition.isConstant) return condition;
  const conjuncts = [
    applyOperation({ kind: 'binary', operator: '>=' }, [operand, low], session),
    applyOperation({ kind: 'binary', operator: '<=' }, [operand, high], session),
  ];
  return { ...condition, conjuncts };
}

/** `(a, b) IN ((1, 2), (3, 4))` implies `a IN (1, 3)` and `b IN (2, 4)`, which an index can serve. */
function membership(width: number, operands: readonly Expression[], session: SessionContext): Expression {
  const [operand, list] = [operands.slice(0, width), operands.slice(width)];
  const { condition, isPairwise } = isIn(operand, list, session);
  if (width === 1 || !isPairwise || condition.needsSession === true || !list.every(isPlain)) return condition;
  const implied = operand.flatMap((value, column) =>
    value.slot === undefined ? [] : applyOperation({ kind: 'in' }, [value, ...columnOf(list, column, width)], session),
  );
  return {
    ...condition,
    conjuncts: [...implied, { ...condition, origin: { operation: { kind: 'in', width }, operands } }],
  };
}

/** @param all the operand of `CASE`, if it has one; `WHEN` and `THEN` of each branch; and `ELSE`, if it has one */
function caseOf(hasOperand: boolean, all: readonly Expression[], session: SessionContext): Expression {
  const operands = hasOperand ? all.slice(1) : all;
  const count = Math.floor(operands.length / 2);
  const whens = Array.from({ length: count }, (_, i) => operands[2 * i]!);
  const conditions = hasOperand ? caseConditions(all[0]!, whens, 'case', session) : whens;
  const branches = conditions.map((when, i) => ({ when, then: operands[2 * i + 1]! }));
  return caseWhen(branches, operands[2 * count] ?? constant(null, NULL_TYPE), session);
}
