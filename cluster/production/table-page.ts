import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';

/** The keys from `start` on and before `end`; without `end`, all keys from `start` on. */
export interface Span {
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
}

/** The numbers per entry in `slots`. */
const SLOT = 3;

/** The memory of a page without entries, with its bounds and a gap beside it: an estimate for V8. */
const PAGE_BYTES = 1_024;
const SLOT_BYTES = 12 * SLOT;

/**
 * A range of one column family. A **page** has all entries of its range. A **gap** stands for a range that is only on
 * the disk, and has none.
 *
 * The entries are packed into one buffer, as in the slotted pages of a B-tree: a byte array per key and value would
 * need more memory than the data.
 */
export class TablePage implements Span {
  /** The reference bit of the eviction. */
  isReferenced = false;
  /** Counts searches and returned entries. */
  reads = 0;
  /** The bytes of all keys and values. */
  liveBytes = 0;
  private buffer = EMPTY_BYTES;
  private usedBytes = 0;
  /** For each entry, in the order of the keys: the offsets of its key, of its value, and of its end. */
  private slots: number[] = [];

  /** @param changedAt no write after this version of the table has touched the range */
  constructor(
    public start: Uint8Array,
    public end: Uint8Array | undefined,
    public changedAt: number,
    readonly isGap = false,
  ) {}

  /** A page with copies of `entries`, which are in ascending order. */
  static of({ start, end }: Span, changedAt: number, entries: readonly KeyValue[]): TablePage {
    const page = new TablePage(start, end, changedAt);
    for (const { key, value } of entries) page.liveBytes += key.length + value.length;
    page.buffer = new Uint8Array(page.liveBytes);
    for (const { key, value } of entries) {
      const offset = page.append(key, value);
      page.slots.push(offset, offset + key.length, page.usedBytes);
    }
    return page;
  }

  get count(): number {
    return this.slots.length / SLOT;
  }

  get memoryBytes(): number {
    return PAGE_BYTES + this.buffer.length + this.count * SLOT_BYTES;
  }

  /** Whether a scan of `span` begins in this page. */
  isFirstOf({ start, end }: Span, isDescending: boolean): boolean {
    if (!isDescending) return compareBytes(this.start, start) <= 0 && isBefore(start, this.end);
    return isBefore(this.start, end) && (this.end === undefined || (end !== undefined && !isBefore(this.end, end)));
  }

  /** The index of the first entry from `key` on; `count` if there is none. */
  search(key: Uint8Array): number {
    this.reads++;
    let low = 0;
    for (let high = this.count; low < high;) {
      const middle = (low + high) >> 1;
      if (this.compareAt(middle, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Compares the key of an entry with `key`, as `compareBytes` does. */
  compareAt(index: number, key: Uint8Array): number {
    const { buffer } = this;
    const offset = this.slots[SLOT * index]!;
    const length = this.slots[SLOT * index + 1]! - offset;
    for (let i = 0, shared = Math.min(length, key.length); i < shared; i++)
      if (buffer[offset + i] !== key[i]) return buffer[offset + i]! - key[i]!;
    return length - key.length;
  }

  /** A copy of the key's value. */
  get(key: Uint8Array): Uint8Array | undefined {
    const index = this.search(key);
    return this.hasAt(index, key) ? this.valueAt(index) : undefined;
  }

  /** A copy of an entry. */
  entryAt(index: number): KeyValue {
    this.reads++;
    return { key: this.keyAt(index), value: this.valueAt(index) };
  }

  keyAt(index: number): Uint8Array {
    return this.buffer.slice(this.slots[SLOT * index], this.slots[SLOT * index + 1]);
  }

  private valueAt(index: number): Uint8Array {
    return this.buffer.slice(this.slots[SLOT * index + 1], this.slots[SLOT * index + 2]);
  }

  private hasAt(index: number, key: Uint8Array): boolean {
    return index < this.count && this.compareAt(index, key) === 0;
  }

  /** Stores a copy of an entry, or deletes the key if there is no value. */
  set(key: Uint8Array, value: Uint8Array | undefined): void {
    const index = this.search(key);
    if (this.hasAt(index, key)) {
      const [offset, , end] = this.slots.splice(SLOT * index, SLOT);
      this.liveBytes -= end! - offset!;
    }
    if (value === undefined) return;
    const bytes = key.length + value.length;
    if (this.usedBytes + bytes > this.buffer.length) this.repack(bytes);
    const offset = this.append(key, value);
    this.slots.splice(SLOT * index, 0, offset, offset + key.length, this.usedBytes);
    this.liveBytes += bytes;
  }

  /** Moves the upper half of the entries to a new page, and returns it. */
  split(): TablePage {
    const middle = this.count >> 1;
    const upper = new TablePage(this.keyAt(middle), this.end, this.changedAt);
    upper.buffer = this.buffer;
    upper.slots = this.slots.splice(SLOT * middle);
    upper.isReferenced = this.isReferenced;
    this.end = upper.start;
    for (const half of [this, upper]) half.repack(0);
    return upper;
  }

  private append(key: Uint8Array, value: Uint8Array): number {
    const offset = this.usedBytes;
    this.buffer.set(key, offset);
    this.buffer.set(value, offset + key.length);
    this.usedBytes += key.length + value.length;
    return offset;
  }

  /** Copies the entries to a new buffer, with room for `neededBytes` more and for growth. */
  private repack(neededBytes: number): void {
    const { buffer: old, slots } = this;
    this.liveBytes = 0;
    for (let i = 0; i < slots.length; i += SLOT) this.liveBytes += slots[i + 2]! - slots[i]!;
    this.buffer = new Uint8Array(Math.ceil(1.5 * (this.liveBytes + neededBytes)));
    this.usedBytes = 0;
    for (let i = 0; i < slots.length; i += SLOT) {
      const shift = this.usedBytes - slots[i]!;
      this.buffer.set(old.subarray(slots[i], slots[i + 2]), this.usedBytes);
      for (let j = i; j < i + SLOT; j++) slots[j]! += shift;
      this.usedBytes = slots[i + 2]!;
    }
  }
}

/** Whether `key` is before `end`. Every key is before `undefined`. */
export function isBefore(key: Uint8Array, end: Uint8Array | undefined): boolean {
  return end === undefined || compareBytes(key, end) < 0;
}
