import { cover } from '#cluster/coverage';
import { EMPTY_BYTES, compareBytes, copyBytes, equalBytes } from '#kit/bytes';
import { UINT64_BYTES } from '#kit/codec/uint64';
import type { EngineSnapshot, KeyValue } from '#kit/engine';
import type { MaybePromise } from '#kit/engines/engine-backend';
import { nextUserKey } from '#kit/mvcc/keys';
import { intersection } from '#kit/store/key-range';

import type { MemoryTable, PageList } from './memory-table';
import { type Span, TablePage } from './table-page';

/** The entries of a snapshot's first load: for the versions of one key, for raw values, and for a scan of versions. */
const KEY_ENTRIES = 4;
const VALUE_ENTRIES = 32;
const SCAN_ENTRIES = 128;

/** The entries of a page for the table, if most of them are old versions. A smaller one would have only a few keys. */
const OLD_VERSIONS_ENTRIES = 512;

/** A snapshot that uses what it has loaded gets twice as many entries the next time, up to these limits. */
const LOAD_ENTRIES_MAX = 1_024;
const LOAD_BYTES_MAX = 256 * 1024;

/** A get costs the disk much less than a load. So only one in this many gets that miss the table loads a page. */
const MISSES_PER_LOAD = 32;
const MISSES_PER_LOAD_WHEN_FULL = 1_024;
const MISSES_OF_A_SCAN = 8;

const ALL_KEYS: Span = { start: EMPTY_BYTES, end: undefined };

/** The state that a snapshot reads: a version of the table, and the same data on the disk. */
export interface TableState {
  readonly table: MemoryTable;
  readonly version: number;
  disk(): EngineSnapshot;
}

/**
 * What is known about the scan of a snapshot. The readers of all column families share it, because a scan gets one
 * value for each record. It only changes how much is loaded, never what a read returns.
 */
export interface Forecast {
  /** How many entries the scan has announced; 0 if unknown. */
  entries: number;
  /** The number of records that it has read. */
  records: number;
  /** The number of old records that it has skipped. Their values lie between those that it needs. */
  oldRecords: number;
}

/** Finds the pages of one column family for one snapshot: in the table if it can, otherwise on the disk. */
export class TableReader {
  /** The page that this reader has loaded last. It serves as read-ahead, also if the table has not taken it. */
  private loaded: TablePage | undefined;
  private loadEntries = 0;
  /** The entries of all loads so far. */
  private loadedEntries = 0;
  private lastMissed = EMPTY_BYTES;
  private ascendingMisses = 0;

  constructor(
    private readonly state: TableState,
    private readonly cf: string,
    private readonly family: PageList,
    readonly forecast: Forecast,
  ) {}

  /** Whether the range of a page or gap is still as the snapshot sees it. */
  isUnchanged(page: TablePage): boolean {
    return page.changedAt <= this.state.version;
  }

  get(key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    const page = this.inMemory({ start: key, end: undefined }, false);
    if (page !== undefined) return page.get(key);
    const { table } = this.state;
    const period = table.isFull ? MISSES_PER_LOAD_WHEN_FULL : MISSES_PER_LOAD;
    const isSampled = ++this.family.missedGets % period === 0;
    const beginsScan = this.beginsScan(key);
    const isAdmitted = isSampled || (beginsScan && table.admits()) || (this.wasLastPageWellUsed && !table.isFull);
    const readsAhead = this.wasLastPageWellUsed || (beginsScan && !this.hasManyOldValues);
    if (!isAdmitted && !readsAhead) return this.state.disk().get(this.cf, key);
    const start = copyBytes(key);
    return this.load({ start, end: nextUserKey(start) }, false, isAdmitted).then((loaded) =>
      this.isUnchanged(loaded) ? loaded.get(start) : this.state.disk().get(this.cf, start),
    );
  }

  /** Counts a missed get. Returns true once for a run of them in ascending order, as a scan of transactions has. */
  private beginsScan(key: Uint8Array): boolean {
    this.ascendingMisses = compareBytes(this.lastMissed, key) < 0 ? this.ascendingMisses + 1 : 0;
    this.lastMissed = copyBytes(key);
    return this.ascendingMisses === MISSES_OF_A_SCAN;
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

  /** Then a read-ahead costs more than the gets that it saves, unless the table keeps its page. */
  private get hasManyOldValues(): boolean {
    return this.forecast.oldRecords > 2 * this.forecast.records;
  }

  private get wasLastPageWellUsed(): boolean {
    return this.loaded !== undefined && this.loaded.reads >= Math.max(KEY_ENTRIES, this.loaded.count / 2);
  }

  /** @param isAdmitted whether the table may take the page */
  private async load(span: Span, isDescending: boolean, isAdmitted: boolean): Promise<TablePage> {
    const { family, state } = this;
    const missed = family.pages[family.find(span, isDescending)]!;
    const canFill = isAdmitted && missed.isGap && this.isUnchanged(missed);
    const isScan = !isOfOneKey(span) || this.ascendingMisses >= MISSES_OF_A_SCAN;
    this.loadEntries = Math.min(LOAD_ENTRIES_MAX, this.entriesToLoad(span, isScan, canFill));
    // Beyond the span, the disk may have to skip many deleted entries. That pays only for a page of the table, which
    // must end with its gap, and for a request that reads one key after the other.
    const readsAhead = (this.loaded !== undefined || isScan) && isOfOneKey(span);
    const { start, end } = canFill ? missed : readsAhead ? ALL_KEYS : span;
    const exact = isDescending ? { start, end: span.end } : { start: span.start, end };
    const isWidened = canFill && !isDescending && this.cf === 'write';
    let page = await this.read(isWidened ? withNewerVersions(exact, missed) : exact, isDescending);
    if (!page.isFirstOf(span, isDescending)) page = await this.read(exact, isDescending);
    // A long scan must not displace what other requests read often.
    const isLongScan = this.loadEntries === LOAD_ENTRIES_MAX || page.liveBytes >= LOAD_BYTES_MAX;
    if (canFill && (!isLongScan || state.table.hasRoomFor(page))) state.table.fill(family, page, state.version);
    this.loadedEntries += page.count;
    return (this.loaded = page);
  }

  private entriesToLoad(span: Span, isScan: boolean, canFill: boolean): number {
    const entriesMin = this.cf === 'default' ? VALUE_ENTRIES : isOfOneKey(span) ? KEY_ENTRIES : SCAN_ENTRIES;
    if (isScan && canFill && this.hasManyOldValues) return OLD_VERSIONS_ENTRIES;
    // A page that the table does not take ends with its request. Growing loads would read twice what a scan needs.
    const announced = isScan && !canFill ? this.forecast.entries - this.loadedEntries : 0;
    const grown = this.wasLastPageWellUsed ? 2 * this.loaded!.count : 0;
    return Math.max(entriesMin, announced > 0 ? announced : grown);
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
        if (bytes >= LOAD_BYTES_MAX) cover('a load of the table reached its limit of bytes');
        if (entries.length === LOAD_ENTRIES_MAX) cover('a load of the table reached its limit of entries');
        if (isDescending) start = entry.key;
        else end = nextUserKey(entry.key);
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
  const widened = intersection({ start: start.slice(0, -UINT64_BYTES), end }, gap);
  return { start: widened.start!, end: widened.end };
}

/** Whether a span looks like a `versionRange`. A wrong guess only changes how much is loaded. */
function isOfOneKey({ start, end }: Span): boolean {
  return (
    end?.length === start.length + 1 && equalBytes(start.subarray(0, -UINT64_BYTES), end.subarray(0, -UINT64_BYTES - 1))
  );
}
