/** The aggregates that list the values of a group: `GROUP_CONCAT` and `JSON_ARRAYAGG`. */
import { Decimal } from '#kit/sql/decimal';
import { sqlError } from '#kit/sql/errors';
import type { Row, Value } from '#kit/sql/value';
import { VALUE_BYTES_MAX } from '#sql/limits/value-size';
import { hashKeyOf, rowComparator } from '#sql/values/compare';
import { toBinary } from '#sql/values/convert';
import { JSON_TYPE, jsonOfValue } from '#sql/values/json-text';
import { keyBytes, rowBytes } from '#sql/values/memory-size';
import { type SqlType, TEXT } from '#sql/values/sql-type';

import type { SessionContext } from './compile-context';
import type { Expression } from './expression';
import { stringForm } from './strings';
import { warn } from './warnings';

/** If `group_concat_max_len` is greater, clients see a `TEXT` or a `BLOB`. */
const VARCHAR_BYTES_MAX = 512;

type Keep = (bytes: number) => void;

interface ListAggregate {
  readonly type: SqlType;
  readonly operands: readonly Expression[];
  start(keep?: Keep): { add(row: Row): void; result(): Value };
}

/** One sort key of `GROUP_CONCAT(… ORDER BY …)`. */
export interface OrderedBy {
  readonly expression: Expression;
  readonly isDescending: boolean;
}

export function addIfNew(seen: Set<string>, key: string, keep?: Keep): boolean {
  if (seen.has(key)) return false;
  keep?.(keyBytes(key));
  seen.add(key);
  return true;
}

/** Returns a function whose results are equal for lists of values that `DISTINCT` treats as equal. */
export function distinctKeyOf(operands: readonly Expression[]): (values: Row) => string {
  const keys = operands.map(({ type }) => hashKeyOf(type));
  const shown = (value: Value, i: number): Value =>
    value instanceof Decimal ? value.round(operands[i]!.type.scale ?? 0) : value;
  return (values) => values.map((value, i) => keys[i]!(shown(value, i))).join('');
}

/** How an aggregate prints the values of its group as one text. */
interface ListFormat {
  readonly type: SqlType;
  /** @returns `undefined` to skip the row */
  item(values: Row): string | undefined;
  join(items: readonly string[]): Value;
}

export function groupConcat(operands: readonly Expression[], separator: string, session?: SessionContext): ListFormat {
  const { type, read, write, collation } = stringForm(operands, 'group_concat');
  const bytesMax = Math.min(VALUE_BYTES_MAX, Number(session?.variable('group_concat_max_len', true) ?? Infinity));
  const between = read(separator, TEXT);
  return {
    type:
      bytesMax > VARCHAR_BYTES_MAX
        ? { ...type, declared: { name: type.kind === 'text' ? 'mediumtext' : 'mediumblob' } }
        : type,
    item: (values) =>
      values.includes(null) ? undefined : values.map((value, i) => read(value!, operands[i]!.type)).join(''),
    join(items) {
      let [count, length] = [0, -between.length];
      while (count < items.length && length <= bytesMax) length += between.length + items[count++]!.length;
      const all = write(items.slice(0, count).join(between))!;
      if (length * collation.characterSet.bytesPerCharacterMax <= bytesMax) return all;
      const bytes = toBinary(all, type);
      if (bytes.length <= bytesMax) return all;
      if (session !== undefined)
        warn(session, sqlError('ER_CUT_VALUE_GROUP_CONCAT', `Row ${count} was cut by GROUP_CONCAT()`));
      if (type.kind === 'binary') return bytes.slice(0, bytesMax);
      // The cut must not divide a character.
      for (let end = bytesMax; ; end--) {
        const text = collation.characterSet.decode(bytes.subarray(0, end));
        if (text !== undefined) return text;
      }
    },
  };
}

export function jsonArray(type: SqlType): ListFormat {
  return { type: JSON_TYPE, item: ([value]) => jsonOfValue(value!, type), join: (items) => `[${items.join(',')}]` };
}

export function listAggregate(
  operands: readonly Expression[],
  order: readonly OrderedBy[],
  isDistinct: boolean,
  format: ListFormat,
): ListAggregate {
  const compare = rowComparator(
    order.map(({ expression, isDescending }, slot) => ({ slot, type: expression.type, isDescending })),
  );
  const keyOf = distinctKeyOf(operands);
  return {
    type: format.type,
    operands: [...operands, ...order.map(({ expression }) => expression)],
    start(keep) {
      const found: { readonly text: string; readonly keys: readonly Value[] }[] = [];
      const seen = new Set<string>();
      return {
        add(row) {
          const values = operands.map(({ evaluate }) => evaluate(row));
          const text = format.item(values);
          if (text === undefined || (isDistinct && !addIfNew(seen, keyOf(values), keep))) return;
          const keys = order.map(({ expression }) => expression.evaluate(row));
          keep?.(keyBytes(text) + rowBytes(keys));
          found.push({ text, keys });
        },
        result() {
          if (found.length === 0) return null;
          found.sort((left, right) => compare(left.keys, right.keys));
          return format.join(found.map(({ text }) => text));
        },
      };
    },
  };
}
