import { Backoff } from '#cluster/client/backoff';
import type { Runtime } from '#kit/runtime';
import { SqlError, tableChanged } from '#kit/sql/errors';
import { type Schema, withTable } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import type { Interruption } from '#sql/executor/interruption';

/** The part of `SchemaNode` that a waiting statement needs. */
interface SchemaView {
  readonly current: Schema;
  readonly runtime: Pick<Runtime, 'sleep' | 'random'>;
}

/** How often a waiting statement looks at the schema that its node knows, in milliseconds. */
const POLL_MS_MAX = 50;

/** A write has met a table with `isBlocked`. The table will have another definition when the block ends. */
export class TableBlocked extends SqlError {
  private readonly tableId: number;

  constructor({ id, name }: Table) {
    const { code, sqlState, message } = tableChanged(name);
    super(code, sqlState, message);
    this.tableId = id;
  }

  /** Waits until the block has ended. The caller must have ended its transaction. */
  async untilOver(node: SchemaView, interruption?: Interruption): Promise<void> {
    const backoff = new Backoff(node.runtime, POLL_MS_MAX);
    while (node.current.tables.some(({ id, isBlocked }) => id === this.tableId && isBlocked)) {
      interruption?.throwIfAborted();
      await backoff.wait();
    }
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
