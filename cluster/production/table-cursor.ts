import { EMPTY_BYTES, copyBytes } from '#kit/bytes';
import type { IteratorRange, KeyValue } from '#kit/engine';
import type { BackendCursor, MaybePromise } from '#kit/engines/engine-backend';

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

  constructor(
    private readonly reader: TableReader,
    { start, end, isDescending = false }: IteratorRange,
  ) {
    this.isDescending = isDescending;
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
        return page.entryAt(index);
      } else if (!this.leave(page)) return undefined;
    }
    return undefined;
  }

  /** Nothing stays open between two calls. */
  close(): void {}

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
