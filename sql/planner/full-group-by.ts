/** The SQL mode `ONLY_FULL_GROUP_BY`, as in MySQL 8: each column of a result has only one value in a group. */
import { sqlError } from '#kit/sql/errors';
import { isPortable, slotsOf, toPortable } from '#sql/coprocessor/portable-expression';
import type { Expression } from '#sql/expressions/expression';

import type { CompiledSelect } from './compile-select';
import type { JoinTree, QuerySource } from './query-source';

/**
 * @throws SqlError ER_WRONG_FIELD_WITH_GROUP, or ER_MIX_OF_GROUP_FUNC_AND_FIELDS without `GROUP BY`, if a column can
 *   have several values in a group
 */
export function checkFullGroupBy(select: CompiledSelect): void {
  const { outputs, having, order, groupBy, built } = select;
  const fixed = fixedSlots(select);
  const keys = new Set(groupBy.filter(isPortable).map(identityOf));
  // Each use of an alias is a copy of its expression, with the same origin.
  const origins = new Set(groupBy.flatMap(({ origin }) => origin ?? []));
  const looseSlots = (expression: Expression): readonly number[] => {
    const { slot, origin } = expression;
    if ((origin && origins.has(origin)) || (isPortable(expression) && keys.has(identityOf(expression)))) return [];
    if (slot === undefined) return origin?.operands.flatMap(looseSlots) ?? [];
    return fixed.has(slot) ? [] : [slot];
  };
  // Without `GROUP BY` there is one row, so its order does not matter.
  const used = [...outputs, ...(groupBy.length > 0 ? order : [])].map(({ expression }) => expression);
  const [loose] = [...used, ...having].flatMap(looseSlots);
  for (const { alias, columns } of built.sources)
    for (const { name, slot } of columns)
      if (slot === loose)
        throw sqlError(
          groupBy.length > 0 ? 'ER_WRONG_FIELD_WITH_GROUP' : 'ER_MIX_OF_GROUP_FUNC_AND_FIELDS',
          `'${alias}.${name}' isn't in GROUP BY, and sql_mode has ONLY_FULL_GROUP_BY. Group by it, or use ANY_VALUE`,
        );
}

function identityOf(expression: Expression): string {
  return JSON.stringify(toPortable(expression, 0));
}

/** The columns that depend functionally on the keys of `GROUP BY`, through equalities and unique keys. */
function fixedSlots({ node, built, where, groupBy }: CompiledSelect): ReadonlySet<number> {
  const fixed = new Set(groupBy.flatMap((key) => (isPortable(key) ? (key.slot ?? []) : slotsOf(key))));
  const equalities = [...where, ...(node.from ? conditionsOf(built.tree) : [])].flatMap(({ test }) =>
    test?.kind === 'compare' && test.operator === '=' ? [test] : [],
  );
  const equalSlots = new Map<number, number[]>();
  const connect = (from: Expression, { slot }: Expression): void => {
    if (slot === undefined) return;
    if (from.isConstant || from.isOfOuterRow === true) fixed.add(slot);
    if (from.slot === undefined) return;
    if (!equalSlots.has(from.slot)) equalSlots.set(from.slot, []);
    equalSlots.get(from.slot)!.push(slot);
  };
  for (const { left, right } of equalities) {
    connect(left, right);
    connect(right, left);
  }
  for (let count = -1; count < fixed.size;) {
    count = fixed.size;
    // This loop also visits the columns that it adds.
    for (const slot of fixed) for (const other of equalSlots.get(slot) ?? []) fixed.add(other);
    for (const source of built.sources)
      if (uniqueKeysOf(source).some((key) => key.every((id) => fixed.has(source.offset + id))))
        for (const { slot } of source.columns) fixed.add(slot);
  }
  return fixed;
}

function conditionsOf(tree: JoinTree): readonly Expression[] {
  return tree.kind === 'source' ? [] : [...conditionsOf(tree.left), ...conditionsOf(tree.right), ...tree.conditions];
}

function uniqueKeysOf({ table }: QuerySource): readonly (readonly number[])[] {
  if (table === undefined) return [];
  const unique = table.indexes.filter(({ isUnique, state }) => isUnique && state === 'public');
  return [table.primaryKey, ...unique.map(({ columns }) => columns)].filter(
    (key) => key.length > 0 && key.every((id) => !table.columns[id]!.isNullable),
  );
}
