/**
 * The segments and their index. There is no manifest, because the names say everything:
 *
 * - A segment with a hint is sealed. It was synced before the hint got its name.
 * - The newest segment, if it has no hint, was active. Its end can be torn.
 * - Any other segment was cleaned, and is garbage.
 *
 * The newest segment is never removed, so no number is used twice.
 */
import type { Files } from '#kit/design/files';
import { OrderedMap } from '#kit/design/ordered-map';

import type { Change, Entry } from './format';
import { decodeHint, encodeFrame, encodeHint, entriesOf, hintName, scanSegment, segmentName } from './format';

const NEW_HINT = 'hint.tmp';
const MIN_SEGMENT_BYTES = 2048;
const MAX_SEGMENT_BYTES = 4 << 20;

export interface Segment {
  readonly id: number;
  readonly entries: Entry[];
  /** The size of the segment, and of its hint if it has one. */
  bytes: number;
}

/** About how many bytes an entry takes in its segment and in the hint. */
const costOf = (entry: Entry): number => 2 * entry.key.length + entry.size + 12;

export class SegmentLog {
  index = OrderedMap.empty<Entry>();
  /** The cost of the entries in the index. */
  liveBytes = 0;
  /** The oldest comes first. */
  readonly sealed: Segment[] = [];
  active: Segment = { id: 0, entries: [], bytes: 0 };

  private constructor(private readonly files: Files) {}

  static async open(files: Files): Promise<SegmentLog> {
    // If just the process has ended, we can see names that are not durable yet.
    await files.syncDirectory();
    const sizes = new Map((await files.list()).map(({ name, size }) => [name, size]));
    if (sizes.has(NEW_HINT)) {
      await files.remove(NEW_HINT);
      await files.syncDirectory();
    }
    const ids = [...sizes.keys()].filter((name) => name.endsWith('.seg')).map((name) => parseInt(name, 10));
    ids.sort((left, right) => left - right);
    const newest = ids.at(-1) ?? 0;
    const log = new SegmentLog(files);
    for (const id of ids) {
      const bytes = sizes.get(segmentName(id))!;
      const hintBytes = sizes.get(hintName(id));
      if (hintBytes !== undefined) {
        const segment: Segment = { id, entries: [], bytes: bytes + hintBytes };
        log.apply(segment, decodeHint(id, await files.read(hintName(id), 0, hintBytes)));
        log.sealed.push(segment);
      } else if (id === newest) {
        // We never append behind a torn frame. The hint leaves it out.
        log.active = { id, entries: [], bytes };
        log.apply(log.active, await scanSegment(files, id, bytes));
        await log.seal();
      } else await files.remove(segmentName(id));
    }
    await log.begin(newest + 1);
    return log;
  }

  get totalBytes(): number {
    return this.sealed.reduce((sum, segment) => sum + segment.bytes, this.active.bytes);
  }

  /** Appends the changes as one frame, and shows them in the index. */
  async append(changes: readonly Change[], sync: boolean): Promise<void> {
    const { id, bytes: offset } = this.active;
    const frame = encodeFrame(id, offset, changes);
    await this.files.write(segmentName(id), offset, frame);
    this.active.bytes += frame.length;
    if (sync) await this.sync();
    this.apply(this.active, entriesOf(id, offset, frame));
    if (this.active.bytes >= Math.min(MAX_SEGMENT_BYTES, Math.max(MIN_SEGMENT_BYTES, this.liveBytes / 4))) {
      await this.seal();
      await this.begin(id + 1);
    }
  }

  /** Makes all frames durable. Those in sealed segments already are. */
  async sync(): Promise<void> {
    await this.files.sync(segmentName(this.active.id));
  }

  /** Gives the active segment its hint. The rename is the commit point. */
  async seal(): Promise<void> {
    await this.sync();
    const hint = encodeHint(this.active.entries);
    await this.files.create(NEW_HINT);
    await this.files.write(NEW_HINT, 0, hint);
    await this.files.sync(NEW_HINT);
    await this.files.rename(NEW_HINT, hintName(this.active.id));
    await this.files.syncDirectory();
    this.sealed.push({ ...this.active, bytes: this.active.bytes + hint.length });
  }

  private async begin(id: number): Promise<void> {
    await this.files.create(segmentName(id));
    await this.files.syncDirectory();
    this.active = { id, entries: [], bytes: 0 };
  }

  private apply(segment: Segment, entries: readonly Entry[]): void {
    for (const entry of entries) {
      segment.entries.push(entry);
      const old = this.index.get(entry.key);
      if (old !== undefined) this.liveBytes -= costOf(old);
      if (entry.size > 0) this.liveBytes += costOf(entry);
      this.index = entry.size > 0 ? this.index.set(entry.key, entry) : this.index.delete(entry.key);
    }
  }
}
