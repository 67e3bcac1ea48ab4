import { cover } from '#cluster/coverage';
import type { VersionsRange } from '#cluster/transactions/bounded-scan';
import { EMPTY_BYTES, copyBytes } from '#kit/bytes';
import { UINT64_BYTES, encodeUint64Descending } from '#kit/codec/uint64';
import type { KeyValue } from '#kit/engine';
import type { BackendCursor, MaybePromise } from '#kit/engines/engine-backend';
import { WriteKind } from '#kit/mvcc/write';

import { type TablePage, isBefore } from './table-page';
import type { TableReader } from './table-reader';

/** Iterates over a range, page by page. If a write changes its page, it finds its place again on the disk. */
export class TableCursor implements BackendCursor {
  private readonly isDescending: boolean;
  /** The part of the range from the beginning of `page` on. */
  private readonly rest: { start: Uint8Array; end: Uint8Array | undefined };
  private page: TablePage | undefined;
  /** The index of the next entry in `page`. */
  private index = 0;
  /** The number of entries of `rest` that were returned. */
  private returned = 0;
  /** The number of entries of `rest` before `index`. It is below `returned` after the cursor has lost its page. */
  private passed = 0;
  /** `VersionsRange.readAt`, as it is encoded at the end of a record's key. */
  private readonly readAt: Uint8Array | undefined;

  constructor(
    private readonly reader: TableReader,
    { start, end, isDescending = false, readAt }: VersionsRange,
  ) {
    this.isDescending = isDescending;
    this.readAt = readAt === undefined || isDescending ? undefined : encodeUint64Descending(readAt);
    this.rest = { start: start === undefined ? EMPTY_BYTES : copyBytes(start), end: end && copyBytes(end) };
  }

  next(): MaybePromise<KeyValue | undefined> {
    const { rest, isDescending } = this;
    while (isBefore(rest.start, rest.end)) {
      const { page, index } = this;
      if (page === undefined || !this.reader.isUnchanged(page)) {
        const found = this.reader.firstPageOf(rest, isDescending);
        if (found instanceof Promise) return found.then((loaded) => this.enter(loaded)).then(() => this.next());
        this.enter(found);
      } else if (index >= 0 && index < page.count) {
        if (!this.isInRange(page, index)) return undefined;
        this.index += isDescending ? -1 : 1;
        if (this.passed++ < this.returned) continue;
        this.returned++;
        const entry = page.entryAt(index);
        if (this.readAt !== undefined) this.skipOlderRecords(page, entry, this.readAt);
        return entry;
      } else if (!this.leave(page)) return undefined;
    }
    return undefined;
  }

  /** Nothing stays open between two calls. */
  close(): void {}

  /**
   * Seeks the next user key if `record` is the version that the reader sees. Otherwise each update of a key would make
   * all scans slower, until the garbage collection. `VersionsRange` says why this is safe.
   */
  private skipOlderRecords(page: TablePage, record: KeyValue, readAt: Uint8Array): void {
    this.reader.forecast.records++;
    const userKeyBytes = record.key.length - UINT64_BYTES;
    const isFollowedByOtherKey = this.index < page.count && !page.hasPrefixAt(this.index, record.key, userKeyBytes);
    if (isFollowedByOtherKey || !isVisibleVersion(record, readAt)) return;
    cover('a scan skipped the old versions of a key');

    // The timestamps are inverted, so this key follows that of the timestamp 0.
    const start = new Uint8Array(record.key.length + 1);
    start.set(record.key);
    this.rest.start = start.fill(0xff, userKeyBytes, record.key.length);
    this.returned = this.passed = 0;
    const next = page.search(start);
    page.reads += next - this.index;
    this.reader.forecast.oldRecords += next - this.index;
    this.index = next;
    if (!isBefore(start, page.end)) this.page = undefined;
  }

  private enter(page: TablePage): void {
    const { start, end } = this.rest;
    this.page = page;
    this.passed = 0;
    if (this.isDescending) this.index = (end === undefined ? page.count : page.search(end)) - 1;
    else this.index = page.search(start);
  }

  /** Moves behind a page. Returns false if no key follows it. */
  private leave(page: TablePage): boolean {
    if (this.isDescending) this.rest.end = page.start;
    else if (page.end === undefined) return false;
    else this.rest.start = page.end;
    this.page = undefined;
    this.returned -= this.passed;
    return true;
  }

  private isInRange(page: TablePage, index: number): boolean {
    const { start, end } = this.rest;
    return this.isDescending ? page.compareAt(index, start) >= 0 : end === undefined || page.compareAt(index, end) < 0;
  }
}

/** Whether a record is a put or a delete that was committed at or before the encoded timestamp. */
function isVisibleVersion({ key, value }: KeyValue, readAt: Uint8Array): boolean {
  const at = key.length - UINT64_BYTES;
  if (at <= 0 || (value[0] !== WriteKind.Put && value[0] !== WriteKind.Delete)) return false;
  for (let i = 0; i < UINT64_BYTES; i++) if (key[at + i] !== readAt[i]) return key[at + i]! > readAt[i]!;
  return true;
}
