import type { HeldValues } from '#sql/limits/held-values';
import { type Pausable, checkpoint, evaluateInSlices } from '#sql/limits/sliced-evaluation';
import { checkValueSize, isStringOverflow, valueTooLarge } from '#sql/limits/value-size';
import { noteRead, spend, stepsToRead, withoutPause } from '#sql/limits/work';
import type { BinaryOperator } from '#sql/parser/ast';
import { Decimal } from '#kit/sql/decimal';
import { convert, needsConversion, toDouble } from '#sql/values/convert';
import { type SqlType, isString } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

import type { Operation } from './operation';

/**
 * A subquery in an expression. It needs asynchronous reads, so it runs before the synchronous `evaluate` of each row.
 */
export interface AsyncSubquery {
  /** Runs the query for a row. `evaluate` then uses the result. */
  run(row: Row): Promise<void>;
}

/** The structure of a simple condition. The planner uses it to choose an index. */
export type IndexableCondition =
  | {
      readonly kind: 'compare';
      readonly operator: BinaryOperator;
      readonly left: Expression;
      readonly right: Expression;
    }
  | { readonly kind: 'in'; readonly operand: Expression; readonly list: readonly Expression[] }
  | { readonly kind: 'like'; readonly operand: Expression; readonly pattern: Expression; readonly escape: string }
  | { readonly kind: 'null'; readonly operand: Expression };

/** An expression whose names are resolved. Computing it needs only a row. */
export interface Expression {
  readonly type: SqlType;
  /** @param row the values of all tables of the query, one after the other */
  readonly evaluate: (row: Row) => Value;
  /** A bit mask of the tables whose columns the expression reads: bit n stands for table n of the query. */
  readonly uses: number;
  /** Whether it has the same value for every row. */
  readonly isConstant: boolean;
  readonly subqueries: readonly AsyncSubquery[];
  /** The position of the value in the rows of the query, if the expression is a column. */
  readonly slot?: number;
  /** Whether it is a `DATE` or `DATETIME` column that is declared `NOT NULL`: see `withZeroDateTests`. */
  readonly isNotNullDate?: boolean | undefined;
  readonly test?: IndexableCondition;
  /** Simpler conditions that are all true exactly if this one is, such as the two comparisons of `BETWEEN`. */
  readonly conjuncts?: readonly Expression[];
  /**
   * The operation and operands from which the expression was built. Missing if a store cannot rebuild it, for example
   * because it is a subquery.
   */
  readonly origin?: Origin;
  /** Whether only the SQL server can evaluate it, because it changes the session, or can fail in strict mode. */
  readonly needsSession?: boolean;
  /** Whether the expression is a column of the enclosing query. Such a column is constant while this subquery runs. */
  readonly isOfOuterRow?: boolean;
  /** Whether the expression is a `?`. A plan cannot be cached if the planner evaluates one: see `PlanCache`. */
  readonly isParameter?: boolean;
}

export interface Origin {
  readonly operation: Operation;
  readonly operands: readonly Expression[];
}

export function constant(value: Value, type: SqlType): Expression {
  return { type, evaluate: () => value, uses: 0, isConstant: true, subqueries: [] };
}

/**
 * Builds an expression that is computed from operands. If all operands are constant, it is folded to a constant.
 * An operation on strings can be slow, so it is a checkpoint: see `evaluateInSlices`.
 */
export function deriveExpression(
  type: SqlType,
  operands: readonly Expression[],
  evaluate: (row: Row) => Value,
): Expression {
  const isConstant = operands.every((operand) => operand.isConstant);
  const hasStrings = isString(type) || operands.some((operand) => isString(operand.type));
  const found = {
    type,
    evaluate: hasStrings && !isConstant ? checkpoint(evaluate) : evaluate,
    uses: usedSources(operands),
    isConstant,
    subqueries: operands.flatMap(({ subqueries }) => subqueries),
    ...(operands.some(({ needsSession }) => needsSession) && { needsSession: true }),
  };
  if (!isConstant) return found;
  try {
    for (const operand of operands) if (isString(operand.type)) noteRead(valueIfConstant(operand) ?? null);
    return constant(evaluate([]), type);
  } catch (error) {
    if (isStringOverflow(error)) throw valueTooLarge();
    // Constant folding failed. The error surfaces only if a row is evaluated. It is kept, or each enclosing operation
    // would do the work again. A store has no session, so it might not fail.
    const fail = (): never => {
      throw error;
    };
    return { ...found, evaluate: fail, needsSession: true };
  }
}

/**
 * Makes an expression the holder of its values: see `HeldValues`. A constant holds its value from now on.
 * @param consumed the operands whose values are no longer needed when the expression has its own
 * @throws SqlError if a constant exceeds the limit of a value, or if there is no room for it
 */
