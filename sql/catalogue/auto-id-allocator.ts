import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { concatBytes } from '#kit/bytes';
import { decodeUint64, encodeUint64 } from '#kit/codec/uint64';
import { sqlError } from '#kit/sql/errors';
import { catalogueKey, tablePrefix } from '#kit/sql/keys';
import type { Table } from '#kit/sql/table';

/** How many ids a node reserves at once. The unused ids are lost when the node stops. */
const BATCH = 1_000n;
const COUNTER_MAX = 2n ** 64n - 1n;

/** The letter `a` marks the key of `minIdKey`, as `r` marks rows and `i` marks indexes. */
const MIN_ID_TAG = 0x61;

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

  /**
   * The table has changed, perhaps by `AUTO_INCREMENT = n`. So the range stays only if the counter has not moved. Even
   * then, n may lie within the range.
   */
  private async checkRange({ id, version }: CountedTable, range: Range): Promise<void> {
    const counter = counterOf(await this.client.getNewest(counterKey(id)));
    const min = counter === range.end ? counterOf(await this.client.getNewest(minIdKey(id))) : range.end;
    if (min > range.next) range.next = min;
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
  async peek(table: CountedTable): Promise<bigint> {
    for (;;) {
      const stored = counterOf(await this.client.getNewest(counterKey(table.id)));
      const range = this.ranges.get(table.id);
      if (range?.end !== stored) return stored;
      if (range.version >= table.version) return range.next;
      await this.alone(table, () => this.checkRange(table, range));
    }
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
    this.ranges.set(id, old?.end === range.next ? { ...old, end: range.end } : { ...range, version });
  }
}

/** The key of a table's counter: the first id that no node has reserved, as 64 bits. */
export function counterKey(tableId: number): Uint8Array {
  return catalogueKey(`id/${tableId}`);
}

/** The key of the table's last `AUTO_INCREMENT = n`. It is deleted together with the rows. */
function minIdKey(id: number): Uint8Array {
  return concatBytes(tablePrefix({ id }), Uint8Array.of(MIN_ID_TAG));
}

/** Makes the next range begin at `next`, unless the counter is already higher. */
export async function raiseCounter(transaction: ClientTransaction, { id }: CountedTable, next: bigint): Promise<void> {
  if (next > counterOf(await transaction.get(counterKey(id)))) transaction.put(counterKey(id), encodeCounter(next));
}

/**
 * Raises the counter, and makes each node skip its reserved ids below `next`, even those that it reserves during this
 * transaction. The transaction must also change the table's version.
 */
export async function skipIdsBelow(transaction: ClientTransaction, table: CountedTable, next: bigint): Promise<void> {
  await raiseCounter(transaction, table, next);
  transaction.put(minIdKey(table.id), encodeCounter(next));
}

function encodeCounter(next: bigint): Uint8Array {
  return encodeUint64(next < COUNTER_MAX ? next : COUNTER_MAX);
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
