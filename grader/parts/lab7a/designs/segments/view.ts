/** A snapshot: one version of the index, and a pin on the segments to which it points. */
import { EMPTY_BYTES, copyBytes } from '#kit/bytes';
import { columnFamilyEnd, decodeColumnFamilyKey, encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { Files } from '#kit/design/files';
import type { OrderedMap } from '#kit/design/ordered-map';
import type { IteratorRange } from '#kit/engine';
import type { BackendCursor, BackendView } from '#kit/engines/engine-backend';

import type { ValueCache } from './cache';
import type { Cleaner } from './cleaner';
import { type Entry, readValue } from './format';

export class View implements BackendView {
  private readonly unpin: () => void;
  /** The view itself until it is closed, and its reads in flight. */
  private users = 1;

  constructor(
    private readonly files: Files,
    private readonly index: OrderedMap<Entry>,
    private readonly cache: ValueCache,
    cleaner: Cleaner,
  ) {
    this.unpin = cleaner.pin();
  }

  get(cf: string, key: Uint8Array): Promise<Uint8Array> | undefined {
    const entry = this.index.get(encodeColumnFamilyKey(cf, key));
    return entry && this.load(entry);
  }

  cursor(cf: string, { start, end, isDescending }: IteratorRange): BackendCursor {
    const entries = this.index.entries({
      start: encodeColumnFamilyKey(cf, start ?? EMPTY_BYTES),
      end: end === undefined ? columnFamilyEnd(cf) : encodeColumnFamilyKey(cf, end),
      isDescending,
    });
    let due = entries.next().value;
    const next = async () => {
      if (due === undefined) return undefined;
      const found = { key: decodeColumnFamilyKey(due[0]), value: await this.load(due[1]) };
      // Advance only now, so that a failed read is tried again.
      due = entries.next().value;
      return found;
    };
    return { next, close: () => undefined };
  }

  close(): void {
    this.leave();
  }

  private async load(entry: Entry): Promise<Uint8Array> {
    this.users++;
    try {
      const value = this.cache.get(entry) ?? (await readValue(this.files, entry));
      this.cache.add(entry, value);
      return copyBytes(value);
    } finally {
      this.leave();
    }
  }

  private leave(): void {
    if (--this.users === 0) this.unpin();
  }
}