export function counted(expression: Expression, held: HeldValues, consumed: readonly Expression[] = []): Expression {
  const { type, evaluate, isConstant, isParameter } = expression;
  // A parameter is part of the statement, whose size has its own limit.
  if (isParameter === true || (!isString(type) && consumed.length === 0)) return expression;
  const hold = (value: Value): Value => {
    checkValueSize(value, type);
    if (!isConstant) noteRead(value);
    for (const operand of consumed) held.release(operand);
    held.hold(holder, value);
    return value;
  };
  const holder: Expression = { ...expression, evaluate: isConstant ? evaluate : (row) => hold(evaluate(row)) };
  if (isConstant) hold(valueIfConstant(expression) ?? null);
  return holder;
}

/**
 * For an operation that keeps the latest value of an operand. The result takes the value over from the operand, so
 * that it still counts when the operation has released its operands.
 */
export function retained(operand: Expression, held: HeldValues): Expression {
  const isComputed = !operand.isConstant && operand.slot === undefined;
  return isComputed && isString(operand.type) ? counted(operand, held, [operand]) : operand;
}

/** An expression that is computed asynchronously, before `evaluate`. `compute` runs the subqueries of the operands. */
export function asyncExpression(
  type: SqlType,
  operands: readonly Expression[],
  compute: (row: Row) => Promise<Value>,
): Expression {
  let value: Value = null;
  const run = async (row: Row): Promise<void> => void (value = await compute(row));
  return {
    type,
    evaluate: () => value,
    uses: usedSources(operands),
    isConstant: false,
    subqueries: [{ run }],
    needsSession: true,
  };
}

/**
 * For an operation that needs its operand several times. The first expression evaluates the operand. The second one
 * returns that value again.
 */
export function evaluatedOnce(operand: Expression, held: HeldValues): readonly [first: Expression, again: Expression] {
  if (operand.isConstant || operand.slot !== undefined) return [operand, operand];
  let value: Value = null;
  const { type, uses, evaluate } = retained(operand, held);
  const again = (): Value => {
    spend(stepsToRead(value));
    return value;
  };
  return [
    deriveExpression(type, [operand], (row) => (value = evaluate(row))),
    { type, evaluate: again, uses, isConstant: false, subqueries: [] },
  ];
}

/**
 * The value of a constant, otherwise `undefined`. Also `undefined` if evaluation fails, because the error must surface
 * only when a row is evaluated.
 */
export function valueIfConstant({ isConstant, evaluate }: Expression): Value | undefined {
  if (!isConstant) return undefined;
  try {
    return evaluate([]);
  } catch {
    return undefined;
  }
}

export function usedSources(expressions: readonly Expression[]): number {
  return expressions.reduce((uses, expression) => uses | expression.uses, 0);
}

/** The expression with its values converted to a type. */
export function convertedTo(type: SqlType, expression: Expression): Expression {
  const from = expression.type;
  if (!needsConversion(from, type)) return expression;
  return deriveExpression(type, [expression], (row) => convert(expression.evaluate(row), from, type));
}

/** Whether the values are computed decimals, which can have more digits than they show. */
export function hasHiddenDigits({ type, isParameter }: Expression): boolean {
  return type.kind === 'decimal' && type.declared === undefined && isParameter !== true;
}

/**
 * Rounds a decimal to the digits that are displayed. A quotient has more digits internally, but `DISTINCT` and
 * `GROUP BY` must treat values that look the same as equal.
 */
export function roundToDisplayScale(expression: Expression): Expression {
  const { type, evaluate } = expression;
  if (!hasHiddenDigits(expression)) return expression;
  return deriveExpression(type, [expression], (row) => {
    const value = evaluate(row);
    return value instanceof Decimal ? value.round(type.scale ?? 0) : value;
  });
}

/** Whether a value counts as true in a condition; `null`: unknown. */
export function toBoolean(value: Value): boolean | null {
  if (value === null) return null;
  if (typeof value === 'bigint') return value !== 0n;
  return value instanceof Decimal ? value.unscaled !== 0n : toDouble(value) !== 0;
}

/** Runs the subqueries of an expression, and then evaluates it. @param thread lets a slow evaluation pause */
export async function evaluateWithQueries(
  { subqueries, evaluate }: Expression,
  row: Row,
  thread?: Pausable,
): Promise<Value> {
  for (const subquery of subqueries) await subquery.run(row);
  if (thread === undefined) return withoutPause(evaluate, row);
  if (thread.isDue) await thread.pause();
  return evaluateInSlices(thread, evaluate, row);
}
