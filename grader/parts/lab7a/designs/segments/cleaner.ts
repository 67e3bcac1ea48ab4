/** Gives back the space of old values, one segment at a time. */
import type { Files } from '#kit/design/files';

import { type Change, hintName, readValue, segmentName } from './format';
import type { Segment, SegmentLog } from './segment-log';

const MAX_AMPLIFICATION = 1.5;
const SLACK_BYTES = 2048;
const MIN_SLICE_BYTES = 512;

/** The segments that were in the log when a reader began. */
interface Pin {
  readonly first: number;
  readonly last: number;
}

export class Cleaner {
  private readonly pins = new Set<Pin>();
  /** Segments that have left the log, but whose files a reader may still need. */
  private readonly retired = new Set<number>();

  constructor(
    private readonly files: Files,
    private readonly log: SegmentLog,
    private readonly sliceBytes: number,
  ) {}

  /** Keeps the files to which the current index points, until the returned function is called. */
  pin(): () => void {
    const { sealed, active } = this.log;
    const pin = { first: (sealed[0] ?? active).id, last: active.id };
    this.pins.add(pin);
    return () => void this.pins.delete(pin);
  }

  /** Cleans until the log is small enough, but makes at most one round. */
  async run(): Promise<void> {
    const { log } = this;
    await this.removeUnpinned();
    for (let left = log.sealed.length; left > 0 && this.hasTooMuchGarbage(); left--) {
      // Only in the oldest segment can we drop deletions: there is no older value that they must hide.
      const victim = log.sealed[0]!;
      await this.copyLiveValues(victim);
      // The copies must be durable, and so must the batches that made the other values obsolete.
      await log.sync();
      await this.files.remove(hintName(victim.id));
      // Segments must leave the log in their order, even after a power failure.
      await this.files.syncDirectory();
      log.sealed.shift();
      this.retired.add(victim.id);
      await this.removeUnpinned();
    }
  }

  async removeUnpinned(): Promise<void> {
    for (const id of this.retired) {
      if ([...this.pins].some((pin) => pin.first <= id && id <= pin.last)) continue;
      await this.files.remove(segmentName(id));
      this.retired.delete(id);
    }
  }

  private hasTooMuchGarbage(): boolean {
    return this.log.totalBytes > MAX_AMPLIFICATION * this.log.liveBytes + SLACK_BYTES;
  }

  private async copyLiveValues(victim: Segment): Promise<void> {
    let slice: Change[] = [];
    let bytes = 0;
    for (const entry of victim.entries) {
      if (this.log.index.get(entry.key) !== entry) continue;
      slice.push({ key: entry.key, value: await readValue(this.files, entry) });
      bytes += entry.key.length + entry.size;
      if (bytes < Math.max(MIN_SLICE_BYTES, this.sliceBytes)) continue;
      await this.log.append(slice, false);
      slice = [];
      bytes = 0;
    }
    if (slice.length > 0) await this.log.append(slice, false);
  }
}
