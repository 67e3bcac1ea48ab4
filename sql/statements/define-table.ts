import type { ColumnType } from '#kit/sql/column-type';
import { BYTES_MAX, INTEGER_BITS } from '#sql/catalogue/column-type';

export * from '#sql/table-definition/define-table';

/** Whether stored values of the old type are also values of the new one, and sort in the same order. */
export function isWider(from: ColumnType, to: ColumnType): boolean {
  const bits = [INTEGER_BITS[from.name], INTEGER_BITS[to.name]] as const;
  if (bits[0] !== undefined && bits[1] !== undefined) return bits[1] >= bits[0] && from.isUnsigned === to.isUnsigned;
  const lengths = [from, to].map(({ name, length }) => length ?? BYTES_MAX[name] ?? 0) as [number, number];
  const isVariable = ({ name }: ColumnType): boolean => name === 'varchar' || name.endsWith('text');
  if (isVariable(from) && isVariable(to)) return lengths[1] >= lengths[0];
  return (
    from.name === to.name && from.precision === to.precision && from.scale === to.scale && lengths[1] === lengths[0]
  );
}
