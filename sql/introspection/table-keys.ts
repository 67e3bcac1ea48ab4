import type { ForeignKey, Index, Table } from '#kit/sql/table';

/** The primary key or an index. */
export interface Key extends Pick<Index, 'name' | 'isUnique' | 'columns' | 'prefixLengths' | 'comment'> {
  readonly isPrimary?: boolean;
}

/** The keys that statements can use, in MySQL's order: the primary key, the unique indexes, and then the others. */
export function keysOf({ primaryKey, primaryKeyComment: comment, indexes, columns }: Table): readonly Key[] {
  const primary = {
    name: 'PRIMARY',
    isPrimary: true,
    isUnique: true,
    columns: primaryKey,
    ...(comment && { comment }),
  };
  const rank = (index: Index): number =>
    !index.isUnique ? 2 : index.columns.some((id) => columns[id]!.isNullable) ? 1 : 0;
  const usable = indexes.filter(({ state }) => state === 'public').sort((left, right) => rank(left) - rank(right));
  return primaryKey.length > 0 ? [primary, ...usable] : usable;
}

export function foreignKeysOf({ foreignKeys = [] }: Table): readonly ForeignKey[] {
  return sortedByName(foreignKeys);
}

export function sortedByName<Named extends { readonly name: string }>(all: readonly Named[]): readonly Named[] {
  return [...all].sort((left, right) => (left.name < right.name ? -1 : left.name > right.name ? 1 : 0));
}
