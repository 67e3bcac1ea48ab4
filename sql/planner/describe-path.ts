import type { PlanLine } from '#sql/executor/plan-node';
import type { Expression } from '#sql/expressions/expression';
import { hasUniqueKeys } from '#sql/rows/key-row';
import { printValue } from '#sql/values/convert';

import type { AccessPath } from './access-path';
import type { QuerySource } from './query-source';

/** Builds the line that `EXPLAIN` prints for a table: the index that is used, and the range of it that is read. */
export function describePath(source: QuerySource, path: AccessPath): PlanLine {
  const { index, columns, equal, min, max, start } = path;
  const table = source.alias;
  const indexName = describeIndex(path);

  const hasBounds = equal.length > 0 || min !== undefined || max !== undefined || start !== undefined;
  if (!hasBounds) return { step: index === undefined ? 'full scan' : 'index scan', table, access: () => indexName };

  const fixesAllColumns = columns.length > 0 && equal.length === columns.length;
  const isOneRow = fixesAllColumns && (index === undefined || hasUniqueKeys(index));
  return { step: isOneRow ? 'get' : 'range', table, access: () => `${indexName}: ${describeBounds(source, path)}` };
}

function describeIndex({ index, isCovered }: AccessPath): string {
  if (index === undefined) return 'primary key';
  return isCovered ? `index ${index.name} only` : `index ${index.name}`;
}

function describeBounds({ table }: QuerySource, { columns, equal, min, max, start }: AccessPath): string {
  const named = columns.map((id) => table!.columns[id]!.name);
  const bounds = equal.map(({ values }, i) =>
    values.length === 1 ? `${named[i]} = ${printed(values[0]!)}` : `${named[i]} in ${values.length} values`,
  );
  const next = named[equal.length];
  if (min !== undefined) bounds.push(`${next} ${min.isStrict ? '>' : '>='} ${printed(min.values[0]!)}`);
  if (max !== undefined) bounds.push(`${next} ${max.isStrict ? '<' : '<='} ${printed(max.values[0]!)}`);
  if (start !== undefined) bounds.push(`${next} starts with ${printed(start)}`);
  return bounds.join(', ');
}

/** Prints a bound for `EXPLAIN`. A value that depends on another table's row is printed as `...`. */
function printed({ isConstant, evaluate, type }: Expression): string {
  const value = isConstant ? evaluate([]) : undefined;
  if (value === undefined) return '...';
  return typeof value === 'string' ? `'${value}'` : printValue(value, type);
}
