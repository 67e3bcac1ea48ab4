import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { decodeUint64, encodeUint64 } from '#kit/codec/uint64';
import { sqlError } from '#kit/sql/errors';
import { catalogueKey } from '#kit/sql/keys';
import type { Table } from '#kit/sql/table';

/** How many ids a node reserves at once. The unused ids are lost when the node stops. */
const BATCH = 1_000n;
const COUNTER_MAX = 2n ** 64n - 1n;

type CountedTable = Pick<Table, 'id' | 'version'>;

interface Range {
  next: bigint;
  readonly end: bigint;
  /** The newest version of the table for which the range is known to be valid. */
  version: number;
}

/**
 * Allocates ids for `AUTO_INCREMENT`, and for rows without a primary key. Each node reserves a range of ids, so that
 * inserts on different nodes do not conflict. The ids of one node ascend.
 */
export class AutoIdAllocator {
  private readonly ranges = new Map<number, Range>();
  private readonly waiting = new Map<number, Promise<void>>();

  constructor(private readonly client: TransactionClient) {}

  /** Allocates `count` consecutive ids, and returns the first one. Clients compute the others from it. */
  async next(table: CountedTable, count = 1n): Promise<bigint> {
    for (;;) {
      const range = this.ranges.get(table.id);
      if (range === undefined || range.next + count > range.end) await this.extend(table, 1n, count);
      else if (range.version < table.version) await this.alone(table, () => this.checkRange(table, range));
      else return (range.next += count) - count;
    }
  }

  /** The table has changed, perhaps by `AUTO_INCREMENT = n`. So the range stays only if the counter has not moved. */
  private async checkRange({ id, version }: CountedTable, range: Range): Promise<void> {
    if (counterOf(await this.client.getNewest(counterKey(id))) !== range.end) range.next = range.end;
    range.version = version;
  }

  /** Records that a statement has stored an explicit id. The next id that this node allocates is greater. */
  async used(table: CountedTable, value: bigint): Promise<void> {
    while (value >= 1n) {
      const range = this.ranges.get(table.id);
      if (range !== undefined && (value < range.end || range.end === COUNTER_MAX)) {
        if (value >= range.next) range.next = value + 1n;
        return;
      }
      await this.extend(table, value, 1n);
    }
  }

  /** The id that the next row would get if only this node inserts. Nothing is allocated. */
  async peek({ id }: Pick<Table, 'id'>): Promise<bigint> {
    const stored = counterOf(await this.client.getNewest(counterKey(id)));
    const range = this.ranges.get(id);
    return range?.end === stored ? range.next : stored;
  }

  /** Reserves at least `count` more ids that are at least `min`. The caller must check the range again. */
  private extend(table: CountedTable, min: bigint, count: bigint): Promise<void> {
    return this.alone(table, () => this.reserve(table, min, count));
  }

  /** If other work on the table's range is in flight, it only waits for that. */
  private alone({ id }: CountedTable, work: () => Promise<void>): Promise<void> {
    const waiting = this.waiting.get(id) ?? work().finally(() => this.waiting.delete(id));
    this.waiting.set(id, waiting);
    return waiting;
  }

  private async reserve({ id, version }: CountedTable, min: bigint, count: bigint): Promise<void> {
    const old = this.ranges.get(id);
    if (old?.end === COUNTER_MAX)
      throw sqlError('ER_AUTOINC_READ_FAILED', 'Failed to read auto-increment value from storage engine');
    const range = await this.client.run((transaction) => takeRange(transaction, id, min, count));
    // If no other node has reserved ids since, the old range continues, and its rest is not lost.
    if (old?.end === range.next) range.next = old.next;
    this.ranges.set(id, { ...range, version });
  }
}

/** The key of a table's counter: the first id that no node has reserved, as 64 bits. */
export function counterKey(tableId: number): Uint8Array {
  return catalogueKey(`id/${tableId}`);
}

function counterOf(stored: Uint8Array | undefined): bigint {
  return stored === undefined ? 1n : decodeUint64(stored);
}

async function takeRange(
  transaction: ClientTransaction,
  id: number,
  min: bigint,
  count: bigint,
): Promise<Omit<Range, 'version'>> {
  const known = counterOf(await transaction.get(counterKey(id)));
  const next = known > min ? known : min;
  const wanted = next + (count > BATCH ? count : BATCH);
  const end = wanted < COUNTER_MAX ? wanted : COUNTER_MAX;
  transaction.put(counterKey(id), encodeUint64(end));
  return { next, end };
}
