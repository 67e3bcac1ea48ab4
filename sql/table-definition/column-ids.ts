import type { Column } from '#kit/sql/table';

const known = new WeakMap<readonly Column[], ReadonlyMap<string, number>>();

/**
 * The ids of the public columns, by their names in lower case. Use it to find thousands of names in the same columns.
 * `findColumn` builds no map, so it is several times faster while each clause of a statement changes the columns.
 */
export function publicIdsOf(columns: readonly Column[]): ReadonlyMap<string, number> {
  let ids = known.get(columns);
  if (ids === undefined) {
    ids = new Map(columns.flatMap(({ name, state }, id) => (state === 'public' ? [[name.toLowerCase(), id]] : [])));
    known.set(columns, ids);
  }
  return ids;
}
