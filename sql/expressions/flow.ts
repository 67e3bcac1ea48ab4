import { commonType } from '#sql/values/sql-type';

import { type Expression, convertedTo, derived, truthOf } from './expression';
import { compared } from './conditions';

export interface Branch {
  readonly when: Expression;
  readonly then: Expression;
}

/** `CASE`: the value of the first branch whose condition is true. */
export function chosen(branches: readonly Branch[], otherwise: Expression): Expression {
  const type = commonType([...branches.map(({ then }) => then.type), otherwise.type]);
  const converted = branches.map(({ when, then }) => ({ when, then: convertedTo(type, then) }));
  const last = convertedTo(type, otherwise);
  const operands = [...converted.flatMap(({ when, then }) => [when, then]), last];
  return derived(type, operands, (row) => {
    const found = converted.find(({ when }) => truthOf(when.evaluate(row)) === true);
    return (found?.then ?? last).evaluate(row);
  });
}

/** `COALESCE`: the first value that is not NULL. */
export function firstNotNull(values: readonly Expression[]): Expression {
  const type = commonType(values.map((value) => value.type));
  const converted = values.map((value) => convertedTo(type, value));
  return derived(type, converted, (row) => {
    for (const { evaluate } of converted) {
      const value = evaluate(row);
      if (value !== null) return value;
    }
    return null;
  });
}

/** `NULLIF(a, b)`: NULL if the two are equal, else `a`. */
export function nullIfEqual(value: Expression, other: Expression): Expression {
  const isEqual = compared('=', value, other);
  return derived(value.type, [value, isEqual], (row) =>
    truthOf(isEqual.evaluate(row)) === true ? null : value.evaluate(row),
  );
}
