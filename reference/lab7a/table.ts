import type { Files } from '#kit/design/files';

import type { BlockCache } from './block-cache';
import { mayContain } from './bloom-filter';
import { Decoder, type Entry } from './encoding';
import { Framing } from './frame';
import { type ScanRange, isInRange } from './merge';
import {
  type BlockHandle,
  type IndexBlock,
  type TableInfo,
  decodeIndexBlock,
  findBlock,
} from './table-format';

/** Reads a table. Every block is verified when it comes from the disk. */
export class Table {
  /**
   * The number of users: the current set of tables, and each snapshot. The file is removed when the
   * last one leaves.
   */
  references: number;
  private readonly framing: Framing;
  private partitions: readonly BlockHandle[];

  private constructor(
    private readonly files: Files,
    private readonly cache: BlockCache,
    readonly info: TableInfo,
  ) {
    this.references = 1;
    this.framing = new Framing(info.name);
    this.partitions = [];
  }

  /** Reads the top index. The caller has the first reference. */
  static async open(files: Files, cache: BlockCache, info: TableInfo): Promise<Table> {
    const table = new Table(files, cache, info);
    table.partitions = decodeIndexBlock(
      await table.readBlock(info.indexOffset, info.size - info.indexOffset),
    ).handles;
    return table;
  }

  /** The entry of `key`, which can be a tombstone. `hash` is `hashKey(key)`. */
  async get(key: Uint8Array, hash: number): Promise<Entry | undefined> {
    const partition = this.partitions[findBlock(this.partitions, key)];
    if (partition === undefined) return undefined;
    const { filter, handles } = await this.loadPartition(partition);
    if (!mayContain(filter, hash)) return undefined;
    return new Decoder(await this.loadData(handles[findBlock(handles, key)]!)).find(key);
  }

  /**
   * The entries of a range, in chunks. Most scans are short, so the first block comes through the
   * cache. Later reads double in size up to `readAheadBytes`, and bypass the cache: a long scan
   * would evict everything else.
   */
  async *scan(range: ScanRange, readAheadBytes: number): AsyncGenerator<Entry[], void> {
    let wantedBytes = 0;
    for (const partition of overlapping(this.partitions, range)) {
      const remaining = overlapping((await this.loadPartition(partition)).handles, range);
      while (remaining.length > 0) {
        const handles = takeBlocks(remaining, wantedBytes);
        const payloads =
          wantedBytes === 0 ? [await this.loadData(handles[0]!)] : await this.readAdjacent(handles);
        wantedBytes = Math.max(1, Math.min(readAheadBytes, 2 * (wantedBytes + handles[0]!.size)));
        for (const payload of payloads) {
          const entries = new Decoder(payload).entries().filter(({ key }) => isInRange(key, range));
          yield range.isDescending ? entries.reverse() : entries;
        }
      }
    }
  }

  private loadPartition(handle: BlockHandle): Promise<IndexBlock> {
    return this.cache.load(handle, async () =>
      decodeIndexBlock(await this.readBlock(handle.offset, handle.size)),
    );
  }

  private loadData(handle: BlockHandle): Promise<Uint8Array> {
    return this.cache.load(handle, () => this.readBlock(handle.offset, handle.size));
  }

  private async readBlock(offset: number, size: number): Promise<Uint8Array> {
    return this.framing.read(await this.files.read(this.info.name, offset, size));
  }

  /** Reads adjacent blocks with one call. The handles can be ascending or descending. */
  private async readAdjacent(handles: readonly BlockHandle[]): Promise<Uint8Array[]> {
    const start = Math.min(handles[0]!.offset, handles.at(-1)!.offset);
    const length = handles.reduce((sum, { size }) => sum + size, 0);
    const bytes = await this.files.read(this.info.name, start, length);
    return handles.map(({ offset }) => this.framing.read(bytes, offset - start));
  }
}

/** The blocks that can have keys of `range`, in its order. */
function overlapping(handles: readonly BlockHandle[], range: ScanRange): BlockHandle[] {
  const found = handles.slice(findBlock(handles, range.start), findBlock(handles, range.end) + 1);
  return range.isDescending ? found.reverse() : found;
}

/** Removes the first block from `handles`, and as many more as fit into `bytesMax`. */
function takeBlocks(handles: BlockHandle[], bytesMax: number): BlockHandle[] {
  let [count, bytes] = [1, handles[0]!.size];
  while (count < handles.length && bytes + handles[count]!.size <= bytesMax) {
    bytes += handles[count++]!.size;
  }
  return handles.splice(0, count);
}
