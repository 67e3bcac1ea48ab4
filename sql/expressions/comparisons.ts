/** Comparisons of two values, and `BETWEEN`. `values/compare.ts` has the rules for each pair of types. */
import { type Value, booleanOf } from '#kit/sql/value';
import type { BinaryOperator } from '#sql/parser/ast';
import { stringComparisonType } from '#sql/values/coercibility';
import { COMPARED_AS_JSON, comparisonType, comparator, yearOfConstant } from '#sql/values/compare';
import { DOUBLE, INTEGER, type SqlType, isExact, isJson, isString, isTemporal } from '#sql/values/sql-type';

import type { SessionContext } from './compile-context';
import { type Expression, constant, convertedTo, deriveExpression, evaluatedOnce, valueIfConstant } from './expression';
import { BOOLEAN } from './integer-types';
import { isRejected, validated } from './invalid-values';
import { checkRepertoire } from './strings';
import { checkedNumber } from './warnings';

const TESTS: Readonly<Partial<Record<BinaryOperator, (order: number) => boolean>>> = {
  '=': (order) => order === 0,
  '<>': (order) => order !== 0,
  '<': (order) => order < 0,
  '<=': (order) => order <= 0,
  '>': (order) => order > 0,
  '>=': (order) => order >= 0,
};

export function isComparison(operator: BinaryOperator): boolean {
  return operator === '<=>' || TESTS[operator] !== undefined;
}

export function buildComparison(
  operator: BinaryOperator,
  first: Expression,
  second: Expression,
  session: SessionContext,
): Expression {
  const operands = [refineConstant(second, first, session), refineConstant(first, second, session)] as const;
  const type = comparisonType(operands[0].type, operands[1].type, operator);
  const found = buildComparisonAs(type, operator, operands, session);
  // An index or a hash join evaluates the operands by itself, and must not read an invalid one as 0 either.
  const [left, right] = [validated(operands[0], type, session), validated(operands[1], type, session)];
  return { ...found, test: { kind: 'compare', operator, left, right } };
}

/** A comparison in a type that more than its two operands have decided. */
export function buildComparisonAs(
  type: SqlType,
  operator: BinaryOperator,
  operands: readonly [Expression, Expression],
  session: SessionContext,
): Expression {
  checkRepertoire(type, operands, operator);
  const [first, second] = [
    castForComparison(type, operands[0], session),
    castForComparison(type, operands[1], session),
  ];
  const order = comparator(type);
  const test = TESTS[operator];
  return deriveExpression(BOOLEAN, [first, second], (row) => {
    const a = first.evaluate(row);
    const b = second.evaluate(row);
    // This is the NULL-safe operator <=>, the only one for which NULL equals NULL.
    if (test === undefined) return booleanOf(order(a, b) === 0);
    return a === null || b === null ? null : booleanOf(test(order(a, b)));
  });
}

/** An operand, converted to the type of its comparison. */
export function castForComparison(type: SqlType, operand: Expression, session: SessionContext): Expression {
  if (isRejected(operand, session)) return convertedTo(type, validated(operand, type, session));
  return convertedTo(type, isExact(type) || type.kind === 'double' ? checkedNumber(operand, type, session) : operand);
}

/**
 * Reads a constant as a value of the column beside it. For a `YEAR`, 20 is 2020. For a `BIGINT`, a double
 * without a fraction is an integer, so that the comparison does not round the column.
 */
export function refineConstant(other: Expression, operand: Expression, session: SessionContext): Expression {
  const { declared } = other.type;
  const isYear = declared?.name === 'year' && (other.slot !== undefined || other.isOfOuterRow === true);
  if (!isYear && !(declared?.name === 'bigint' && operand.type.kind === 'double')) return operand;
  const value = valueIfConstant(validated(operand, INTEGER, session)) ?? null;
  if (value === null || isTemporal(operand.type) || isJson(operand.type)) return operand;
  const number = isYear ? yearOfConstant(value, operand.type) : value;
  if (typeof number === 'bigint') return constant(number, INTEGER);
  const isWhole = typeof number === 'number' && Number.isInteger(number) && Math.abs(number) < 2 ** 63;
  return isWhole ? constant(BigInt(number), INTEGER) : operand;
}

