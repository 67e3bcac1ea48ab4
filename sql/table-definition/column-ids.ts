import type { Column } from '#kit/sql/table';

const known = new WeakMap<readonly Column[], ReadonlyMap<string, number>>();

/**
 * The ids of the public columns, by their names in lower case. `findColumn` searches the whole table for each name,
 * which is too slow for a statement that names thousands of columns.
 */
export function publicIdsOf(columns: readonly Column[]): ReadonlyMap<string, number> {
  let ids = known.get(columns);
  if (ids === undefined) {
    ids = new Map(columns.flatMap(({ name, state }, id) => (state === 'public' ? [[name.toLowerCase(), id]] : [])));
    known.set(columns, ids);
  }
  return ids;
}
