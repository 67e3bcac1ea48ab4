import { SqlError } from '#kit/sql/errors';
import { toDecimal, toDouble, toInteger, toText } from '#sql/values/convert';
import type { Decimal } from '#kit/sql/decimal';
import type { SqlType } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

import type { SessionFacts } from '../compile-context';
import { type Expression, derived } from '../expression';

/** A built-in SQL function. `call` builds the expression for one call. */
export interface SqlFunction {
  /** The minimum and the maximum number of arguments. */
  readonly count: readonly [min: number, max: number];
  call(operands: readonly Expression[], session: SessionFacts): Expression;
}

/** The kinds to which a function's arguments can be converted. `count` is a small integer, such as a length. */
interface Parameters {
  readonly text: string;
  readonly count: number;
  readonly double: number;
  readonly integer: bigint;
  readonly decimal: Decimal;
  readonly value: Exclude<Value, null>;
}

const CONVERSIONS: {
  readonly [Kind in keyof Parameters]: (value: Exclude<Value, null>, type: SqlType) => Parameters[Kind];
} = {
  text: toText,
  count: (value, type) => Number(toInteger(value, type)),
  double: toDouble,
  integer: toInteger,
  decimal: toDecimal,
  value: (value) => value,
};

type Kinds = readonly (keyof Parameters)[];
type ParametersOf<Names extends Kinds> = { -readonly [I in keyof Names]: Parameters[Names[I]] };

/**
 * Defines a function that returns NULL if any argument is NULL.
 * @param kinds the kinds of the arguments. If there are more arguments than kinds, the last kind is repeated
 * @param compute receives the converted arguments; optional ones can be missing
 */
export function strict<const Names extends Kinds>(
  kinds: Names,
  type: SqlType | ((operands: readonly Expression[]) => SqlType),
  compute: (...values: ParametersOf<Names>) => Value,
  count: SqlFunction['count'] = [kinds.length, kinds.length],
): SqlFunction {
  return {
    count,
    call(operands) {
      const converted = operands.map((operand, i) => {
        const convert = CONVERSIONS[kinds[Math.min(i, kinds.length - 1)]!] as (
          value: Exclude<Value, null>,
          type: SqlType,
        ) => unknown;
        return (row: readonly Value[]) => {
          const value = operand.evaluate(row);
          return value === null ? null : convert(value, operand.type);
        };
      });
      return derived(typeof type === 'function' ? type(operands) : type, operands, (row) => {
        const values = converted.map((evaluate) => evaluate(row));
        return values.includes(null) ? null : compute(...(values as ParametersOf<Names>));
      });
    },
  };
}

export function wrongCount(name: string): SqlError {
  return new SqlError(1582, '42000', `Incorrect parameter count in the call to native function '${name}'`);
}
