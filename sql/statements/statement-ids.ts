import type { Table } from '#kit/sql/table';

import type { StatementContext } from './statement-context';

/** The longest run of ids that `INSERT … SELECT` allocates at once. */
const RUN_MAX = 65_535;

/**
 * The `AUTO_INCREMENT` ids of one statement, allocated as in InnoDB. A statement with `VALUES` allocates one id per row
 * at once, so its ids are consecutive. `INSERT … SELECT` allocates 1, 2, 4 … ids. A row that is not inserted leaves its
 * id to the next row. Ids that remain at the end are lost.
 */
export class StatementIds {
  private next = 0n;
  private end = 0n;
  private runs = 0;
  /** The number of rows for which the next run is allocated. It counts down from the first run. */
  private rowsLeft: number | undefined;

  /** @param rows the number of rows in `VALUES` */
  constructor(
    private readonly context: StatementContext,
    private readonly table: Table,
    rows: number | undefined,
  ) {
    this.rowsLeft = rows;
  }

  /** The id for the next row. */
  async peek(): Promise<bigint> {
    if (this.next >= this.end) await this.allocate();
    return this.next;
  }

  private async allocate(): Promise<void> {
    const { ids, node, allocatedIds = [] } = this.context;
    // `AUTO_INCREMENT = n` also holds for a transaction that began before it, and for a retry.
    const table = node.current.tables.find(({ id }) => id === this.table.id) ?? this.table;
    const count = BigInt(Math.max(1, this.rowsLeft ?? Math.min(2 ** this.runs, RUN_MAX)));
    const earlier = allocatedIds[this.runs];
    const isReused =
      earlier?.table.id === table.id &&
      earlier.table.version === table.version &&
      earlier.count === count &&
      earlier.first >= this.next;
    const first = isReused ? earlier.first : await ids.next(table, count);
    allocatedIds[this.runs++] = { table, first, count };
    [this.next, this.end] = [first, first + count];
  }

  /** Records that a row has this id. Later rows get greater ones. */
  async markUsed(id: bigint): Promise<void> {
    if (id >= this.next) this.next = id + 1n;
    if (id >= this.end) await this.context.ids.used(this.table, id);
  }

  /** Must be called after each row, whether it was inserted or not. */
  endRow(): void {
    if (this.runs > 0 && this.rowsLeft !== undefined) this.rowsLeft--;
  }
}
