import { type Expression, constant } from '#sql/expressions/expression';
import { prefixOfPattern } from '#sql/expressions/like-pattern';
import { parseJson, unquoted } from '#sql/values/json-text';
import { NULL_TYPE, type SqlType, TEXT, isJson, withoutJson } from '#sql/values/sql-type';

/**
 * A bound that a condition puts on one column, in a form that an index can use. The bound may be looser than the
 * condition, because each row is tested again.
 */
export interface ColumnBound {
  /** The position of the column in the rows of the query. */
  readonly slot: number;
  /**
   * `equal`: the column has one of the values. `min` and `max`: it is at least, or at most, the value. `start`: it is a
   * string that begins with the value.
   */
  readonly kind: 'equal' | 'min' | 'max' | 'start';
  readonly values: readonly Expression[];
  /** Whether the bound can match NULL, as the bound of `IS NULL` does. */
  readonly findsNull?: boolean;
  /** Whether a `min` or `max` excludes its value. */
  readonly isStrict?: boolean;
}

const MIRRORED: Readonly<Record<string, string>> = {
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
  '=': '=',
  '<=>': '<=>',
};

/** @returns no bounds if the condition says nothing that an index can use */
export function boundsOf({ test }: Expression): readonly ColumnBound[] {
  if (test === undefined) return [];
  if (test.kind === 'compare')
    return [
      ...boundOf(test.left, test.operator, test.right),
      ...boundOf(test.right, MIRRORED[test.operator] ?? '', test.left),
    ];
  const { slot } = test.operand;
  if (slot === undefined) return [];
  if (test.kind === 'null') return [{ slot, kind: 'equal', values: [constant(null, NULL_TYPE)], findsNull: true }];
  if (test.kind === 'in') return equalTo(slot, test.operand.type, test.list, false);
  const { isConstant, evaluate, type } = test.pattern;
  const pattern = isConstant && type.kind === 'text' ? evaluate([]) : null;
  const prefix = typeof pattern === 'string' ? prefixOfPattern(pattern, test.escape) : '';
  return prefix === '' ? [] : [{ slot, kind: 'start', values: [constant(prefix, type)] }];
}

function boundOf({ slot, type }: Expression, operator: string, value: Expression): readonly ColumnBound[] {
  if (slot === undefined || value.subqueries.length > 0) return [];
  if (operator === '=' || operator === '<=>') return equalTo(slot, type, [value], operator === '<=>');
  // No index has the order of JSON, in which every number is less than every string.
  if (isJson(type) || isJson(value.type)) return [];
  const isStrict = operator === '<' || operator === '>';
  if (operator === '<' || operator === '<=') return [{ slot, kind: 'max', values: [value], isStrict }];
  return operator === '>' || operator === '>=' ? [{ slot, kind: 'min', values: [value], isStrict }] : [];
}

function equalTo(
  slot: number,
  column: SqlType,
  values: readonly Expression[],
  findsNull: boolean,
): readonly ColumnBound[] {
  // An index of JSON has the texts, and equal values can have different texts.
  if (isJson(column)) return [];
  return [{ slot, kind: 'equal', values: values.map((value) => scalarFor(column, value)), findsNull }];
}

/** A column can equal JSON only if it equals the string or the number in it. Other values stay as they are. */
function scalarFor(column: SqlType, value: Expression): Expression {
  if (!isJson(value.type)) return value;
  if (column.kind !== 'text') return { ...value, type: withoutJson(value.type) };
  const evaluate: Expression['evaluate'] = (row) => {
    const text = value.evaluate(row);
    const json = typeof text === 'string' ? parseJson(text) : undefined;
    return typeof json === 'string' ? unquoted(json) : text;
  };
  return { ...value, type: TEXT, evaluate };
}
