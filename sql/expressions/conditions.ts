import type { BinaryOperator } from '#sql/parser/ast';
import { SqlError } from '#kit/sql/errors';
import { comparisonType, hashKey, orderOf } from '#sql/values/compare';
import { INTEGER, TEXT } from '#sql/values/sql-type';
import { type Value, booleanOf } from '#kit/sql/value';

import { type Expression, convertedTo, derived, truthOf } from './expression';
import { likePattern } from './like-pattern';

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

export function compared(operator: BinaryOperator, left: Expression, right: Expression): Expression {
  const type = comparisonType(left.type, right.type);
  const [first, second] = [convertedTo(type, left), convertedTo(type, right)];
  const order = orderOf(type);
  const test = TESTS[operator];
  const found = derived(INTEGER, [first, second], (row) => {
    const [a, b] = [first.evaluate(row), second.evaluate(row)];
    // This is the NULL-safe operator <=>, the only one for which NULL equals NULL.
    if (test === undefined) return booleanOf(order(a, b) === 0);
    return a === null || b === null ? null : booleanOf(test(order(a, b)));
  });
  return { ...found, test: { kind: 'compare', operator, left, right } };
}

/** `AND`, `OR` and `XOR` in SQL's three-valued logic: true, false and unknown. */
export function logical(operator: 'AND' | 'OR' | 'XOR', left: Expression, right: Expression): Expression {
  return derived(INTEGER, [left, right], (row) => {
    const first = truthOf(left.evaluate(row));
    if (operator !== 'XOR' && first === (operator === 'OR')) return booleanOf(first);
    const second = truthOf(right.evaluate(row));
    if (operator !== 'XOR' && second === (operator === 'OR')) return booleanOf(second);
    if (first === null || second === null) return null;
    return booleanOf(operator === 'XOR' ? first !== second : operator === 'AND');
  });
}

export function negated(operand: Expression): Expression {
  return derived(INTEGER, [operand], (row) => {
    const truth = truthOf(operand.evaluate(row));
    return truth === null ? null : booleanOf(!truth);
  });
}

export function tested(operand: Expression, what: 'NULL' | 'TRUE' | 'FALSE'): Expression {
  const found = derived(INTEGER, [operand], (row) => {
    const value = operand.evaluate(row);
    return booleanOf(what === 'NULL' ? value === null : truthOf(value) === (what === 'TRUE'));
  });
  return what === 'NULL' ? { ...found, test: { kind: 'null', operand } } : found;
}

/** `operand IN (…)`. If nothing matches and the list contains a NULL, the result is NULL. */
export function isIn(operand: Expression, list: readonly Expression[]): Expression {
  const found =
    inConstants(operand, list) ??
    list.map((item) => compared('=', operand, item)).reduce((left, right) => logical('OR', left, right));
  return { ...found, test: { kind: 'in', operand, list } };
}

/** If the list has only constants of one type, looks the value up in a hash set. Otherwise returns `undefined`. */
function inConstants(operand: Expression, list: readonly Expression[]): Expression | undefined {
  const types = list.map((item) => comparisonType(operand.type, item.type));
  const [type] = types;
  if (
    type === undefined ||
    type.kind === 'time' ||
    !list.every((item, i) => item.isConstant && types[i]!.kind === type.kind)
  )
    return undefined;
  const values = list.map((item) => convertedTo(type, item).evaluate([]));
  const known = new Set(values.map(hashKey));
  const otherwise = values.includes(null) ? null : booleanOf(false);
  const converted = convertedTo(type, operand);
  return derived(INTEGER, [converted], (row) => {
    const value = converted.evaluate(row);
    return value === null ? null : known.has(hashKey(value)) ? booleanOf(true) : otherwise;
  });
}

export function like(operand: Expression, pattern: Expression, escape: string): Expression {
  return {
    ...matched(operand, pattern, (text) => likePattern(text, escape)),
    test: { kind: 'like', operand, pattern, escape },
  };
}

export function regexp(operand: Expression, pattern: Expression): Expression {
  return matched(operand, pattern, (text) => {
    try {
      return new RegExp(text, 'u');
    } catch (error) {
      throw new SqlError(1139, '42000', `Got error '${(error as Error).message}' from regexp`);
    }
  });
}

function matched(operand: Expression, pattern: Expression, compile: (pattern: string) => RegExp): Expression {
  const [text, written] = [convertedTo(TEXT, operand), convertedTo(TEXT, pattern)];
  let last: { readonly pattern: Value; readonly compiled: RegExp } | undefined;
  return derived(INTEGER, [text, written], (row) => {
    const [value, by] = [text.evaluate(row), written.evaluate(row)];
    if (value === null || by === null) return null;
    if (last?.pattern !== by) last = { pattern: by, compiled: compile(by as string) };
    return booleanOf(last!.compiled.test(value as string));
  });
}
