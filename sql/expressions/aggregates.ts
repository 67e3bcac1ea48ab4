import { SqlError, unsupported } from '#kit/sql/errors';
import type { AggregateNode } from '#sql/parser/ast';
import { hashKey, orderOf, orderOfRows } from '#sql/values/compare';
import { toDecimal, toDouble, toInteger, toText } from '#sql/values/convert';
import { Decimal } from '#kit/sql/decimal';
import { DOUBLE, INTEGER, type SqlType, TEXT, UNSIGNED, decimalType, doubleOf } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

import { numericType } from './arithmetic';
import type { Expression } from './expression';

type NotNull = Exclude<Value, null>;

/** Computes an aggregate over the rows of one group. */
export interface Accumulator {
  add(row: Row): void;
  result(): Value;
  /** Access to the intermediate state. Missing if the aggregate cannot be computed in parts. */
  readonly partial?: PartialResult;
}

/** The intermediate state of an accumulator, for a group whose rows are spread over several regions. */
export interface PartialResult {
  /** The state after the rows that were added so far. */
  state(): readonly Value[];
  /** Merges the state of another accumulator, whose rows come after the rows of this one. */
  merge(state: readonly Value[]): void;
}

export interface Aggregate {
  readonly name: string;
  readonly type: SqlType;
  /** The expressions that the aggregate evaluates for each row. */
  readonly operands: readonly Expression[];
  /**
   * The number of values in an accumulator's state. Missing if the aggregate cannot be computed in parts and merged.
   */
  readonly stateLength?: number;
  start(): Accumulator;
}

/** One sort key of `GROUP_CONCAT(… ORDER BY …)`. */
export interface OrderedBy {
  readonly expression: Expression;
  readonly isDescending: boolean;
}

export function makeAggregate(
  { name, isDistinct, separator }: AggregateNode,
  operands: readonly Expression[],
  order: readonly OrderedBy[],
): Aggregate {
  if (name === 'GROUP_CONCAT') return concatenation(operands, order, isDistinct, separator);
  if (name === 'COUNT') return counter(operands, isDistinct);
  const [operand, other] = operands;
  if (operand === undefined || other !== undefined) throw new SqlError(1064, '42000', `${name} needs one argument`);
  const { type, start, stateLength } = AGGREGATES[name]?.(operand.type) ?? unknown(name);
  return {
    name,
    type,
    operands,
    ...(stateLength !== undefined && !isDistinct && { stateLength }),
    start() {
      const { add, result, partial } = start();
      const seen = isDistinct ? new Set<string>() : undefined;
      return {
        add(row) {
          const value = operand.evaluate(row);
          if (value !== null && isNew(seen, hashKey(value))) add(value);
        },
        result,
        ...(partial && { partial }),
      };
    },
  };
}

function unknown(name: string): never {
  throw unsupported(name);
}

function isNew(seen: Set<string> | undefined, key: string): boolean {
  if (seen?.has(key)) return false;
  seen?.add(key);
  return true;
}

/** `COUNT` skips a row if one of its operands is NULL. `COUNT(*)` has no operands. */
function counter(operands: readonly Expression[], isDistinct: boolean): Aggregate {
  return {
    name: 'COUNT',
    type: INTEGER,
    operands,
    ...(!isDistinct && { stateLength: 1 }),
    start() {
      let count = 0;
      const seen = isDistinct ? new Set<string>() : undefined;
      return {
        add(row) {
          const values = operands.map(({ evaluate }) => evaluate(row));
          if (!values.includes(null) && (seen === undefined || isNew(seen, values.map(hashKey).join('')))) count++;
        },
        result: () => BigInt(count),
        partial: { state: () => [BigInt(count)], merge: ([other]) => void (count += Number(other)) },
      };
    },
  };
}

interface Collected {
  readonly type: SqlType;
  readonly stateLength?: number;
  start(): { add(value: NotNull): void; result(): Value; readonly partial?: PartialResult };
}

