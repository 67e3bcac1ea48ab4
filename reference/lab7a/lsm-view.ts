import { EMPTY_BYTES, copyBytes } from '#kit/bytes';
import {
  columnFamilyEnd,
  decodeColumnFamilyKey,
  encodeColumnFamilyKey,
} from '#kit/codec/column-family-key';
import type { IteratorRange, KeyValue } from '#kit/engine';
import type { BackendCursor, BackendView } from '#kit/engines/engine-backend';

import { hashKey } from './bloom-filter';
import type { Entry } from './encoding';
import type { Memtable } from './memtable';
import { MergeIterator, type ScanRange } from './merge';
import type { Table } from './table';
import type { TableSet } from './table-set';

/**
 * A snapshot: the memtables up to their current sequence numbers, and the current tables. The
 * newest entry of a key counts.
 */
export class LsmView implements BackendView {
  private readonly memtables: readonly { readonly memtable: Memtable; readonly sequence: number }[];
  private readonly tables: readonly Table[];
  /**
   * The open view counts as one user, and so does each read in flight: a read can outlive `close`.
   */
  private users: number;

  /** @param memtables the newest first */
  constructor(
    memtables: readonly Memtable[],
    private readonly tableSet: TableSet,
    private readonly readAheadBytes: number,
  ) {
    this.memtables = memtables.map((memtable) => ({ memtable, sequence: memtable.sequence }));
    this.tables = tableSet.acquire();
    this.users = 1;
  }

  get(cf: string, key: Uint8Array): Uint8Array | undefined | Promise<Uint8Array | undefined> {
    const encodedKey = encodeColumnFamilyKey(cf, key);
    for (const { memtable, sequence } of this.memtables) {
      const entry = memtable.get(encodedKey, sequence);
      if (entry !== undefined) return copyOfValue(entry);
    }
    return this.keepTablesDuring(this.getFromTables(encodedKey));
  }

  cursor(
    cf: string,
    { start = EMPTY_BYTES, end, isDescending = false }: IteratorRange,
  ): BackendCursor {
    const range: ScanRange = {
      start: encodeColumnFamilyKey(cf, start),
      end: end === undefined ? columnFamilyEnd(cf) : encodeColumnFamilyKey(cf, end),
      isDescending,
    };
    const sources = [
      ...this.memtables.map(({ memtable, sequence }) => memtable.scan(range, sequence)),
      ...this.tables.map((table) => table.scan(range, this.readAheadBytes)),
    ];
    const entries = new MergeIterator(sources, isDescending);
    return { next: () => this.nextLive(entries), close: () => undefined };
  }

  close(): void {
    this.leave();
  }

  private async getFromTables(key: Uint8Array): Promise<Uint8Array | undefined> {
    const hash = hashKey(key);
    for (const table of this.tables) {
      const entry = await table.get(key, hash);
      if (entry !== undefined) return copyOfValue(entry);
    }
    return undefined;
  }

  private async nextLive(entries: MergeIterator): Promise<KeyValue | undefined> {
    // The loop also ends if the view was closed while it skipped tombstones.
    while (this.users > 0) {
      const next = entries.next();
      const entry = next instanceof Promise ? await this.keepTablesDuring(next) : next;
      if (entry === undefined) break;
      if (entry.value !== undefined) {
        return { key: decodeColumnFamilyKey(entry.key), value: copyBytes(entry.value) };
      }
    }
    return undefined;
  }

  private keepTablesDuring<Result>(read: Promise<Result>): Promise<Result> {
    this.users++;
    return read.finally(() => this.leave());
  }

  private leave(): void {
    if (--this.users === 0) this.tableSet.release(this.tables);
  }
}

function copyOfValue({ value }: Entry): Uint8Array | undefined {
  return value === undefined ? undefined : copyBytes(value);
}
