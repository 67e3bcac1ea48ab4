import { compareBytes, copyBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';

/** The deleted keys of one column family that LevelDB may still have in its files. */
export interface Garbage {
  /** The first and the last of the keys. */
  first: Uint8Array;
  last: Uint8Array;
  /** An estimate of the bytes of these keys and their values. */
  bytes: number;
}

/** After a value of `n` bytes, `SAMPLED_BYTES / n` deletes are assumed to have that size, but at most `SKIPPED_MAX`. */
const SAMPLED_BYTES = 64 * 1024;
const SKIPPED_MAX = 15;

/** No more values are read for one batch after this many bytes, because the reads delay the write. */
const READ_BYTES_MAX = 16 * 1024 * 1024;

/** Estimates how many bytes were deleted, and where. A delete does not name its size, so some values are read. */
export class GarbageEstimate {
  readonly families = new Map<string, Garbage>();
  private readonly samples = new Map<string, { bytes: number; skips: number }>();

  /** @param valueBytes the size of a stored value; 0 if there is none */
  constructor(private readonly valueBytes: (cf: string, key: Uint8Array) => number) {}

  /** Call it before the batch is written. @returns whether the batch deletes anything */
  count(batch: WriteBatch): boolean {
    const deleted = new Map<string, Garbage>();
    let readBytes = 0;
    for (const { type, cf, key } of batch) {
      if (type !== 'delete') continue;
      let sample = this.samples.get(cf);
      if (sample === undefined || (sample.skips-- <= 0 && readBytes < READ_BYTES_MAX)) {
        const bytes = this.valueBytes(cf, key);
        sample = { bytes, skips: Math.min(SKIPPED_MAX, Math.floor(SAMPLED_BYTES / (bytes + 1))) };
        this.samples.set(cf, sample);
        readBytes += bytes;
      }
      merge(deleted, cf, { first: key, last: key, bytes: key.length + sample.bytes });
    }
    for (const [cf, { first, last, bytes }] of deleted)
      this.add(cf, { first: copyBytes(first), last: copyBytes(last), bytes });
    return deleted.size > 0;
  }

  add(cf: string, garbage: Garbage): void {
    merge(this.families, cf, garbage);
  }

  /** Makes the next delete of each column family read its value, because it may be unlike the earlier ones. */
  forgetSamples(): void {
    this.samples.clear();
  }
}

function merge(families: Map<string, Garbage>, cf: string, more: Garbage): void {
  const garbage = families.get(cf);
  if (garbage === undefined) return void families.set(cf, more);
  if (compareBytes(more.first, garbage.first) < 0) garbage.first = more.first;
  if (compareBytes(more.last, garbage.last) > 0) garbage.last = more.last;
  garbage.bytes += more.bytes;
}