const AGGREGATES: Readonly<Record<string, (type: SqlType) => Collected>> = {
  SUM: (type) => total(type, 0, (sum) => sum),
  AVG: (type) =>
    total(type, 4, (sum, count) =>
      sum instanceof Decimal ? sum.divide(Decimal.of(BigInt(count)), 4) : (sum as number) / count,
    ),
  MIN: (type) => extreme(type, -1),
  MAX: (type) => extreme(type, 1),
  ANY_VALUE: (type) => folded(type, null, (found, value) => found ?? value),
  BIT_AND: () =>
    folded(UNSIGNED, 2n ** 64n - 1n, (bits, value) => (bits as bigint) & BigInt.asUintN(64, toInteger(value))),
  BIT_OR: () => folded(UNSIGNED, 0n, (bits, value) => (bits as bigint) | BigInt.asUintN(64, toInteger(value))),
  BIT_XOR: () => folded(UNSIGNED, 0n, (bits, value) => (bits as bigint) ^ BigInt.asUintN(64, toInteger(value))),
  VAR_POP: (type) => variance(type, (squares, count) => squares / count),
  VARIANCE: (type) => variance(type, (squares, count) => squares / count),
  STD: (type) => variance(type, (squares, count) => Math.sqrt(squares / count)),
  STDDEV: (type) => variance(type, (squares, count) => Math.sqrt(squares / count)),
  STDDEV_POP: (type) => variance(type, (squares, count) => Math.sqrt(squares / count)),
  VAR_SAMP: (type) => variance(type, (squares, count) => (count > 1 ? squares / (count - 1) : null)),
  STDDEV_SAMP: (type) => variance(type, (squares, count) => (count > 1 ? Math.sqrt(squares / (count - 1)) : null)),
};

function folded(type: SqlType, first: Value, next: (found: Value, value: NotNull) => Value): Collected {
  return {
    type,
    stateLength: 1,
    start() {
      let found = first;
      const add = (value: NotNull): void => void (found = next(found, value));
      const merge = ([other]: readonly Value[]): void => (other === null ? undefined : add(other!));
      return { add, result: () => found, partial: { state: () => [found], merge } };
    },
  };
}

function extreme(type: SqlType, sign: number): Collected {
  const order = orderOf(type);
  return folded(type, null, (found, value) => (found === null || order(value, found) * sign > 0 ? value : found));
}

/** `SUM` and `AVG`. Integers and decimals are summed as decimals, without rounding errors. */
function total(type: SqlType, moreDigits: number, resultOf: (sum: Value, count: number) => Value): Collected {
  const number = numericType(type);
  const isExact = number.kind !== 'double';
  return {
    type: isExact
      ? decimalType((number.scale ?? 0) + moreDigits)
      : doubleOf([number], ([scale]) => scale! + moreDigits),
    stateLength: 2,
    start() {
      let [sum, count]: [Decimal | number, number] = [isExact ? new Decimal(0n, 0) : 0, 0];
      const add = (value: NotNull): void => {
        sum = sum instanceof Decimal ? sum.add(toDecimal(value, type)) : sum + toDouble(value, type);
        count++;
      };
      const merge = ([other, more]: readonly Value[]): void => {
        sum = sum instanceof Decimal ? sum.add(other as Decimal) : sum + (other as number);
        count += Number(more);
      };
      const partial = { state: () => [sum, BigInt(count)], merge };
      return { add, result: () => (count === 0 ? null : resultOf(sum, count)), partial };
    },
  };
}

/** Welford's method: the sum of the squared distances from the mean, in one pass. */
function variance(type: SqlType, resultOf: (squares: number, count: number) => number | null): Collected {
  return {
    type: DOUBLE,
    start() {
      let [mean, squares, count] = [0, 0, 0];
      const add = (value: NotNull): void => {
        const distance = toDouble(value, type) - mean;
        mean += distance / ++count;
        squares += distance * (toDouble(value, type) - mean);
      };
      return { add, result: () => (count === 0 ? null : resultOf(squares, count)) };
    },
  };
}

function concatenation(
  operands: readonly Expression[],
  order: readonly OrderedBy[],
  isDistinct: boolean,
  separator: string,
): Aggregate {
  const compare = orderOfRows(
    order.map(({ expression, isDescending }, slot) => ({ slot, type: expression.type, isDescending })),
  );
  return {
    name: 'GROUP_CONCAT',
    type: TEXT,
    operands: [...operands, ...order.map(({ expression }) => expression)],
    start() {
      const found: { readonly text: string; readonly keys: readonly Value[] }[] = [];
      const seen = new Set<string>();
      return {
        add(row) {
          const values = operands.map(({ evaluate }) => evaluate(row));
          if (values.includes(null)) return;
          const text = values.map((value, i) => toText(value as NotNull, operands[i]!.type)).join('');
          if (!isDistinct || isNew(seen, text))
            found.push({ text, keys: order.map(({ expression }) => expression.evaluate(row)) });
        },
        result() {
          if (found.length === 0) return null;
          found.sort((left, right) => compare(left.keys, right.keys));
          return found.map(({ text }) => text).join(separator);
        },
      };
    },
  };
}
