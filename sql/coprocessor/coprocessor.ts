import type { Computation, Computed, Coprocessor } from '#cluster/transactions/coprocessor';
import type { KeyValue } from '#kit/engine';
import { SqlError, isSqlError, sqlError } from '#kit/sql/errors';
import { encodeRow } from '#labs/lab6a/row-codec';
import { GroupTable } from '#sql/executor/group-table';
import { MemoryBudget } from '#sql/executor/memory-budget';
import { readEntry } from '#sql/executor/read-entry';
import { toBoolean } from '#sql/expressions/expression';
import { HeldValues } from '#sql/limits/held-values';
import { MemoryAccount, MemoryPool } from '#sql/limits/memory-pool';
import type { Row } from '#kit/sql/value';

import { LENGTH_BYTES, type PartialRow, encodeError, encodeRows } from './results';
import { SharedSlices, WorkBudget, leftToServer } from './store-budget';
import { type StoreScan, decodeScan } from './store-scan';

/**
 * Limits on the entries that one request reads and, approximately, on the bytes that it returns and groups. They keep
 * each request short.
 */
const ENTRIES_MAX = 8_192;
const RESULT_BYTES_MAX = 1024 * 1024;
const GROUP_BYTES_MAX = 8 * 1024 * 1024;
/** The memory for the values and groups of all requests that a store runs at the same time. */
const STORE_BYTES_MAX = 64 * 1024 * 1024;
/** A request also ends after this time. So the stores stop working for a statement soon after it has been aborted. */
const REQUEST_MS_MAX = 200;

/**
 * The coprocessor that runs on a store and executes the scans that SQL servers push down.
 * @param keyPrefix the prefix of all SQL keys on the stores
 */
export function sqlCoprocessor(keyPrefix: Uint8Array): Coprocessor {
  const pool = new MemoryPool(STORE_BYTES_MAX, (size) =>
    sqlError('ER_OUT_OF_SORTMEMORY', `it needs more than ${size} MiB`),
  );
  const slices = new SharedSlices();
  return { keyPrefix, compute: (computation) => compute(computation, new MemoryAccount(pool), slices) };
}

async function compute(computation: Computation, account: MemoryAccount, slices: SharedSlices): Promise<Computed> {
  const { data, entries, maxRows, runtime } = computation;
  const budget = new WorkBudget(runtime);
  const nowMs = (): number => runtime?.now() ?? 0;
  const endMs = nowMs() + REQUEST_MS_MAX;
  try {
    const scan = await slices.run(runtime, () =>
      budget.run((bytes) => decodeScan(bytes, new HeldValues(account)), data),
    );
    const run = new ScanRun(scan, maxRows, new MemoryBudget(undefined, account));
    for await (const batch of entries)
      for (let next = 0; next < batch.length;) {
        const part = await slices.run(runtime, (isDue): Computed | undefined => {
          let isFull: boolean;
          do isFull = budget.run(run.take, batch[next++]!);
          while (!isFull && next < batch.length && !isDue());
          return isFull || nowMs() >= endMs ? { data: run.results(), last: batch[next - 1]!.key } : undefined;
        });
        if (part !== undefined) return part;
      }
    return { data: await slices.run(runtime, () => run.results()) };
  } catch (error) {
    // The SQL server has more memory.
    if (isSqlError(error, 'ER_OUT_OF_SORTMEMORY')) throw leftToServer(error.message);
    if (error instanceof SqlError) return { data: encodeError(error) };
    throw error;
  } finally {
    account.close();
  }
}

class ScanRun {
  private readonly groups: GroupTable | undefined;
  private readonly rows: Uint8Array[] = [];
  private bytes = 0;
  private entriesLeft = ENTRIES_MAX;

  constructor(
    private readonly scan: StoreScan,
    private readonly maxRows: number,
    private readonly memory: MemoryBudget,
  ) {
    this.groups = scan.grouping && new GroupTable(scan.grouping, memory);
  }

  /**
   * Decodes a key-value entry into a row, and adds the row to the result if it passes the filter.
   * @returns whether a limit was reached
   */
  readonly take = (entry: KeyValue): boolean => {
    const { source, filter } = this.scan;
    const row = readEntry(source, entry);
    if (filter.every(({ evaluate }) => toBoolean(evaluate(row)) === true)) this.add(row);
    const isLarge = this.bytes >= RESULT_BYTES_MAX || this.memory.usedBytes >= GROUP_BYTES_MAX;
    return --this.entriesLeft === 0 || isLarge || this.rows.length >= this.maxRows;
  };

  private add(row: Row): void {
    if (this.groups !== undefined) return this.groups.add(row);
    this.push(this.needed(row));
  }

  private push(row: PartialRow): void {
    const encoded = encodeRow(row);
    this.rows.push(encoded);
    this.bytes += LENGTH_BYTES + encoded.length;
  }

  private needed(row: Row): (Row[number] | undefined)[] {
    const needed: (Row[number] | undefined)[] = [];
    for (const column of this.scan.columns) needed[column] = row[column];
    return needed;
  }

  /**
   * Encodes the result. A group is encoded as its first row (columns, then handle), followed by the states of its
   * aggregates.
   */
  results(): Uint8Array {
    const width = this.scan.source.table.columns.length + 1;
    for (const { first, accumulators } of this.groups?.all() ?? []) {
      const row = this.needed(first);
      let slot = width;
      for (const { partial } of accumulators) for (const value of partial!.state()) row[slot++] = value;
      this.push(row);
    }
    return encodeRows(this.rows);
  }
}
