import { sqlError, unsupported } from '#kit/sql/errors';
import type { AggregateNode } from '#sql/parser/ast';
import { hashKeyOf, comparator } from '#sql/values/compare';
import { isMemberType, toDecimal, toDouble } from '#sql/values/convert';
import { largeValueBytes } from '#sql/values/memory-size';
import { Decimal } from '#kit/sql/decimal';
import { DOUBLE, INTEGER, type SqlType, UNSIGNED, decimalType, doubleResultType } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

import { finite, numericType, toIntegerArgument } from './arithmetic';
import type { SessionContext } from './compile-context';
import { type Expression, roundToDisplayScale } from './expression';
import { validated } from './invalid-values';
import { type OrderedBy, groupConcat, distinctKeyOf, addIfNew, jsonArray, listAggregate } from './list-aggregates';

export type { OrderedBy };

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
  /** @param keep is told the size of each value that the accumulator retains. It throws at the statement's limit */
  start(keep?: (bytes: number) => void): Accumulator;
}

export function makeAggregate(
  { name, isDistinct, separator }: AggregateNode,
  operands: readonly Expression[],
  order: readonly OrderedBy[],
  session?: SessionContext,
): Aggregate {
  if (name === 'GROUP_CONCAT')
    return { name, ...listAggregate(operands, order, isDistinct, groupConcat(operands, separator, session)) };
  if (name === 'JSON_ARRAYAGG')
    return { name, ...listAggregate(operands, order, isDistinct, jsonArray(operands[0]!.type)) };
  if (name === 'COUNT') return counter(operands, isDistinct);
  const [given, other] = operands;
  if (given === undefined || other !== undefined) throw sqlError('ER_PARSE_ERROR', `${name} needs one argument`);
  const takesNumbers = !['MIN', 'MAX', 'ANY_VALUE'].includes(name);
  const operand = takesNumbers && session !== undefined ? validated(given, DOUBLE, session) : given;
  const { type, start, stateLength } = AGGREGATES[name]?.(operand.type) ?? unknown(name);
  const keyOf = hashKeyOf(operand.type);
  const { evaluate } = isDistinct ? roundToDisplayScale(operand) : operand;
  return {
    name,
    type,
    operands,
    ...(stateLength !== undefined && !isDistinct && operand === given && { stateLength }),
    start(keep) {
      const { add, result, partial } = start(keep);
      const seen = isDistinct ? new Set<string>() : undefined;
      return {
        add(row) {
          const value = evaluate(row);
          if (value !== null && (seen === undefined || addIfNew(seen, keyOf(value), keep))) add(value);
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

/** `COUNT` skips a row if one of its operands is NULL. `COUNT(*)` has no operands. */
function counter(operands: readonly Expression[], isDistinct: boolean): Aggregate {
  const keyOf = distinctKeyOf(operands);
  return {
    name: 'COUNT',
    type: INTEGER,
    operands,
    ...(!isDistinct && { stateLength: 1 }),
    start(keep) {
      let count = 0;
      const seen = isDistinct ? new Set<string>() : undefined;
      return {
        add(row) {
          const values = operands.map(({ evaluate }) => evaluate(row));
          if (!values.includes(null) && (seen === undefined || addIfNew(seen, keyOf(values), keep))) count++;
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
  start(keep?: (bytes: number) => void): {
    add(value: NotNull): void;
    result(): Value;
    readonly partial?: PartialResult;
  };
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
  BIT_AND: (type) => folded(UNSIGNED, 2n ** 64n - 1n, (bits, value) => (bits as bigint) & bitsOf(value, type)),
  BIT_OR: (type) => folded(UNSIGNED, 0n, (bits, value) => (bits as bigint) | bitsOf(value, type)),
  BIT_XOR: (type) => folded(UNSIGNED, 0n, (bits, value) => (bits as bigint) ^ bitsOf(value, type)),
  VAR_POP: (type) => variance(type, (squares, count) => squares / count),
  VARIANCE: (type) => variance(type, (squares, count) => squares / count),
  STD: (type) => variance(type, (squares, count) => Math.sqrt(squares / count)),
  STDDEV: (type) => variance(type, (squares, count) => Math.sqrt(squares / count)),
  STDDEV_POP: (type) => variance(type, (squares, count) => Math.sqrt(squares / count)),
  VAR_SAMP: (type) => variance(type, (squares, count) => (count > 1 ? squares / (count - 1) : null)),
  STDDEV_SAMP: (type) => variance(type, (squares, count) => (count > 1 ? Math.sqrt(squares / (count - 1)) : null)),
};

/** @param value a value of the type, or the state of another accumulator */
function bitsOf(value: NotNull, type: SqlType): bigint {
  return BigInt.asUintN(64, toIntegerArgument(value, type));
}

function folded(type: SqlType, first: Value, next: (found: Value, value: NotNull) => Value): Collected {
  return {
    type,
    stateLength: 1,
    start(keep) {
      let found = first;
      const add = (value: NotNull): void => {
        const before = found;
        found = next(before, value);
        if (found !== before) keep?.(largeValueBytes(found) - largeValueBytes(before));
      };
      const merge = ([other]: readonly Value[]): void => (other === null ? undefined : add(other!));
      return { add, result: () => found, partial: { state: () => [found], merge } };
    },
  };
}

function extreme(type: SqlType, sign: number): Collected {
  const order = comparator(type);
  // The result is no longer an `ENUM`: it has no number, and sorts as a text.
  const { declared: _, ...text } = type;
  return folded(isMemberType(type) ? text : type, null, (found, value) =>
    found === null || order(value, found) * sign > 0 ? value : found,
  );
}

/** `SUM` and `AVG`. Integers and decimals are summed as decimals, without rounding errors. */
function total(type: SqlType, moreDigits: number, resultOf: (sum: Value, count: number) => Value): Collected {
  const number = numericType(type);
  const isExact = number.kind !== 'double';
  return {
    type: isExact
      ? decimalType((number.scale ?? 0) + moreDigits)
      : doubleResultType([number], ([scale]) => scale! + moreDigits),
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
      const checked = (): Value => (sum instanceof Decimal ? sum : finite(sum, 'a sum'));
      return { add, result: () => (count === 0 ? null : resultOf(checked(), count)), partial };
    },
  };
}

/** Welford's method: the sum of the squared distances from the mean, in one pass. */
function variance(type: SqlType, resultOf: (squares: number, count: number) => number | null): Collected {
  return {
    type: doubleResultType([numericType(type)], ([scale]) => scale! + 4),
    start() {
      let [mean, squares, count] = [0, 0, 0];
      const add = (value: NotNull): void => {
        const distance = toDouble(value, type) - mean;
        mean += distance / ++count;
        squares += distance * (toDouble(value, type) - mean);
      };
      return { add, result: () => (count === 0 ? null : resultOf(finite(squares, 'a variance'), count)) };
    },
  };
}
