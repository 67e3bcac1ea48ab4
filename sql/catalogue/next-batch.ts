import type { ClientTransaction, TransactionScan } from '#cluster/client/transactions/client-transaction';
import { cover } from '#cluster/coverage';
import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { nextUserKey } from '#kit/mvcc/keys';
import type { Schema } from '#kit/sql/schema';

import type { SchemaNode } from './schema-node';

/**
 * The next batch of a backfill, read while the one before it commits.
 *
 * Its snapshot is a little older than it would otherwise be. That is safe with any snapshot of the same schema: a
 * transaction that has changed a row since then has written the key of its entry, so the batch conflicts. If the batch
 * is never used, it needs no end, because it has only read.
 */
export class NextBatch {
  private constructor(
    readonly schema: Schema,
    readonly transaction: ClientTransaction,
    private readonly range: TransactionScan,
    private readonly rows: KeyValue[],
  ) {}

  /**
   * @param range and `rows`: the scan of the batch that commits
   * @returns `undefined` if that batch was the last one, or if a request has failed
   */
  static async after(
    node: SchemaNode,
    range: TransactionScan,
    rows: readonly KeyValue[],
  ): Promise<NextBatch | undefined> {
    if (rows.length === 0 || rows.length < range.limit) return undefined;
    const next = { ...range, start: nextUserKey(rows.at(-1)!.key) };
    try {
      await node.refresh();
      const schema = node.current;
      const transaction = await node.client.begin();
      return new NextBatch(schema, transaction, next, await transaction.scan(next));
    } catch {
      // The batch begins in the usual way then, and meets the error if it lasts.
      return undefined;
    }
  }

  /** The result of a scan; `undefined` if the backfill asks for another range than was expected. */
  rowsOf({ start = EMPTY_BYTES, end = EMPTY_BYTES, limit }: TransactionScan): KeyValue[] | undefined {
    const { range } = this;
    if (!equalBytes(start, range.start!) || !equalBytes(end, range.end ?? EMPTY_BYTES) || limit !== range.limit)
      return undefined;
    cover('a statement that adds an index read a batch ahead');
    return this.rows;
  }
}