/** Two comparison types with the same key convert and compare alike. */
export function keyOfType({ kind, collation, scale, isForComparison }: SqlType): string {
  return `${kind} ${kind === 'double' && isForComparison ? scale : collation}`;
}

/**
 * The types in which `IN` and `CASE` compare an operand with each item. Each pair has its own type, but all strings
 * share one collation. If one value is JSON, all are compared as JSON.
 */
export function comparisonTypes(
  operand: SqlType,
  items: readonly SqlType[],
  operation: string,
): { readonly types: readonly SqlType[]; readonly isPairwise: boolean } {
  if (isJson(operand) || items.some(isJson)) return { types: items.map(() => COMPARED_AS_JSON), isPairwise: true };
  const distinct = [...new Set(items)];
  const strings = isString(operand) ? distinct.filter(isString) : [];
  const shared = strings.length > 1 ? stringComparisonType([operand, ...strings], operation) : undefined;
  let isPairwise = true;
  const typeOf = (item: SqlType): SqlType => {
    const own = comparisonType(operand, item, operation);
    if (shared === undefined || !isString(item)) return own;
    if (own.collation === shared.collation && (shared.kind === 'text' || own.kind === 'binary')) return own;
    isPairwise = false;
    return shared;
  };
  const byItem = new Map(distinct.map((item) => [item, typeOf(item)]));
  return { types: items.map((item) => byItem.get(item)!), isPairwise };
}

/** `CASE operand WHEN item …`: one condition for each item. They must be evaluated in their order. */
export function caseConditions(
  operand: Expression,
  items: readonly Expression[],
  operation: string,
  session: SessionContext,
): readonly Expression[] {
  // Unlike `=` and `IN`, `CASE` does not read 24 as the year 2024.
  const isYear = operand.type.declared?.name === 'year';
  const adapted = isYear ? items : items.map((item) => refineConstant(operand, item, session));
  const { types } = comparisonTypes(
    operand.type,
    adapted.map(({ type }) => type),
    operation,
  );
  const [first, again] = evaluatedOnce(operand, session.heldValues);
  return adapted.map((item, i) => buildComparisonAs(types[i]!, '=', [i === 0 ? first : again, item], session));
}

/**
 * The two comparisons of `BETWEEN`. They must be evaluated in their order.
 * @returns `isPairwise`: whether each means the same as it would alone
 */
export function between(
  operands: readonly Expression[],
  session: SessionContext,
): { readonly above: Expression; readonly below: Expression; readonly isPairwise: boolean } {
  const operand = operands[0]!;
  const bounds = operands.slice(1).map((bound) => refineConstant(operand, bound, session));
  const pairs = comparisonTypes(
    operand.type,
    bounds.map(({ type }) => type),
    'between',
  );
  const shared = typeOfRange(
    operand.type,
    bounds.map(({ type }) => type),
    pairs.types,
  );
  for (const type of pairs.types) checkRepertoire(shared ?? type, operands, 'between');
  const [first, again] = evaluatedOnce(operand, session.heldValues);
  const above = buildComparisonAs(shared ?? pairs.types[0]!, '>=', [first, bounds[0]!], session);
  const below = buildComparisonAs(shared ?? pairs.types[1]!, '<=', [again, bounds[1]!], session);
  return { above, below, isPairwise: shared === undefined && pairs.isPairwise };
}

/** The type for both bounds of `BETWEEN`, if they would otherwise be compared in different ways. */
function typeOfRange(operand: SqlType, bounds: readonly SqlType[], pairs: readonly SqlType[]): SqlType | undefined {
  if (isTemporal(operand) || [operand, ...bounds].some(({ kind }) => kind === 'null')) return undefined;
  if (pairs[0]!.kind === pairs[1]!.kind || pairs.every(isExact) || pairs.every(isString)) return undefined;
  return pairs.find(isTemporal) ?? DOUBLE;
}

/** The result of a test in three-valued logic. */
export function fromBoolean(truth: boolean | null): Value {
  return truth === null ? null : booleanOf(truth);
}
