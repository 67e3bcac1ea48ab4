import type { Index, Table } from '#kit/sql/table';
import { kindOf } from '#kit/sql/column-type';
import { columnsInEntries } from '#sql/executor/read-entry';
import type { Expression } from '#sql/expressions/expression';

import { canUseIndex } from './bound-value';
import { type ColumnBound, boundsOf } from './column-bound';
import type { QuerySource } from './query-source';

/** A way to read a table: an index, and the bounds that the conditions put on its leading columns. */
export interface AccessPath {
  /** The index to read. `undefined` stands for the primary key, that is, the table itself. */
  readonly index: Index | undefined;
  readonly columns: readonly number[];
  /** The equality conditions on the leading columns of the index, one per column. */
  readonly equal: readonly ColumnBound[];
  /** The bounds on the first column that has no equality condition. */
  readonly min?: ColumnBound;
  readonly max?: ColumnBound;
  /** The beginning of that column's values, from `LIKE`. It takes the place of `min` and `max`. */
  readonly start?: Expression;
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
/**
 * The cost of an entry of a covering index. It only breaks a tie between tables: the first column of a primary key
 * tends to have more distinct values than that of another index, so a join begins there.
 */
const ENTRY_COST = 1.001;
/** The maximum number of combinations of the values of several `IN` lists that are looked up one by one. */
const COMBINATIONS_MAX = 4_096;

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
  { slot, kind, values }: ColumnBound,
  { table, offset, width }: QuerySource,
  { known }: PathRequest,
): boolean {
  const type = slot >= offset && slot < offset + width ? table!.columns[slot - offset]?.type : undefined;
  if (type === undefined || (kind === 'start' && kindOf(type) !== 'text' && kindOf(type) !== 'binary')) return false;
  return values.every((value) => (value.uses & ~known) === 0 && isDeterministic(value) && canUseIndex(type, value));
}

/** Whether the expression always has the same value for the same row. For example, `RAND()` does not. */
function isDeterministic({ isConstant, isOfOuterRow = false, slot, origin, subqueries }: Expression): boolean {
  if (isConstant || isOfOuterRow || slot !== undefined) return true;
  if (origin === undefined || subqueries.length > 0) return false;
  return origin.operands.some((operand) => !operand.isConstant) && origin.operands.every(isDeterministic);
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
  for (let combinations = 1; equal.length < columns.length;) {
    const bound = find(columns[equal.length], 'equal');
    const count = bound?.values.length ?? 0;
    if (bound === undefined || (combinations > 1 && count > 1 && combinations * count > COMBINATIONS_MAX)) break;
    combinations *= count;
    equal.push(bound);
  }
  const next = columns[equal.length];
  const start = find(next, 'start')?.values[0];
  const [min, max] = start ? [] : [find(next, 'min'), find(next, 'max')];
  const available = index && columnsInEntries(table, index);
  const isCovered =
    available !== undefined && table.columns.every((_, id) => available.includes(id) || !usedSlots.has(offset + id));
  const isUnique = index === undefined || index.isUnique;
  let rows = equal.reduce((count, { values }) => (count * values.length) / ROWS_PER_VALUE, ASSUMED_ROWS);
  if (isUnique && equal.length === columns.length && columns.length > 0)
    rows = equal.reduce((count, { values }) => count * values.length, 1);
  else if (start !== undefined) rows /= ROWS_PER_RANGE;
  else if (min !== undefined || max !== undefined)
    rows /= min !== undefined && max !== undefined ? ROWS_PER_RANGE : ROWS_PER_SIDE;
  const cost = Math.max(1, rows) * (index === undefined ? 1 : isCovered ? ENTRY_COST : LOOKUP_COST);
  return { index, columns, equal, ...(min && { min }), ...(max && { max }), ...(start && { start }), isCovered, cost };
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
  const { index, columns, equal } = path;
  // Index entries with equal values are sorted by the primary key.
  const all = [...columns, ...source.table!.primaryKey.filter((id) => !columns.includes(id))];
  const isFixed = (id: number): boolean => {
    const position = columns.indexOf(id);
    return position >= 0 && equal[position]?.values.length === 1;
  };
  const free = order.filter(({ slot }) => !isFixed(slot - source.offset));
  const isDescending = free[0]?.isDescending ?? false;
  const rest = all.filter((id) => !isFixed(id));
  // A prefix does not order the rest of a value. `ENUM` and `SET` sort by their numbers, but keys have their texts.
  const sortsLikeKey = (id: number): boolean =>
    !index?.prefixLengths?.[columns.indexOf(id)] && source.table!.columns[id]!.type.members === undefined;
  const isInOrder = free.every(
    (column, i) =>
      rest[i] === column.slot - source.offset && column.isDescending === isDescending && sortsLikeKey(rest[i]),
  );
  return isInOrder ? (isDescending ? 'descending' : 'ascending') : undefined;
}
