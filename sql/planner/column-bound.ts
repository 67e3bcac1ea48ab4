import { type Expression, constant } from '#sql/expressions/expression';
import { prefixOfPattern } from '#sql/expressions/like-pattern';
import { NULL_TYPE } from '#sql/values/sql-type';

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
  if (test.kind === 'in') return [{ slot, kind: 'equal', values: test.list }];
  const { isConstant, evaluate, type } = test.pattern;
  const pattern = isConstant && type.kind === 'text' ? evaluate([]) : null;
  const prefix = typeof pattern === 'string' ? prefixOfPattern(pattern, test.escape) : '';
  return prefix === '' ? [] : [{ slot, kind: 'start', values: [constant(prefix, type)] }];
}

function boundOf({ slot }: Expression, operator: string, value: Expression): readonly ColumnBound[] {
  if (slot === undefined || value.subqueries.length > 0) return [];
  if (operator === '=' || operator === '<=>')
    return [{ slot, kind: 'equal', values: [value], findsNull: operator === '<=>' }];
  if (operator === '<' || operator === '<=') return [{ slot, kind: 'max', values: [value] }];
  return operator === '>' || operator === '>=' ? [{ slot, kind: 'min', values: [value] }] : [];
}
