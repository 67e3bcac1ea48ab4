/** The rules for the names and the order of columns in a join, a derived table and a view. */
import { sqlError, unknownColumn } from '#kit/sql/errors';
import { type SourceColumn, ambiguousColumn } from '#sql/expressions/scope';

/** Two columns that `USING` compares. The first one stands for both in the result of the join. */
export type ColumnPair = readonly [SourceColumn, SourceColumn];

/**
 * Computes the columns of `*` for a join with `USING`: the common columns, the others of `first`, and the others of
 * `second`. The common columns are those of `first`, and have its order, not that of `names`.
 * @param first the columns of `*` for the left operand, or for the right operand of a `RIGHT JOIN`
 * @throws SqlError ER_BAD_FIELD_ERROR if an operand lacks a name, ER_NON_UNIQ_ERROR if it has the name twice
 */
export function joinUsing(
  names: readonly string[],
  first: readonly SourceColumn[],
  second: readonly SourceColumn[],
): { readonly pairs: readonly ColumnPair[]; readonly shown: readonly SourceColumn[] } {
  const partners = new Map(names.map((name): [string, SourceColumn[]] => [name.toLowerCase(), []]));
  for (const found of second) partners.get(nameOf(found))?.push(found);
  const pairs = new Map<string, ColumnPair>();
  for (const found of first) {
    const [partner, another] = partners.get(nameOf(found)) ?? [];
    if (partner === undefined) continue;
    if (another !== undefined || pairs.has(nameOf(found))) throw ambiguousColumn(found.column.name, 'from clause');
    pairs.set(nameOf(found), [found, partner]);
  }
  const unknown = names.find((name) => !pairs.has(name.toLowerCase()));
  if (unknown !== undefined) throw unknownColumn(unknown, 'from clause');
  const common = first.filter((found) => pairs.has(nameOf(found)));
  const others = [...first, ...second].filter((found) => !pairs.has(nameOf(found)));
  return { pairs: [...pairs.values()], shown: [...common, ...others] };
}

function nameOf({ column }: SourceColumn): string {
  return column.name.toLowerCase();
}

/** @throws SqlError ER_DUP_FIELDNAME if two columns of a derived table or a view have the same name */
export function checkColumnNames(names: readonly string[]): void {
  const unseen = new Set(names.map((name) => name.toLowerCase()));
  const twice = names.find((name) => !unseen.delete(name.toLowerCase()));
  if (twice !== undefined) throw sqlError('ER_DUP_FIELDNAME', `Duplicate column name '${twice}'`);
}
