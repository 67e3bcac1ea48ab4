import type { PlanLine } from '#sql/executor/plan-node';
import type { Expression } from '#sql/expressions/expression';
import { hasUniqueKeys } from '#sql/rows/key-row';
import { printValue } from '#sql/values/convert';

import type { AccessPath } from './access-path';
import type { QuerySource } from './query-source';

/** Builds the line that `EXPLAIN` prints for a table: the index that is used, and the range of it that is read. */
export function describePath(source: QuerySource, path: AccessPath): PlanLine {
  const { index, columns, equal, min, max, start, isCovered } = path;
  const isWhole = equal.length === 0 && (min ?? max ?? start) === undefined;
  const isOneRow =
    equal.length === columns.length && columns.length > 0 && (index === undefined || hasUniqueKeys(index));
  const where = index === undefined ? 'primary key' : `index ${index.name}${isCovered ? ' only' : ''}`;
  return {
    step: isWhole ? (index === undefined ? 'full scan' : 'index scan') : isOneRow ? 'get' : 'range',
    table: source.alias,
    access: () => (isWhole ? where : `${where}: ${describeBounds(source, path)}`),
  };
}

function describeBounds({ table }: QuerySource, { columns, equal, min, max, start }: AccessPath): string {
  const named = columns.map((id) => table!.columns[id]!.name);
  const fixed = equal.map(({ values }, i) =>
    values.length === 1 ? `${named[i]} = ${printed(values[0]!)}` : `${named[i]} in ${values.length} values`,
  );
  const next = named[equal.length];
  const bounds = [...(min ? [`${next} >= ${printed(min)}`] : []), ...(max ? [`${next} <= ${printed(max)}`] : [])];
  return [...fixed, ...bounds, ...(start ? [`${next} starts with ${printed(start)}`] : [])].join(', ');
}

/** Prints a bound for `EXPLAIN`. A value that depends on another table's row is printed as `...`. */
function printed({ isConstant, evaluate, type }: Expression): string {
  const value = isConstant ? evaluate([]) : undefined;
  if (value === undefined) return '...';
  return typeof value === 'string' ? `'${value}'` : printValue(value, type);
}
