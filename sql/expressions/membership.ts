/** `IN`, for values and for rows. Constants and the results of subqueries are looked up in hash sets. */
import type { Row } from '#kit/sql/value';
import { passCheckpoint } from '#sql/limits/sliced-evaluation';
import { STEPS_PER_READ, spend } from '#sql/limits/work';
import { hashKeyOf } from '#sql/values/compare';
import { ARRAY_BYTES, keyBytes, largeValueBytes, rowBytes } from '#sql/values/memory-size';
import type { SqlType } from '#sql/values/sql-type';

import { refineConstant, castForComparison, comparisonTypes, keyOfType, fromBoolean } from './comparisons';
import type { SessionContext } from './compile-context';
import { type Expression, deriveExpression, evaluatedOnce, valueIfConstant } from './expression';
import { BOOLEAN } from './integer-types';
import { validated } from './invalid-values';
import { checkRepertoire } from './strings';

/** The hash keys of the values of a row. `null` stands for NULL. */
type Keys = readonly (string | null)[];

/** A set of rows whose values are already converted to the types of the comparison. */
export class RowSet {
  private readonly hashKeys: readonly ReturnType<typeof hashKeyOf>[];
  private readonly complete = new Map<string, Keys>();
  private readonly withNulls = new Map<string, Keys>();

  constructor(types: readonly SqlType[]) {
    this.hashKeys = types.map(hashKeyOf);
  }

  /** @returns the bytes of memory by which the set has grown */
  add(row: Row): number {
    const keys = this.keysOf(row);
    const [rows, key] = keys.includes(null) ? [this.withNulls, JSON.stringify(keys)] : [this.complete, keys.join('')];
    if (rows.has(key)) return 0;
    rows.set(key, keys);
    // The key of a single value is the same string.
    return keyBytes(key) + (keys.length > 1 ? rowBytes(keys) : ARRAY_BYTES);
  }

  /** @returns `null` if no row is equal, but one would be with other values in place of the NULLs */
  has(row: Row): boolean | null {
    return this.hasKeys(this.keysOf(row));
  }

  hasKeys(keys: Keys): boolean | null {
    const hasNull = keys.includes(null);
    if (!hasNull && this.complete.has(keys.join(''))) return true;
    spend(keys.length * (this.withNulls.size + (hasNull ? this.complete.size : 0)));
    for (const other of this.withNulls.values()) if (canBeEqual(keys, other)) return null;
    if (hasNull) for (const other of this.complete.values()) if (canBeEqual(keys, other)) return null;
    return false;
  }

  keysOf(row: Row): Keys {
    return this.hashKeys.map((keyOf, i) => (row[i] === null ? null : keyOf(row[i]!)));
  }
}

function canBeEqual(left: Keys, right: Keys): boolean {
  return left.every((key, i) => key === null || right[i] === null || key === right[i]);
}

function areEqual(left: Keys, right: Keys): boolean | null {
  return canBeEqual(left, right) && (left.includes(null) || right.includes(null) ? null : true);
}

/** The items of a list that are compared with the operand in the same types. */
interface Group {
  readonly operand: readonly Expression[];
  readonly constants: RowSet;
  readonly others: (readonly Expression[])[];
}

/**
 * `operand IN (…)`. If nothing matches and the list contains a NULL, the result is NULL.
 * @param operand the values of a row, or a single value
 * @param list the values of all items, one item after the other
 * @returns `isPairwise`: whether it means the same as comparisons with each item
 */
export function isIn(
  operand: readonly Expression[],
  list: readonly Expression[],
  session: SessionContext,
): { readonly condition: Expression; readonly isPairwise: boolean } {
  const width = operand.length;
  const items = list.map((item, i) => refineConstant(operand[i % width]!, item, session));
  const columns = operand.map(({ type }, column) =>
    comparisonTypes(
      type,
      columnOf(items, column, width).map((item) => item.type),
      'in',
    ),
  );
  const loaded = operand.map((value) => evaluatedOnce(value, session.heldValues));
  const groups = new Map<string, Group>();
  for (let i = 0; i < items.length / width; i++) {
    const types = columns.map((column) => column.types[i]!);
    const key = types.map(keyOfType).join();
    if (!groups.has(key))
      groups.set(key, {
        operand: types.map((type, at) => castForComparison(type, loaded[at]![1], session)),
        constants: new RowSet(types),
        others: [],
      });
    const item = types.map((type, at) => {
      checkRepertoire(type, [operand[at]!, items[i * width + at]!], 'in', 1 + items.length / width);
      return castForComparison(type, items[i * width + at]!, session);
    });
    const values = item.map(valueIfConstant);
    for (const value of values) spend(STEPS_PER_READ * largeValueBytes(value ?? null));
    if (values.includes(undefined)) groups.get(key)!.others.push(item);
    else groups.get(key)!.constants.add(values as Row);
  }
  const all = [...groups.values()];
  const operands = [...operand, ...all.flatMap((group) => [...group.operand, ...group.others.flat()])];
  const condition = deriveExpression(BOOLEAN, operands, (row) => {
    for (const [first] of loaded) first.evaluate(row);
    return fromBoolean(findIn(all, row));
  });
  const isPairwise = columns.every((column) => column.isPairwise);
  if (width > 1 || !isPairwise) return { condition, isPairwise };
  const bounds = items.map((item, i) => validated(item, columns[0]!.types[i]!, session));
  return { condition: { ...condition, test: { kind: 'in', operand: operand[0]!, list: bounds } }, isPairwise };
}

/** One value of each row, from a list that has the rows one after the other. */
export function columnOf(list: readonly Expression[], column: number, width: number): readonly Expression[] {
  return Array.from({ length: list.length / width }, (_, row) => list[row * width + column]!);
}

function findIn(groups: readonly Group[], row: Row): boolean | null {
  let found: boolean | null = false;
  for (const { operand, constants, others } of groups) {
    // The key of a long text is slow to compute, so each key is a checkpoint.
    const keysOf = (item: readonly Expression[]): Keys =>
      passCheckpoint(item, () => constants.keysOf(item.map(({ evaluate }) => evaluate(row))), row);
    const keys = keysOf(operand);
    for (let i = -1; i < others.length; i++) {
      const isEqual = i < 0 ? constants.hasKeys(keys) : areEqual(keys, keysOf(others[i]!));
      if (isEqual === true) return true;
      if (isEqual === null) found = null;
    }
  }
  return found;
}
