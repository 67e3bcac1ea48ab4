/** Decides where records go, and when their blocks can be used again. One call of `write` or `close` runs at a time. */
import type { Files } from '#kit/design/files';
import { OrderedMap } from '#kit/design/ordered-map';

import { HEADER_BYTES, HEAP, type Slot, blockSize, encodeRecord, freeHeader, newSlot, scanHeap } from './blocks';
import { FreeList } from './free-list';
import { Journal, type Patch } from './journal';
import { damaged } from './words';

const SLACK_BYTES = 2048;
const MAX_LOG_BYTES = 4 << 20;

/** A put has the body of its record. A deletion has none. */
export interface Change {
  readonly key: Uint8Array;
  readonly body: Uint8Array | undefined;
}

export class Store {
  index = OrderedMap.empty<Slot>();
  /** Counts the batches since the start. */
  version = 0;
  /** The number of readers of each version. */
  private readonly readers = new Map<number, number>();
  /** Replaced records, with the first version that lacks them. On disk they are free, but their bodies are intact. */
  private readonly ghosts = new Map<Slot, number>();
  private unwritten: Slot[] = [];

  private constructor(
    readonly files: Files,
    private readonly memoryBytes: number,
    private readonly journal: Journal,
    private readonly space: FreeList,
  ) {}

  static async open(files: Files, memoryBytes: number): Promise<Store> {
    const journal = await Journal.open(files);
    const store = new Store(files, memoryBytes, journal, new FreeList(journal.checkpointEnd));
    for await (const { offset, size, slot } of scanHeap(files, journal.checkpointEnd)) {
      if (slot === undefined) store.space.release(offset, size);
      else store.index = store.index.set(slot.key, slot);
    }
    return store;
  }

  /** Keeps the records of a version readable until `unpin`. */
  pin(version: number): void {
    this.readers.set(version, (this.readers.get(version) ?? 0) + 1);
  }

  unpin(version: number): void {
    const count = this.readers.get(version) ?? 0;
    if (count > 1) this.readers.set(version, count - 1);
    else this.readers.delete(version);
  }

  async write(changes: readonly Change[], sync: boolean): Promise<void> {
    const version = this.version + 1;
    const patches: Patch[] = [];
    const replaced: Slot[] = [];
    let { index } = this;
    this.releaseGhosts();
    for (const { key, body } of changes) {
      const old = index.get(key);
      if (old !== undefined) {
        patches.push({ offset: old.offset, bytes: freeHeader(blockSize(old.bodyLength)) });
        replaced.push(old);
      }
      if (body === undefined) index = index.delete(key);
      else {
        const slot = newSlot(key, body, this.place(encodeRecord(key.length, body), patches), version);
        this.holdInMemory(slot, body);
        index = index.set(key, slot);
      }
    }
    if (patches.length > 0) await this.journal.append(patches, this.space.end);
    if (sync) await this.journal.sync();
    this.index = index;
    this.version = version;
    for (const slot of replaced) this.ghosts.set(slot, version);

    await this.keepLimits();
    this.releaseGhosts();
    if (this.space.freeBytes > this.space.usedBytes + SLACK_BYTES) await this.vacuum();
  }

  /** Leaves an empty log, so that nobody can mistake damage for a torn record. */
  async close(): Promise<void> {
    this.releaseGhosts();
    await this.checkpoint(0);
  }

  /** Finds a place for the block, and adds the patches that put it there. */
  private place(block: Uint8Array, patches: Patch[]): number {
    const { offset, rest } = this.space.allocate(block.length);
    patches.push({ offset, bytes: block });
    if (rest > 0) patches.push({ offset: offset + block.length, bytes: freeHeader(rest) });
    return offset;
  }

  private holdInMemory(slot: Slot, body: Uint8Array): void {
    slot.unwritten = body;
    this.unwritten.push(slot);
  }

  private releaseGhosts(): void {
    const versions = [...this.readers.keys()];
    for (const [slot, died] of this.ghosts) {
      if (versions.some((version) => slot.born <= version && version < died)) continue;
      this.space.release(slot.offset, blockSize(slot.bodyLength));
      this.ghosts.delete(slot);
    }
  }

  private async keepLimits(): Promise<void> {
    const logBytes = Math.min(MAX_LOG_BYTES, Math.max(SLACK_BYTES, this.space.usedBytes / 2));
    if (this.journal.position > logBytes) await this.checkpoint(logBytes);
    // A pending value is in memory twice: in its patch and in its slot.
    else if (2 * this.journal.pendingBytes > this.memoryBytes) await this.writeBack();
  }

  private async writeBack(): Promise<void> {
    await this.journal.writeBack();
    for (const slot of this.unwritten) slot.unwritten = undefined;
    this.unwritten = [];
  }

  private async checkpoint(keepBytes: number): Promise<void> {
    await this.writeBack();
    await this.journal.checkpoint(this.space.end, keepBytes);
  }

  /** Slides all blocks to the front. They are copied as they are: a ghost stays free, and damage stays visible. */
  private async vacuum(): Promise<void> {
    await this.writeBack();
    const slots = [...this.ghosts.keys(), ...Array.from(this.index.entries(), ([, slot]) => slot)];
    let packed = 0;
    for (const slot of slots.sort((left, right) => left.offset - right.offset)) {
      const size = blockSize(slot.bodyLength);
      if (slot.offset > packed) {
        const block = await this.files.read(HEAP, slot.offset, size);
        if (block.length < size) throw damaged('the heap ends too early');
        const patches: Patch[] = [];
        // The block joins the hole before it, and then goes to the start of that hole.
        this.space.release(slot.offset, size);
        const offset = this.place(block, patches);
        await this.journal.append(patches, this.space.end);
        slot.offset = offset;
        this.holdInMemory(slot, block.subarray(HEADER_BYTES, HEADER_BYTES + slot.bodyLength));
        await this.keepLimits();
      }
      packed += size;
    }
    await this.checkpoint(0);
  }
}
