import type { Index, Table } from '#kit/sql/table';
import type { Expression } from '#sql/expressions/expression';

import { type ColumnBound, boundsOf, isUsable } from './column-bound';
import type { QuerySource } from './query-source';

/** A way to read a table: an index, and the bounds that the conditions put on its leading columns. */
export interface AccessPath {
  /** The index to read. `undefined` stands for the primary key, that is, the table itself. */
  readonly index: Index | undefined;
  readonly columns: readonly number[];
  /** The equality conditions on the leading columns of the index, one per column. */
  readonly equal: readonly ColumnBound[];
  /** The bounds on the first column that has no equality condition. */
  readonly min?: Expression;
  readonly max?: Expression;
  readonly isCovered: boolean;
  /** An estimate: how many rows are read, weighted by what reading one costs. */
  readonly cost: number;
}

/** The number of rows that the planner assumes for every table. There are no statistics. */
export const ASSUMED_ROWS = 10_000;
/** Assumed selectivity of an equality: one row in this many matches. */
const ROWS_PER_VALUE = 50;
/** Assumed selectivity of a range with two bounds, and with one bound: one row in this many matches. */
const ROWS_PER_RANGE = 20;
const ROWS_PER_SIDE = 10;
/** The cost of reading a row by its key, relative to reading one row in a range scan. */
const LOOKUP_COST = 5;

/** A column by which the query sorts. */
export interface OrderColumn {
  /** The column's position in the rows of the query. */
  readonly slot: number;
  readonly isDescending: boolean;
}

/** The inputs to the choice of an access path, besides the conditions. */
export interface PathRequest {
  /** A bit mask of the tables that come earlier in the join: see `Expression.uses`. */
  readonly known: number;
  /** The positions of all columns that the query uses. */
  readonly usedSlots: ReadonlySet<number>;
  readonly order?: readonly OrderColumn[];
  /** The maximum number of rows that the query needs. */
  readonly limit?: number;
}

/** The cheapest way to read a table. */
export function choosePath(
  source: QuerySource & { readonly table: Table },
  conditions: readonly Expression[],
  request: PathRequest,
): AccessPath {
  const { table } = source;
  const bounds = conditions.flatMap(boundsOf).filter((bound) => isKnown(bound, source, request));
  const indexes = [undefined, ...table.indexes.filter(({ state }) => state === 'public')];
  const paths = indexes.map((index) => pathOf(source, index, bounds, request));
  return paths.reduce((best, path) =>
    costOf(path, source, conditions, request) < costOf(best, source, conditions, request) ? path : best,
  );
}

function isKnown(
  { slot, values }: ColumnBound,
  { table, offset, width }: QuerySource,
  { known }: PathRequest,
): boolean {
  const type = slot >= offset && slot < offset + width ? table!.columns[slot - offset]?.type : undefined;
  return (
    type !== undefined &&
    values.every((value) => (value.uses & ~known) === 0 && value.subqueries.length === 0 && isUsable(type, value.type))
  );
}

function pathOf(
  { table, offset }: QuerySource & { readonly table: Table },
  index: Index | undefined,
  bounds: readonly ColumnBound[],
  { usedSlots }: PathRequest,
): AccessPath {
  const columns = index?.columns ?? table.primaryKey;
  const find = (id: number | undefined, kind: ColumnBound['kind']): ColumnBound | undefined =>
    id === undefined ? undefined : bounds.find((bound) => bound.kind === kind && bound.slot === offset + id);
  const equal: ColumnBound[] = [];
  for (let bound = find(columns[0], 'equal'); bound !== undefined; bound = find(columns[equal.length], 'equal'))
    equal.push(bound);
  const next = columns[equal.length];
  const [min, max] = [find(next, 'min')?.values[0], find(next, 'max')?.values[0]];
  const available = new Set([...columns, ...table.primaryKey]);
  const isCovered =
    index !== undefined && table.columns.every((_, id) => available.has(id) || !usedSlots.has(offset + id));
  const isUnique = index === undefined || index.isUnique;
  let rows = equal.reduce((count, { values }) => (count * values.length) / ROWS_PER_VALUE, ASSUMED_ROWS);
  if (isUnique && equal.length === columns.length && columns.length > 0)
    rows = equal.reduce((count, { values }) => count * values.length, 1);
  else if (min !== undefined || max !== undefined)
    rows /= min !== undefined && max !== undefined ? ROWS_PER_RANGE : ROWS_PER_SIDE;
  const cost = Math.max(1, rows) * (index === undefined || isCovered ? 1 : LOOKUP_COST);
  return { index, columns, equal, ...(min && { min }), ...(max && { max }), isCovered, cost };
}

/**
 * The cost of a path. If the query has a limit and the path delivers the requested order, the scan stops early and
 * costs less.
 */
function costOf(
  path: AccessPath,
  source: QuerySource,
  conditions: readonly Expression[],
  { order, limit }: PathRequest,
): number {
  if (limit === undefined || order === undefined || directionOf(path, source, order) === undefined) return path.cost;
  const isFiltered = conditions.length > path.equal.length;
  const rows = Math.min(path.cost, Math.max(1, limit) * (isFiltered ? ROWS_PER_VALUE : 1));
  return path.index === undefined || path.isCovered ? rows : rows * LOOKUP_COST;
}

/**
 * The direction in which to scan the path to get rows in `order`. `undefined` if neither direction gives that order.
 */
export function directionOf(
  path: AccessPath,
  source: QuerySource,
  order: readonly OrderColumn[],
): 'ascending' | 'descending' | undefined {
  const { columns, equal } = path;
  // Index entries with equal values are sorted by the primary key.
  const all = [...columns, ...source.table!.primaryKey.filter((id) => !columns.includes(id))];
  const isFixed = (id: number): boolean => {
    const position = columns.indexOf(id);
    return position >= 0 && equal[position]?.values.length === 1;
  };
  const free = order.filter(({ slot }) => !isFixed(slot - source.offset));
  const isDescending = free[0]?.isDescending ?? false;
  const rest = all.filter((id) => !isFixed(id));
  const isInOrder = free.every(
    (column, i) => rest[i] === column.slot - source.offset && column.isDescending === isDescending,
  );
  return isInOrder ? (isDescending ? 'descending' : 'ascending') : undefined;
}
