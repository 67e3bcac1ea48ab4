import { bytesOf } from '#kit/bytes';
import { NotImplemented } from '#kit/errors';
import type { Grouping } from '#sql/executor/group-table';
import type { EntrySource } from '#sql/executor/read-entry';
import { makeAggregate } from '#sql/expressions/aggregates';
import type { Expression } from '#sql/expressions/expression';
import type { HeldValues } from '#sql/limits/held-values';

import { formatOfRows } from './format-of-rows';
import { type PortableExpression, fromPortable, toPortable } from './portable-expression';

/**
 * A scan of a table or an index that is pushed down to a store. Its expressions refer to a row of the table: the
 * columns, followed by the handle.
 */
export interface StoreScan {
  readonly source: EntrySource;
  /** Conditions that must all be true. */
  readonly filter: readonly Expression[];
  /** The values of a row that are needed, by their positions. */
  readonly columns: readonly number[];
  /** How to aggregate the rows. If missing, the scan returns the rows themselves. */
  readonly grouping?: Grouping;
}

/**
 * The version of the scan's encoding, and of the meaning of its expressions. Raise it if an expression can get another
 * value. A store rejects other versions, and the SQL server then executes the scan itself.
 */
const VERSION = 6;

interface PortableScan {
  readonly version: number;
  /** The fingerprint of the SQL server's row format: see `formatOfRows`. */
  readonly format: string;
  readonly source: EntrySource;
  readonly filter: readonly PortableExpression[];
  readonly columns: readonly number[];
  readonly keys?: readonly PortableExpression[];
  readonly aggregates?: readonly { readonly name: string; readonly operands: readonly PortableExpression[] }[];
}

/** @param offset the position of the table's first column in the rows of the query, to which the expressions refer */
export function encodeScan(
  { source: { table, index }, filter, columns, grouping }: StoreScan,
  offset: number,
): Uint8Array {
  const portable = (expression: Expression): PortableExpression => toPortable(expression, offset);
  const { id, columns: definitions, primaryKey } = table;
  const scan: PortableScan = {
    version: VERSION,
    format: formatOfRows(),
    source: { table: { id, columns: definitions, primaryKey }, ...(index && { index }) },
    filter: filter.map(portable),
    columns: columns.map((slot) => slot - offset),
    ...(grouping && {
      keys: grouping.keys.map(portable),
      aggregates: grouping.aggregates.map(({ name, operands }) => ({ name, operands: operands.map(portable) })),
    }),
  };
  return bytesOf(JSON.stringify(scan));
}

const decoder = new TextDecoder();

/**
 * @throws NotImplemented if the scan has another version, another row format, or an operation that this store does not
 *   know
 */
export function decodeScan(bytes: Uint8Array, heldValues: HeldValues): StoreScan {
  const rebuilt = (portable: PortableExpression): Expression => fromPortable(portable, heldValues);
  try {
    const { version, format, source, filter, columns, keys, aggregates } = JSON.parse(
      decoder.decode(bytes),
    ) as PortableScan;
    if (version !== VERSION) throw new Error(`it has version ${version}`);
    if (format !== formatOfRows()) throw new Error('the SQL server uses other code for its rows (lab6a)');
    const grouping = keys &&
      aggregates && {
        keys: keys.map(rebuilt),
        aggregates: aggregates.map(({ name, operands }) =>
          makeAggregate(
            { name, isDistinct: false, arguments: [], order: [], separator: '' },
            operands.map(rebuilt),
            [],
          ),
        ),
      };
    return { source, filter: filter.map(rebuilt), columns, ...(grouping && { grouping }) };
  } catch (error) {
    throw new NotImplemented(`this computation at a store: ${(error as Error).message}`);
  }
}
