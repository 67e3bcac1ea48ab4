/**
 * An expression as plain data, which can be sent to a store. The store rebuilds the expression with `applyOperation`,
 * so stores and SQL servers share one evaluator.
 */
import { applyOperation } from '#sql/expressions/apply';
import type { SessionContext } from '#sql/expressions/compile-context';
import { type Expression, constant, counted, valueIfConstant } from '#sql/expressions/expression';
import type { Operation } from '#sql/expressions/operation';
import type { HeldValues } from '#sql/limits/held-values';
import { largeValueBytes } from '#sql/values/memory-size';
import { Decimal } from '#kit/sql/decimal';
import type { SqlType } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

export type PortableExpression =
  /** A constant, or a column of the enclosing query. They differ: only the constant 10 is the year 2010. */
  | { readonly value: PortableValue; readonly type: SqlType; readonly isOfOuterRow?: boolean }
  /** A column: its position in the rows of the table. */
  | { readonly slot: number; readonly type: SqlType }
  | { readonly operation: Operation; readonly operands: readonly PortableExpression[] };

type PortableValue =
  | null
  | number
  | string
  | { readonly integer: string }
  | { readonly decimal: string }
  | { readonly bytes: readonly number[] };

/** Whether the expression can be pushed down to a store. An expression with a subquery, for example, cannot. */
export function isPortable(expression: Expression): boolean {
  const { slot, origin, isOfOuterRow, isParameter } = expression;
  return (
    isOfOuterRow === true ||
    isParameter === true ||
    slot !== undefined ||
    valueOf(expression) !== undefined ||
    origin?.operands.every(isPortable) === true
  );
}

/** The columns that a portable expression reads, by their positions in the rows of the query. */
export function slotsOf({ slot, origin }: Expression): readonly number[] {
  return slot !== undefined ? [slot] : (origin?.operands.flatMap(slotsOf) ?? []);
}

/** @param offset the position of the table's first column in the rows of the query */
export function toPortable(expression: Expression, offset: number): PortableExpression {
  const { type, slot, origin, isOfOuterRow } = expression;
  if (slot !== undefined) return { slot: slot - offset, type };
  const value = valueOf(expression);
  if (value !== undefined) return { value: portableValue(value), type, ...(isOfOuterRow && { isOfOuterRow }) };
  const { operation, operands } = origin!;
  return { operation: withoutOperands(operation), operands: operands.map((operand) => toPortable(operand, offset)) };
}

/** The size of the large values that `toPortable` would copy. */
export function constantBytesOf(expression: Expression): number {
  const value = valueOf(expression);
  if (value !== undefined) return largeValueBytes(value);
  return expression.origin?.operands.reduce((bytes, operand) => bytes + constantBytesOf(operand), 0) ?? 0;
}

/** The value of an expression that does not depend on the row, otherwise `undefined`. */
function valueOf(expression: Expression): Value | undefined {
  return expression.isOfOuterRow === true ? expression.evaluate([]) : valueIfConstant(expression);
}

/**
 * Returns a copy of the operation without its operands. This is needed because the object may be a node of the syntax
 * tree, which has the operands as additional fields.
 */
function withoutOperands(operation: Operation): Operation {
  const { kind, operator, what, escape, type, length, name, width, hasOperand, collation } = operation as Operation &
    Readonly<Record<string, unknown>>;
  return { kind, operator, what, escape, type, length, name, width, hasOperand, collation } as Operation;
}

function portableValue(value: Value): PortableValue {
  if (typeof value === 'bigint') return { integer: String(value) };
  if (value instanceof Decimal) return { decimal: value.toString() };
  return value instanceof Uint8Array ? { bytes: [...value] } : value;
}

function ownValue(value: PortableValue): Value {
  if (value === null || typeof value !== 'object') return value;
  if ('integer' in value) return BigInt(value.integer);
  return 'decimal' in value ? Decimal.parse(value.decimal)! : Uint8Array.from(value.bytes);
}

/**
 * A placeholder session. Stores need no real one, because functions that depend on the session are folded to constants
 * before pushdown.
 */
const NO_SESSION: Omit<SessionContext, 'heldValues'> = {
  database: '',
  user: '',
  connectionId: 0,
  lastInsertId: 0n,
  rowCount: 0n,
  startedAtMs: 0,
  variable: () => undefined,
};

/** The inverse of `toPortable`. @throws SqlError if this store does not know the operation */
export function fromPortable(portable: PortableExpression, heldValues: HeldValues): Expression {
  if ('value' in portable) {
    const { value, type, isOfOuterRow } = portable;
    return { ...constant(ownValue(value), type), ...(isOfOuterRow && { isOfOuterRow, isConstant: false }) };
  }
  if ('operation' in portable) {
    const operands = portable.operands.map((operand) => fromPortable(operand, heldValues));
    return applyOperation(portable.operation, operands, { ...NO_SESSION, heldValues });
  }
  const { slot, type } = portable;
  const evaluate = (row: Row): Value => row[slot]!;
  return counted({ type, evaluate, uses: 1, isConstant: false, subqueries: [], slot }, heldValues);
}
