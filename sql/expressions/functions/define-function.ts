import type { Decimal } from '#kit/sql/decimal';
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { toBinary, toDecimal, toDouble, toText } from '#sql/values/convert';
import { DOUBLE, INTEGER, type SqlType } from '#sql/values/sql-type';

import { toIntegerArgument } from '../arithmetic';
import type { SessionContext } from '../compile-context';
import { type Expression, deriveExpression } from '../expression';
import { type StringForm, stringForm } from '../strings';
import { checkedNumber } from '../warnings';

/** A built-in SQL function. `call` builds the expression for one call. */
export interface SqlFunction {
  /** The minimum and the maximum number of arguments. */
  readonly count: readonly [min: number, max: number];
  call(operands: readonly Expression[], session: SessionContext, name: string): Expression;
}

/** The kinds to which a function's arguments can be converted. `count` is a small integer, such as a length. */
interface Parameters {
  readonly text: string;
  /** Text or bytes: see `StringForm`. */
  readonly string: string;
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly double: number;
  readonly integer: bigint;
  readonly decimal: Decimal;
  readonly value: Exclude<Value, null>;
}

type Kind = keyof Parameters;
type Conversion = (value: Exclude<Value, null>, type: SqlType) => unknown;

const CONVERSIONS: Readonly<Record<Kind, Conversion>> = {
  text: toText,
  string: toText,
  bytes: toBinary,
  count: (value, type) => Number(toIntegerArgument(value, type)),
  double: toDouble,
  integer: toIntegerArgument,
  decimal: toDecimal,
  value: (value) => value,
};

const NUMBERS: Readonly<Partial<Record<Kind, SqlType>>> = {
  count: INTEGER,
  integer: INTEGER,
  double: DOUBLE,
  decimal: DOUBLE,
};

type Kinds = readonly Kind[];
type ParametersOf<Names extends Kinds> = { -readonly [I in keyof Names]: Parameters[Names[I]] };
type Compute<Names extends Kinds> = (...values: ParametersOf<Names>) => Value;

function kindAt(kinds: Kinds, position: number): Kind {
  return kinds[Math.min(position, kinds.length - 1)]!;
}

function strictCall<Names extends Kinds>(
  kinds: Names,
  type: SqlType,
  compute: Compute<Names>,
  given: readonly Expression[],
  session: SessionContext,
  form?: StringForm,
): Expression {
  const operands = given.map((operand, i) => {
    const number = NUMBERS[kindAt(kinds, i)];
    return number === undefined ? operand : checkedNumber(operand, number, session);
  });
  const conversions = operands.map((_, i) =>
    form !== undefined && kindAt(kinds, i) === 'string' ? form.read : CONVERSIONS[kindAt(kinds, i)],
  );
  return deriveExpression(type, operands, (row) => {
    const values = operands.map(({ evaluate }) => evaluate(row));
    if (values.includes(null)) return null;
    return compute(...(values.map((value, i) => conversions[i]!(value!, operands[i]!.type)) as ParametersOf<Names>));
  });
}

/**
 * Defines a function that returns NULL if any argument is NULL.
 * @param kinds the kinds of the arguments. If there are more arguments than kinds, the last kind is repeated
 * @param compute receives the converted arguments; optional ones can be missing
 */
export function strict<const Names extends Kinds>(
  kinds: Names,
  type: SqlType | ((operands: readonly Expression[]) => SqlType),
  compute: Compute<Names>,
  count: SqlFunction['count'] = [kinds.length, kinds.length],
): SqlFunction {
  return {
    count,
    call: (operands, session) =>
      strictCall(kinds, typeof type === 'function' ? type(operands) : type, compute, operands, session),
  };
}

/**
 * Like `strict`, for a function of text or bytes. The arguments of the kind `string` get one common collation.
 * @param result `string`: the result has that collation, too. `searched` is the same for a function that looks for one
 *   argument in another, so their collations must not conflict
 * @param prepare runs once for each call in a statement
 */
export function ofStrings<const Names extends Kinds>(
  kinds: Names,
  result: SqlType | 'string' | 'searched',
  prepare: (form: StringForm, session: SessionContext) => Compute<Names>,
  count: SqlFunction['count'] = [kinds.length, kinds.length],
): SqlFunction {
  return {
    count,
    call(operands, session, name) {
      const strings = operands.filter((_, i) => kindAt(kinds, i) === 'string');
      const form = stringForm(strings, name.toLowerCase(), result !== 'string' && strings.length > 1);
      const compute = prepare(form, session);
      if (typeof result !== 'string') return strictCall(kinds, result, compute, operands, session, form);
      const written: Compute<Names> = (...values) => {
        const text = compute(...values);
        return text === null ? null : form.write(text as string);
      };
      return strictCall(kinds, form.type, written, operands, session, form);
    },
  };
}

export function wrongCount(name: string): SqlError {
  return sqlError(
    'ER_WRONG_PARAMCOUNT_TO_NATIVE_FCT',
    `Incorrect parameter count in the call to native function '${name}'`,
  );
}
