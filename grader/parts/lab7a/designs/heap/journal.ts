/**
 * Changes the heap atomically, by way of the redo log. Two rules make that safe:
 *
 * 1. A patch goes to the heap only when its record is durable in the log.
 * 2. A record is dropped only when its patches are durable in the heap.
 *
 * A record is: checksum, length of the rest; epoch, end of the heap, and per patch its offset, length and bytes.
 */
import { checksum } from '#kit/design/checksum';
import type { Files } from '#kit/design/files';

import { HEAP } from './blocks';
import { Control } from './control';
import { encodeWords, wordAt } from './words';

const REDO = 'redo';

export interface Patch {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

export class Journal {
  /** Where the next record goes. The file has records of older epochs from there on. */
  position = 0;
  /** The patches that are in the log, but not yet in the heap. */
  private pending: Patch[] = [];
  pendingBytes = 0;
  private isSynced = true;
  private logSize = 0;

  private constructor(
    private readonly files: Files,
    private readonly control: Control,
  ) {}

  /** Recovers the heap. Afterwards it is durable, and the log is empty. */
  static async open(files: Files): Promise<Journal> {
    const control = await Control.open(files, [HEAP, REDO]);
    const journal = new Journal(files, control);
    journal.logSize = (await files.list()).find((file) => file.name === REDO)?.size ?? 0;
    // If just the process has ended, the log has records that are not durable yet.
    await files.sync(REDO);
    const end = await journal.replay();
    // Even if no record was valid: there can be intact ones behind a torn one, and they must never count.
    await journal.checkpoint(end, 0);
    return journal;
  }

  get checkpointEnd(): number {
    return this.control.last.end;
  }

  /** Logs patches that belong together. After them, the heap ends at `end`. */
  async append(patches: readonly Patch[], end: number): Promise<void> {
    const record = new Uint8Array(patches.reduce((sum, patch) => sum + 8 + patch.bytes.length, 16));
    record.set(encodeWords(record.length - 8, this.control.last.epoch, end), 4);
    let at = 16;
    for (const { offset, bytes } of patches) {
      record.set(encodeWords(offset, bytes.length), at);
      record.set(bytes, at + 8);
      at += 8 + bytes.length;
    }
    record.set(encodeWords(checksum(record.subarray(8), this.position)));
    const position = this.position;
    this.position += record.length;
    this.logSize = Math.max(this.logSize, this.position);
    this.isSynced = false;
    await this.files.write(REDO, position, record);
    for (const patch of patches) this.pending.push(patch);
    this.pendingBytes += record.length;
  }

  async sync(): Promise<void> {
    if (!this.isSynced) await this.files.sync(REDO);
    this.isSynced = true;
  }

  /** Writes the pending patches to the heap, in their order. */
  async writeBack(): Promise<void> {
    await this.sync();
    for (const { offset, bytes } of this.pending) await this.files.write(HEAP, offset, bytes);
    this.pending = [];
    this.pendingBytes = 0;
  }

  /** Empties the log, and keeps at most `keepBytes` of its file for reuse. No patch may be pending. */
  async checkpoint(end: number, keepBytes: number): Promise<void> {
    await this.files.sync(HEAP);
    await this.control.advance(end);
    this.position = 0;
    await this.files.truncate(HEAP, end);
    if (this.logSize <= keepBytes) return;
    await this.files.truncate(REDO, keepBytes);
    this.logSize = keepBytes;
  }

  /** Applies the records up to the first invalid one. Doing that twice does no harm. Returns the end of the heap. */
  private async replay(): Promise<number> {
    let { end } = this.control.last;
    while (this.position + 8 <= this.logSize) {
      const head = await this.files.read(REDO, this.position, 8);
      const length = wordAt(head, 4);
      if (length < 8 || this.position + 8 + length > this.logSize) break;
      const rest = await this.files.read(REDO, this.position + 8, length);
      if (checksum(rest, this.position) !== wordAt(head, 0) || wordAt(rest, 0) !== this.control.last.epoch) break;
      end = wordAt(rest, 4);
      for (let at = 8; at < length; at += 8 + wordAt(rest, at + 4))
        await this.files.write(HEAP, wordAt(rest, at), rest.subarray(at + 8, at + 8 + wordAt(rest, at + 4)));
      this.position += 8 + length;
    }
    return end;
  }
}
