import { copyBytes, toHex } from '#kit/bytes';
import { nextUserKey } from '#kit/mvcc/keys';

import type { RowReader } from './plan-node';

/** The cache starts again when it has this size. An entry counts with its key, its value and a fixed overhead. */
const BYTES_MAX = 16 * 1024 * 1024;
const ENTRY_BYTES = 100;

/**
 * Remembers the single keys that the index joins and correlated subqueries of one statement have read. They read for
 * each outer row, and many outer rows often lead to the same key. The snapshot does not change during a statement, so a
 * value stays valid unless the transaction itself writes the key.
 */
export class LookupCache {
  /** The values by hexadecimal key. `undefined` means that the key does not exist. */
  private readonly values = new Map<string, Uint8Array | undefined>();
  private bytes = 0;

  /** A reader that answers `batchGet` from this cache if it can, and passes everything else to `reader`. */
  inFrontOf(reader: RowReader): RowReader {
    return {
      batchGet: (keys) => this.batchGet(reader, keys),
      scanPage: (range) => reader.scanPage(range),
      scanPageBack: (range) => reader.scanPageBack(range),
      lock: (...words) => reader.lock(...words),
      protect: (range) => reader.protect(range),
      compute: (computation) => reader.compute(computation),
      byRegion: (ranges) => reader.byRegion(ranges),
      hasWritten: (ranges) => reader.hasWritten(ranges),
    };
  }

  private async batchGet(reader: RowReader, keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    if (reader.hasWritten(keys.map((start) => ({ start, end: nextUserKey(start) })))) return reader.batchGet(keys);
    const names = keys.map(toHex);
    const found = names.map((name) => this.values.get(name));
    const missing = names.flatMap((name, i) => (this.values.has(name) ? [] : [i]));
    if (missing.length === 0) return found;
    const read = await reader.batchGet(missing.map((i) => keys[i]!));
    for (const [j, i] of missing.entries()) this.remember(names[i]!, (found[i] = read[j]));
    return found;
  }

  private remember(name: string, value: Uint8Array | undefined): void {
    const bytes = ENTRY_BYTES + name.length + (value?.length ?? 0);
    if (bytes > BYTES_MAX) return;
    if (this.bytes + bytes > BYTES_MAX) {
      this.values.clear();
      this.bytes = 0;
    }
    // Copy the value, because it can be a small part of a large message.
    this.values.set(name, value && copyBytes(value));
    this.bytes += bytes;
  }
}
