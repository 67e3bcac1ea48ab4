import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { EngineIterator, IteratorRange, KeyValue } from '#kit/engine';
import type { MaybePromise } from '#kit/engines/engine-backend';
import { nextUserKey as nextKey } from '#kit/mvcc/keys';

/** The maximum number of entries and of bytes that one prefetch reads. Its last entry may exceed the byte limit. */
const WINDOW_ENTRIES_MAX = 128;
const WINDOW_BYTES = 64 * 1024;

/**
 * The number of entries to prefetch for each entry that the request has used since the last prefetch. Reading this many
 * entries costs as much as one round trip to LevelDB's threads. Prefetching more could be wasteful: unused entries are
 * mostly old versions, and a key can have thousands.
 */
const ENTRIES_PER_USE = 16;

/** Above this size, all windows are evicted. An entry counts with its bytes plus `OBJECT_BYTES` of overhead. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024;
const OBJECT_BYTES = 256;

/**
 * A prefetched key range, from `start` (inclusive) to `end` (exclusive), with all entries that the engine has in it.
 */
interface Window {
  readonly start: Uint8Array;
  /** `undefined` if the window reaches to the end of the keys. */
  readonly end: Uint8Array | undefined;
  /** In ascending order. */
  readonly entries: readonly KeyValue[];
}

/**
 * The ranges (windows) of one column family that a request has prefetched. Until they are evicted, no entry is read
 * twice, even if the request seeks backwards.
 */
export class ReadWindows {
  /** In ascending order, without overlaps. */
  private windows: Window[] = [];
  private keptBytes = 0;
  /** The prefetch in flight. Other reads wait for it, because it may contain their entries too. */
  private reading: Promise<void> | undefined;
  /** The number of entries used since the last prefetch. It starts high, so that the first window is large. */
  private uses = WINDOW_ENTRIES_MAX;
  private lastUsed: KeyValue | undefined;

  constructor(private readonly open: (range: IteratorRange) => EngineIterator) {}

  /** The first entry whose key is at or after `key`. */
  firstFrom(key: Uint8Array): MaybePromise<KeyValue | undefined> {
    const position = firstPosition(this.windows, ({ end }) => end === undefined || compareBytes(key, end) < 0);
    const window = this.windows[position];
    if (window === undefined || compareBytes(key, window.start) < 0)
      return this.read({ start: key, ...(window && { end: window.start }) }).then(() => this.firstFrom(key));
    const found = window.entries[firstPosition(window.entries, (entry) => compareBytes(entry.key, key) >= 0)];
    return found !== undefined || window.end === undefined ? this.use(found) : this.firstFrom(window.end);
  }

  /** The last entry whose key is before `key`; without a key, the last one of all. */
  lastBefore(key: Uint8Array | undefined): MaybePromise<KeyValue | undefined> {
    if (key?.length === 0) return undefined;
    const isAtOrAfter = (other: Uint8Array): boolean => key !== undefined && compareBytes(other, key) >= 0;
    const window = this.windows[firstPosition(this.windows, ({ start }) => isAtOrAfter(start)) - 1];
    if (window === undefined || (window.end !== undefined && !isAtOrAfter(window.end)))
      return this.read({ start: window?.end ?? EMPTY_BYTES, ...(key && { end: key }), isDescending: true }).then(() =>
        this.lastBefore(key),
      );
    const found = window.entries[firstPosition(window.entries, (entry) => isAtOrAfter(entry.key)) - 1];
    return found === undefined ? this.lastBefore(window.start) : this.use(found);
  }

  private use(entry: KeyValue | undefined): KeyValue | undefined {
    if (entry !== this.lastUsed) this.uses++;
    return (this.lastUsed = entry);
  }

  /** Reads the first entries of a gap between the windows, unless a window is being read already. */
  private read(gap: IteratorRange & { readonly start: Uint8Array }): Promise<void> {
    return (this.reading ??= this.windowIn(gap)
      .then((window) => this.keep(window))
      .finally(() => (this.reading = undefined)));
  }

  private async windowIn(gap: IteratorRange & { readonly start: Uint8Array }): Promise<Window> {
    const expected = Math.min(WINDOW_ENTRIES_MAX, ENTRIES_PER_USE * Math.max(1, this.uses));
    this.uses = 0;
    const { entries, isComplete } = await firstEntries(this.open({ ...gap, expected }), expected);
    const last = isComplete ? undefined : entries.at(-1)!.key;
    if (gap.isDescending === true) return { start: last ?? gap.start, end: gap.end, entries: entries.reverse() };
    return { start: gap.start, end: last === undefined ? gap.end : nextKey(last), entries };
  }

  private keep(window: Window): void {
    if (this.keptBytes > KEPT_BYTES_MAX) [this.windows, this.keptBytes] = [[], 0];
    this.keptBytes += window.entries.reduce((bytes, entry) => bytes + OBJECT_BYTES + sizeOf(entry), OBJECT_BYTES);
    const position = firstPosition(this.windows, ({ start }) => compareBytes(start, window.start) > 0);
    this.windows.splice(position, 0, window);
  }
}

/** The first entries of an iterator, and whether these are all. Closes it. */
async function firstEntries(
  iterator: EngineIterator,
  max: number,
): Promise<{ readonly entries: KeyValue[]; readonly isComplete: boolean }> {
  const entries: KeyValue[] = [];
  try {
    for (let bytes = 0; entries.length < max && bytes < WINDOW_BYTES; bytes += sizeOf(entries.at(-1)!)) {
      const entry = await iterator.next();
      if (entry === undefined) return { entries, isComplete: true };
      entries.push(entry);
    }
    return { entries, isComplete: false };
  } finally {
    iterator.close();
  }
}

function sizeOf({ key, value }: KeyValue): number {
  return key.length + value.length;
}

/**
 * Binary search: the position of the first item that fulfills `condition`, or the length if none does. All later items
 * must fulfill it too.
 */
function firstPosition<Item>(items: readonly Item[], condition: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (condition(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
