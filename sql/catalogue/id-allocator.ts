import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { decodeUint64, encodeUint64 } from '#kit/codec/uint64';
import { catalogueKey } from '#kit/sql/keys';
import type { Table } from '#kit/sql/table';

/** How many ids a node reserves at once. The unused ids are lost when the node stops. */
const BATCH = 1_000n;

interface Range {
  next: bigint;
  readonly end: bigint;
}

/**
 * Allocates ids for `AUTO_INCREMENT`, and for rows without a primary key. Each node reserves a range of ids, so that
 * inserts on different nodes do not conflict. The ids of one node ascend.
 */
export class IdAllocator {
  private readonly ranges = new Map<number, Range>();
  private readonly waiting = new Map<number, Promise<Range>>();

  constructor(private readonly client: TransactionClient) {}

  async next({ id }: Pick<Table, 'id'>): Promise<bigint> {
    for (;;) {
      const range = this.ranges.get(id);
      if (range !== undefined && range.next < range.end) return range.next++;
      await this.take(id, 1n);
    }
  }

  /** Records that a statement has inserted an explicit id. The next id that this node allocates is greater. */
  async used({ id }: Pick<Table, 'id'>, value: bigint): Promise<void> {
    const range = this.ranges.get(id);
    if (value < 1n || (range !== undefined && value < range.next)) return;
    if (range !== undefined && value < range.end) range.next = value + 1n;
    else await this.take(id, value + 1n);
  }

  /** Reserves a range of ids that are at least `min`. Concurrent calls share one reservation. */
  private async take(id: number, min: bigint): Promise<void> {
    const isFirst = !this.waiting.has(id);
    const taken = this.waiting.get(id) ?? this.client.run((transaction) => takeRange(transaction, id, min));
    this.waiting.set(id, taken);
    try {
      const range = await taken;
      if (isFirst) this.ranges.set(id, range);
    } finally {
      if (isFirst) this.waiting.delete(id);
    }
    if (!isFirst && min > 1n) await this.used({ id }, min - 1n);
  }
}

async function takeRange(transaction: ClientTransaction, id: number, min: bigint): Promise<Range> {
  const key = catalogueKey(`id/${id}`);
  const stored = await transaction.get(key);
  const known = stored === undefined ? 1n : decodeUint64(stored);
  const next = known > min ? known : min;
  transaction.put(key, encodeUint64(next + BATCH));
  return { next, end: next + BATCH };
}
