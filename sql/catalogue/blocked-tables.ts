import { SqlError, tableChanged } from '#kit/sql/errors';
import { type Schema, withTable } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';

/** Something that a statement waits for, at most for `lock_wait_timeout`. */
export interface Block {
  /** Completes the message of the timeout. */
  readonly reason: string;
  /** @param current the newest schema that the node knows */
  isOver(current: Schema): boolean;
}

/** A write has met a table with `isBlocked`. The table will have another definition when the block ends. */
export class TableBlocked extends SqlError implements Block {
  readonly reason: string;
  private readonly tableId: number;

  constructor({ id, name }: Table) {
    const { code, sqlState, message } = tableChanged(name);
    super(code, sqlState, message);
    this.reason = `another statement is changing ${name} or a related table`;
    this.tableId = id;
  }

  isOver({ tables }: Schema): boolean {
    return !tables.some(({ id, isBlocked }) => id === this.tableId && isBlocked);
  }
}

/** Blocks the writes of the tables with these ids, or ends the block. */
export function withBlock(schema: Schema, ids: readonly number[], isBlocked: boolean): Schema {
  return schema.tables
    .filter((table) => ids.includes(table.id) && (table.isBlocked ?? false) !== isBlocked)
    .reduce(
      (before, { isBlocked: _, ...table }) => withTable(before, isBlocked ? { ...table, isBlocked } : table),
      schema,
    );
}
