import { NULL_TYPE } from '#sql/values/sql-type';

import { calculation, invertedBits, negation } from './arithmetic';
import { cast } from './cast';
import type { SessionFacts } from './compile-context';
import { compared, isComparison, isIn, like, logical, negated, regexp, tested } from './conditions';
import { type Expression, asShown, constant } from './expression';
import { chosen } from './flow';
import { callFunction } from './functions/call-function';
import type { Operation } from './operation';

/**
 * Builds an expression from an operation and its operands. All compound expressions are built here, and record their
 * `origin`, so that a store can rebuild them.
 * @throws SqlError if the operands are invalid for the operation
 */
export function apply(operation: Operation, operands: readonly Expression[], session: SessionFacts): Expression {
  return { ...made(operation, operands, session), origin: { operation, operands } };
}

function made(operation: Operation, operands: readonly Expression[], session: SessionFacts): Expression {
  const [first, second] = operands as [Expression, Expression];
  switch (operation.kind) {
    case 'binary':
      return isComparison(operation.operator)
        ? compared(operation.operator, first, second)
        : calculation(operation.operator, first, second);
    case 'logical':
      return logical(operation.operator, first, second);
    case 'unary':
      return operation.operator === 'NOT'
        ? negated(first)
        : operation.operator === '-'
          ? negation(first)
          : invertedBits(first);
    case 'is':
      return tested(first, operation.what);
    case 'in':
      return isIn(first, operands.slice(1));
    case 'like':
      return like(first, second, operation.escape);
    case 'regexp':
      return regexp(first, second);
    case 'case':
      return caseOf(operands);
    case 'cast':
      return cast(first, operation.type, operation.length);
    case 'call':
      return callFunction(operation.name, operands, session);
    case 'shown':
      return asShown(first);
  }
}

/** @param operands a condition and a value for each branch; then the value of `ELSE`, if there is one */
function caseOf(operands: readonly Expression[]): Expression {
  const count = Math.floor(operands.length / 2);
  const branches = Array.from({ length: count }, (_, i) => ({ when: operands[2 * i]!, then: operands[2 * i + 1]! }));
  return chosen(branches, operands[2 * count] ?? constant(null, NULL_TYPE));
}
