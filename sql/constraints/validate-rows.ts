import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { StoredRow } from '#kit/sql/row-change';
import type { Schema } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import type { SessionContext } from '#sql/expressions/compile-context';
import { KeyCache } from '#sql/rows/key-cache';

import { compileChecks } from './checks';
import { missingParent, resolveForeignKey } from './references';
import { RowFinder, encodeMatch } from './row-finder';

export interface Validation {
  readonly transaction: ClientTransaction;
  /** The schema in which the parents are found. */
  readonly schema: Schema;
  readonly session: SessionContext;
}

/**
 * Checks a batch of existing rows against constraints that a table is about to get. It locks nothing, so the caller
 * must keep writers away from the table and its parents.
 * @throws SqlError ER_CONSTRAINT_FAILED or ER_NO_REFERENCED_ROW_2
 */
export async function validateRows(
  { transaction, schema, session }: Validation,
  table: Table,
  { foreignKeys = [], checks = [] }: Pick<Table, 'foreignKeys' | 'checks'>,
  rows: readonly Pick<StoredRow, 'row'>[],
): Promise<void> {
  const violationOf = compileChecks({ ...table, checks }, session);
  for (const { row } of rows) {
    if (checks.length > 0 && session.interruption?.isDue === true) await session.interruption.pause();
    const violation = violationOf(row);
    if (violation !== undefined) throw violation;
  }
  for (const key of foreignKeys) {
    const reference = resolveForeignKey(schema, table, key);
    const { child, parent } = reference;
    const children = rows.filter(({ row }) => child.columns.every((id) => row[id] !== null));
    if (children.length === 0) continue;
    if (parent === undefined) throw missingParent(reference);
    const finder = new RowFinder(transaction, new KeyCache(transaction), parent, 1);
    const matches = children.map(({ row }) => encodeMatch(row, child, parent));
    await finder.findAll(matches.filter((match) => match !== undefined));
    for (const match of matches)
      if (match === undefined || (await finder.find(match)).length === 0) throw missingParent(reference);
  }
}
