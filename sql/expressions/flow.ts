/** Expressions that choose between values. They do not evaluate what they do not need, and that includes subqueries. */
import { commonType } from '#sql/values/common-type';
import { type SqlType, UNSIGNED, isExact } from '#sql/values/sql-type';

import { buildComparison } from './comparisons';
import type { SessionContext } from './compile-context';
import { asCondition } from './conditions';
import {
  type Expression,
  roundToDisplayScale,
  convertedTo,
  deriveExpression,
  evaluateWithQueries,
  evaluatedOnce,
  asyncExpression,
  toBoolean,
} from './expression';
import { checkRepertoire } from './strings';

export interface Branch {
  readonly when: Expression;
  readonly then: Expression;
}

function hasLaterSubqueries(operands: readonly Expression[]): boolean {
  return operands.some(({ subqueries }, i) => i > 0 && subqueries.length > 0);
}

/** Unlike a `UNION`, a choice between values of a `BIT` type is a plain number. */
function typeOfChoice(types: readonly SqlType[]): SqlType {
  const type = commonType(types);
  return type.declared?.name === 'bit' ? UNSIGNED : type;
}

/** `CASE`: the value of the first branch whose condition is true. */
export function caseWhen(branches: readonly Branch[], otherwise: Expression, session: SessionContext): Expression {
  const type = typeOfChoice([...branches.map(({ then }) => then.type), otherwise.type]);
  checkRepertoire(type, [...branches.map(({ then }) => then), otherwise], 'case');
  const converted = branches.map(({ when, then }) => ({
    when: asCondition(when, session),
    then: convertedTo(type, then),
  }));
  const last = convertedTo(type, otherwise);
  const operands = [...converted.flatMap(({ when, then }) => [when, then]), last];
  if (hasLaterSubqueries(operands))
    return asyncExpression(type, operands, async (row) => {
      for (const { when, then } of converted)
        if (toBoolean(await evaluateWithQueries(when, row, session.interruption)) === true)
          return evaluateWithQueries(then, row, session.interruption);
      return evaluateWithQueries(last, row, session.interruption);
    });
  return deriveExpression(type, operands, (row) => {
    const found = converted.find(({ when }) => toBoolean(when.evaluate(row)) === true);
    return (found?.then ?? last).evaluate(row);
  });
}

/** `COALESCE`: the first value that is not NULL. */
export function coalesce(values: readonly Expression[], session: SessionContext): Expression {
  const type = typeOfChoice(values.map((value) => value.type));
  checkRepertoire(type, values, 'coalesce');
  const converted = values.map((value) => convertedTo(type, value));
  if (hasLaterSubqueries(converted))
    return asyncExpression(type, converted, async (row) => {
      for (const each of converted) {
        const value = await evaluateWithQueries(each, row, session.interruption);
        if (value !== null) return value;
      }
      return null;
    });
  return deriveExpression(type, converted, (row) => {
    for (const { evaluate } of converted) {
      const value = evaluate(row);
      if (value !== null) return value;
    }
    return null;
  });
}

/** `NULLIF(a, b)`: NULL if the two are equal, else `a`. */
export function nullIf(value: Expression, other: Expression, session: SessionContext): Expression {
  const [first, again] = evaluatedOnce(value, session.heldValues);
  const isEqual =
    isExact(value.type) && isExact(other.type)
      ? buildComparison('=', roundToDisplayScale(first), roundToDisplayScale(other), session)
      : buildComparison('=', first, other, session);
  return deriveExpression(commonType([value.type]), [isEqual], (row) =>
    toBoolean(isEqual.evaluate(row)) === true ? null : again.evaluate(row),
  );
}
