import { EMPTY_BYTES, copyBytes } from '#kit/bytes';
import type { Files } from '#kit/design/files';

import { buildFilter, hashKey } from './bloom-filter';
import type { Budget } from './budget';
import { Encoder, type Entry } from './encoding';
import { Framing } from './frame';
import type { MergeIterator } from './merge';
import { type BlockHandle, type TableInfo, encodeIndexBlock } from './table-format';

const BLOCKS_PER_PARTITION = 32;

/**
 * Writes one table as a stream: it holds one buffer and one partition, however large the table is.
 */
export class TableWriter {
  private readonly framing: Framing;
  /** The entries of the current data block. */
  private readonly block: Encoder;
  /** Complete blocks that are not in the file yet. */
  private readonly output: Encoder;
  private readonly partitions: BlockHandle[];
  /** The data blocks and the hashes of the keys of the current partition. */
  private handles: BlockHandle[];
  private hashes: number[];
  private lastKey: Uint8Array;
  private writtenBytes: number;

  constructor(
    private readonly files: Files,
    private readonly name: string,
    private readonly budget: Budget,
  ) {
    this.framing = new Framing(name);
    this.block = new Encoder();
    this.output = new Encoder();
    this.partitions = [];
    this.handles = [];
    this.hashes = [];
    this.lastKey = EMPTY_BYTES;
    this.writtenBytes = 0;
  }

  /**
   * Creates the file with the entries of `input`. Afterwards its content is durable, but its name
   * is not.
   */
  async write(input: MergeIterator, keepsTombstones: boolean): Promise<TableInfo> {
    await this.files.create(this.name);
    let [entries, tombstones] = [0, 0];
    for (;;) {
      const next = input.next();
      const entry = next instanceof Promise ? await next : next;
      if (entry === undefined) break;
      if (entry.value === undefined && !keepsTombstones) continue;
      entries++;
      if (entry.value === undefined) tombstones++;
      this.add(entry);
      if (this.output.size >= this.budget.writeBufferBytes) await this.writeOutput();
    }
    this.endDataBlock();
    this.endPartition();
    const topIndex = this.appendBlock(
      encodeIndexBlock({ filter: EMPTY_BYTES, handles: this.partitions }),
    );
    await this.writeOutput();
    await this.files.sync(this.name);
    return {
      name: this.name,
      size: this.writtenBytes,
      indexOffset: topIndex.offset,
      entries,
      tombstones,
    };
  }

  private add(entry: Entry): void {
    this.block.entry(entry);
    this.hashes.push(hashKey(entry.key));
    this.lastKey = entry.key;
    if (this.block.size >= this.budget.blockBytes) this.endDataBlock();
    if (this.handles.length === BLOCKS_PER_PARTITION) this.endPartition();
  }

  private endDataBlock(): void {
    if (this.block.size === 0) return;
    this.handles.push(this.appendBlock(this.block.bytes));
    this.block.clear();
  }

  private endPartition(): void {
    if (this.handles.length === 0) return;
    this.partitions.push(
      this.appendBlock(
        encodeIndexBlock({ filter: buildFilter(this.hashes), handles: this.handles }),
      ),
    );
    this.handles = [];
    this.hashes = [];
  }

  private appendBlock(payload: Uint8Array): BlockHandle {
    const start = this.output.size;
    this.framing.append(this.output, [payload]);
    // The key is a view of an input block. Without a copy, the handle would keep that whole block
    // in memory.
    return {
      lastKey: copyBytes(this.lastKey),
      offset: this.writtenBytes + start,
      size: this.output.size - start,
    };
  }

  private async writeOutput(): Promise<void> {
    await this.files.write(this.name, this.writtenBytes, this.output.bytes);
    this.writtenBytes += this.output.size;
    this.output.clear();
  }
}
