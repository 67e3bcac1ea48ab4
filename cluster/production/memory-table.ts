import { cover } from '#cluster/coverage';
import { EMPTY_BYTES, compareBytes, equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';

import { type Span, TablePage, isBefore } from './table-page';

/** A page with more bytes of keys and values is split. An entry that is larger by itself stays on the disk. */
const PAGE_BYTES_MAX = 16 * 1024;

/** A full table takes the page of one in this many misses. */
const MISSES_PER_ADMISSION = 8;

/** The pages and gaps of one column family, in the order of their keys. Together they cover all keys. */
export class PageList {
  pages = [new TablePage(EMPTY_BYTES, undefined, 0, true)];
  /** The number of gets that have found no page. */
  missedGets = 0;
  /** The result of the last search. Most lookups are near the one before. */
  private last = 0;

  /** The position of the page or gap in which a scan of `span` begins. */
  find(span: Span, isDescending = false): number {
    const { pages } = this;
    if (pages[this.last]?.isFirstOf(span, isDescending) === true) return this.last;
    let low = 1;
    for (let high = pages.length; low < high;) {
      const middle = (low + high) >> 1;
      const { start } = pages[middle]!;
      if (isDescending ? isBefore(start, span.end) : compareBytes(start, span.start) <= 0) low = middle + 1;
      else high = middle;
    }
    return (this.last = low - 1);
  }
}

/**
 * An ordered cache of the newest data of a store, bounded in bytes. It keeps whole ranges of keys, so it also knows
 * which keys do not exist. Reads add pages (`TableReader`), and writes keep them current. The oldest page is
 * evicted first, but one that was read meanwhile gets a second chance.
 *
 * Each batch gets the next **version**. A page has no old entries; it only knows the version of its last change. So a
 * snapshot can use the pages that have not changed since its own version.
 */
export class MemoryTable {
  /** The newest version up to which the disk has completed all batches. */
  stableVersion = 0;
  private version = 0;
  private writesInFlight = 0;
  private usedBytes = 0;
  private misses = 0;
  private readonly pageBytesMax: number;
  private readonly families = new Map<string, PageList>(DATA_COLUMN_FAMILIES.map((cf) => [cf, new PageList()]));
  private readonly resident = new Map<TablePage, PageList>();
  /** Yields the oldest page of `resident`. A new iterator for each eviction would step over all deleted entries. */
  private oldest = this.resident.entries();

  constructor(private readonly capacityBytes: number) {
    this.pageBytesMax = Math.min(PAGE_BYTES_MAX, capacityBytes / 16);
  }

  get memoryBytes(): number {
    return this.usedBytes;
  }

  get isFull(): boolean {
    return this.usedBytes > 0.9 * this.capacityBytes;
  }

  /** `undefined` for a column family that the table does not cache. */
  familyOf(cf: string): PageList | undefined {
    return this.families.get(cf);
  }

  /** Applies a batch that the disk is about to write. No snapshot uses the changed pages before `endWrite`. */
  beginWrite(operations: readonly WriteOperation[]): void {
    this.version++;
    this.writesInFlight++;
    for (const operation of operations) this.apply(this.families.get(operation.cf)!, operation);
    this.evict();
  }

  /** @param isWritten false if the write has failed. Then the content of the disk is unknown */
  endWrite(isWritten: boolean): void {
    if (!isWritten) this.clear();
    if (--this.writesInFlight === 0) this.stableVersion = this.version;
  }

  private apply(family: PageList, operation: WriteOperation): void {
    const { key } = operation;
    const value = operation.type === 'put' ? operation.value : undefined;
    const position = family.find({ start: key, end: undefined });
    const page = family.pages[position]!;
    if (page.isGap) return void (page.changedAt = this.version);
    // Concurrent batches take effect in any order, so the table cannot know the result of two that touch one page.
    const isContended = page.changedAt > this.stableVersion && page.changedAt < this.version;
    if (isContended || (value?.length ?? 0) > this.pageBytesMax) return this.drop(family, position, this.version);

    this.usedBytes -= page.memoryBytes;
    page.changedAt = this.version;
    page.set(key, value);
    const upper = page.liveBytes > this.pageBytesMax && page.count > 1 ? page.split() : undefined;
    this.usedBytes += page.memoryBytes;
    if (upper === undefined) return this.mergeIfEmpty(family, position);
    cover('a page of the table was split');
    family.pages.splice(position + 1, 0, upper);
    this.add(family, upper);
  }

  /** Puts a page that a snapshot of `version` has read into its gap, unless a later write has touched the gap. */
  fill(family: PageList, page: TablePage, version: number): void {
    let position = family.find(page);
    const gap = family.pages[position]!;
    if (!gap.isGap || gap.changedAt > version || !gap.isFirstOf(page, true)) return;
    cover('a page was loaded into the table');
    page.changedAt = gap.changedAt;
    const pieces = [page];
    if (page.end !== undefined && isBefore(page.end, gap.end))
      pieces.push(new TablePage(page.end, gap.end, gap.changedAt, true));
    if (equalBytes(gap.start, page.start)) family.pages.splice(position, 1, ...pieces);
    else {
      gap.end = page.start;
      family.pages.splice(++position, 0, ...pieces);
    }
    this.add(family, page);
    this.mergeIfEmpty(family, position);
    this.evict();
  }

  /**
   * Whether a miss should add a page. If the data are much larger than the table, most pages are evicted before their
   * second use, and adding them only costs time. A range that is read often still gets in soon.
   */
  admits(): boolean {
    return !this.isFull || ++this.misses % MISSES_PER_ADMISSION === 0;
  }

  /** Whether a page fits in without an eviction. */
  hasRoomFor(page: TablePage): boolean {
    return this.usedBytes + page.memoryBytes <= this.capacityBytes;
  }

  /** Gives the range of an empty page to a neighbour, so that no scan has to step over many empty pages. */
  private mergeIfEmpty({ pages }: PageList, position: number): void {
    const page = pages[position]!;
    if (page.count > 0) return;
    const [before, after] = [pages[position - 1], pages[position + 1]];
    const heir = before?.isGap === false ? before : after;
    if (heir === undefined || heir.isGap) return;
    if (heir === before) heir.end = page.end;
    else heir.start = page.start;
    heir.changedAt = Math.max(heir.changedAt, page.changedAt);
    pages.splice(position, 1);
    this.remove(page);
  }

  /** Replaces a page and the gaps beside it by one gap. The page itself stays valid for the snapshots that use it. */
  private drop({ pages }: PageList, position: number, changedAt: number): void {
    this.remove(pages[position]!);
    const first = pages[position - 1]?.isGap === true ? position - 1 : position;
    const last = pages[position + 1]?.isGap === true ? position + 1 : position;
    const newest = Math.max(changedAt, pages[first]!.changedAt, pages[last]!.changedAt);
    pages.splice(first, last - first + 1, new TablePage(pages[first]!.start, pages[last]!.end, newest, true));
  }

  private evict(): void {
    while (this.usedBytes > this.capacityBytes) {
      const [page, family] = this.oldest.next().value!;
      if (page.isReferenced) {
        page.isReferenced = false;
        this.resident.delete(page);
        this.resident.set(page, family);
        continue;
      }
      cover('a page was evicted from the table');
      this.drop(family, family.find(page), page.changedAt);
    }
  }

  private clear(): void {
    for (const family of this.families.values())
      family.pages = [new TablePage(EMPTY_BYTES, undefined, this.version, true)];
    this.resident.clear();
    this.usedBytes = 0;
  }

  private add(family: PageList, page: TablePage): void {
    this.resident.set(page, family);
    this.usedBytes += page.memoryBytes;
  }

  private remove(page: TablePage): void {
    this.resident.delete(page);
    this.usedBytes -= page.memoryBytes;
    // An iterator that stands still keeps all earlier storage of its map alive.
    if (this.usedBytes < this.capacityBytes / 2) this.oldest = this.resident.entries();
  }
}
