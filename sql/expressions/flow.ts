/** Expressions that choose between values. They do not evaluate what they do not need, and that includes subqueries. */
import { commonType } from '#sql/values/common-type';
import { isExact } from '#sql/values/sql-type';

import { compared } from './comparisons';
import type { SessionFacts } from './compile-context';
import { asCondition } from './conditions';
import {
  type Expression,
  asShown,
  convertedTo,
  derived,
  evaluateWithQueries,
  evaluatedOnce,
  runsBefore,
  truthOf,
} from './expression';
import { checkRepertoire } from './strings';

export interface Branch {
  readonly when: Expression;
  readonly then: Expression;
}

function hasLaterSubqueries(operands: readonly Expression[]): boolean {
  return operands.some(({ subqueries }, i) => i > 0 && subqueries.length > 0);
}

/** `CASE`: the value of the first branch whose condition is true. */
export function chosen(branches: readonly Branch[], otherwise: Expression, session: SessionFacts): Expression {
  const type = commonType([...branches.map(({ then }) => then.type), otherwise.type]);
  checkRepertoire(type, [...branches.map(({ then }) => then), otherwise], 'case');
  const converted = branches.map(({ when, then }) => ({
    when: asCondition(when, session),
    then: convertedTo(type, then),
  }));
  const last = convertedTo(type, otherwise);
  const operands = [...converted.flatMap(({ when, then }) => [when, then]), last];
  if (hasLaterSubqueries(operands))
    return runsBefore(type, operands, async (row) => {
      for (const { when, then } of converted)
        if (truthOf(await evaluateWithQueries(when, row)) === true) return evaluateWithQueries(then, row);
      return evaluateWithQueries(last, row);
    });
  return derived(type, operands, (row) => {
    const found = converted.find(({ when }) => truthOf(when.evaluate(row)) === true);
    return (found?.then ?? last).evaluate(row);
  });
}

/** `COALESCE`: the first value that is not NULL. */
export function firstNotNull(values: readonly Expression[]): Expression {
  const type = commonType(values.map((value) => value.type));
  checkRepertoire(type, values, 'coalesce');
  const converted = values.map((value) => convertedTo(type, value));
  if (hasLaterSubqueries(converted))
    return runsBefore(type, converted, async (row) => {
      for (const each of converted) {
        const value = await evaluateWithQueries(each, row);
        if (value !== null) return value;
      }
      return null;
    });
  return derived(type, converted, (row) => {
    for (const { evaluate } of converted) {
      const value = evaluate(row);
      if (value !== null) return value;
    }
    return null;
  });
}

/** `NULLIF(a, b)`: NULL if the two are equal, else `a`. */
export function nullIfEqual(value: Expression, other: Expression, session: SessionFacts): Expression {
  const [first, again] = evaluatedOnce(value);
  const isEqual =
    isExact(value.type) && isExact(other.type)
      ? compared('=', asShown(first), asShown(other), session)
      : compared('=', first, other, session);
  return derived(commonType([value.type]), [isEqual], (row) =>
    truthOf(isEqual.evaluate(row)) === true ? null : again.evaluate(row),
  );
}
