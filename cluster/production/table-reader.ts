import { cover } from '#cluster/coverage';
import { compareBytes, concatBytes, copyBytes } from '#kit/bytes';
import { UINT64_BYTES } from '#kit/codec/uint64';
import type { EngineSnapshot, KeyValue } from '#kit/engine';
import type { MaybePromise } from '#kit/engines/engine-backend';

import type { MemoryTable, PageList } from './memory-table';
import { type Span, TablePage, isBefore } from './table-page';

/** The entries per load. A snapshot that uses what it has loaded gets four times as many the next time. */
const LOAD_ENTRIES_MIN = 8;
const LOAD_ENTRIES_MAX = 1_024;
/** The first load of `default`. Only raw scans iterate over it, and most of them read more than a few entries. */
const VALUE_ENTRIES = 32;
const LOAD_BYTES_MAX = 256 * 1024;

/** A get costs the disk much less than a load. So only one in this many gets that miss the table loads a page. */
const MISSES_PER_LOAD = 32;

/** The state that a snapshot reads: a version of the table, and the same data on the disk. */
export interface TableState {
  readonly table: MemoryTable;
  readonly version: number;
  disk(): EngineSnapshot;
}

/** Finds the pages of one column family for one snapshot: in the table if it can, otherwise on the disk. */
export class TableReader {
  /** The page that this reader has loaded last. It serves as read-ahead, also if the table has not taken it. */
  private loaded: TablePage | undefined;
  private loadEntries = 0;

  constructor(
    private readonly state: TableState,
    private readonly cf: string,
    private readonly family: PageList,
  ) {}

  /** Whether the range of a page or gap is still as the snapshot sees it. */
  isUnchanged(page: TablePage): boolean {
    return page.changedAt <= this.state.version;
  }

  get(key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    const page = this.inMemory({ start: key, end: undefined }, false);
    if (page !== undefined) return page.get(key);
    const isSampled = ++this.family.missedGets % MISSES_PER_LOAD === 0 && this.state.table.admits();
    if (!isSampled && !this.hasUsedLoaded) return this.state.disk().get(this.cf, key);
    const start = copyBytes(key);
    return this.load({ start, end: successorOf(start) }, false, isSampled).then((loaded) =>
      this.isUnchanged(loaded) ? loaded.get(start) : this.state.disk().get(this.cf, start),
    );
  }

  /** The page in which a scan of `span` begins. A loaded page can change before the caller gets it. */
  firstPageOf(span: Span, isDescending: boolean): MaybePromise<TablePage> {
    return this.inMemory(span, isDescending) ?? this.load(span, isDescending, this.state.table.admits());
  }

  private inMemory(span: Span, isDescending: boolean): TablePage | undefined {
    const { loaded, family } = this;
    if (loaded !== undefined && this.isUnchanged(loaded) && loaded.isFirstOf(span, isDescending)) return loaded;
    const page = family.pages[family.find(span, isDescending)]!;
    if (page.isGap) return undefined;
    if (!this.isUnchanged(page)) return void cover('a snapshot was older than a page of the table');
    cover('a read found its page in the table');
    page.isReferenced = true;
    return page;
  }

  private get hasUsedLoaded(): boolean {
    return this.loaded !== undefined && this.loaded.reads >= Math.max(LOAD_ENTRIES_MIN, this.loaded.count) / 2;
  }

  /** @param isAdmitted whether the table may take the page */
  private async load(span: Span, isDescending: boolean, isAdmitted: boolean): Promise<TablePage> {
    const { family, state } = this;
    const missed = family.pages[family.find(span, isDescending)]!;
    const canFill = missed.isGap && this.isUnchanged(missed);
    const entries = this.hasUsedLoaded ? 4 * this.loadEntries : this.loadEntries / 4;
    const entriesMin = this.cf === 'default' ? VALUE_ENTRIES : LOAD_ENTRIES_MIN;
    this.loadEntries = Math.min(LOAD_ENTRIES_MAX, Math.max(entriesMin, entries));
    // Beyond the span, the disk may have to skip many deleted entries. That pays only if someone reads the result.
    const { start, end } = canFill || this.loaded !== undefined ? missed : intersectionOf(missed, span);
    const exact = isDescending ? { start, end: span.end } : { start: span.start, end };
    const isWidened = canFill && !isDescending && this.cf === 'write';
    let page = await this.read(isWidened ? withNewerVersions(exact, missed) : exact, isDescending);
    if (!page.isFirstOf(span, isDescending)) page = await this.read(exact, isDescending);
    // A long scan must not displace what other requests read often.
    const isLongScan = this.loadEntries === LOAD_ENTRIES_MAX || page.liveBytes >= LOAD_BYTES_MAX;
    if (canFill && isAdmitted && (!isLongScan || state.table.hasRoomFor(page)))
      state.table.fill(family, page, state.version);
    return (this.loaded = page);
  }

  /** Reads the first entries of a span from the disk. The page ends where the reading has stopped. */
  private async read({ start, end }: Span, isDescending: boolean): Promise<TablePage> {
    const expected = this.loadEntries;
    const iterator = this.state.disk().iterator(this.cf, { start, ...(end && { end }), isDescending, expected });
    const entries: KeyValue[] = [];
    try {
      for (let bytes = 0, entry = await iterator.next(); entry !== undefined; entry = await iterator.next()) {
        bytes += entry.key.length + entry.value.length;
        if (entries.push(entry) < expected && bytes < LOAD_BYTES_MAX) continue;
        if (isDescending) start = entry.key;
        else end = successorOf(entry.key);
        break;
      }
    } finally {
      iterator.close();
    }
    return TablePage.of({ start, end }, 0, isDescending ? entries.reverse() : entries);
  }
}

/**
 * A read of `write` begins at a key and a timestamp, and the next read of that key has a later timestamp, which sorts
 * before it. So a page should begin before all versions of its first key.
 */
function withNewerVersions({ start, end }: Span, gap: Span): Span {
  return intersectionOf({ start: start.slice(0, -UINT64_BYTES), end }, gap);
}

function intersectionOf(left: Span, right: Span): Span {
  return {
    start: compareBytes(left.start, right.start) > 0 ? left.start : right.start,
    end: left.end !== undefined && isBefore(left.end, right.end) ? left.end : right.end,
  };
}

/** The smallest key after `key`. */
export function successorOf(key: Uint8Array): Uint8Array {
  return concatBytes(key, Uint8Array.of(0));
}
