import type { BlockHandle } from './table-format';

/**
 * Keeps recently used blocks. It approximates LRU with two generations of half the capacity each: a
 * block that is used enters the young one. When that is full, it becomes the old one, and the old
 * one is dropped.
 */
export class BlockCache {
  private young: Map<BlockHandle, unknown>;
  private old: Map<BlockHandle, unknown>;
  private youngBytes: number;

  constructor(private readonly capacityBytes: number) {
    this.young = new Map();
    this.old = new Map();
    this.youngBytes = 0;
  }

  /**
   * The cached block of `handle`, or else the result of `read`. A handle must always be read as the
   * same type.
   */
  async load<Block>(handle: BlockHandle, read: () => Promise<Block>): Promise<Block> {
    const block =
      ((this.young.get(handle) ?? this.old.get(handle)) as Block | undefined) ?? (await read());
    if (!this.young.has(handle)) this.admit(handle, block);
    return block;
  }

  private admit(handle: BlockHandle, block: unknown): void {
    const generationBytes = this.capacityBytes / 2;
    if (handle.size > generationBytes) return;
    if (this.youngBytes + handle.size > generationBytes) {
      this.old = this.young;
      this.young = new Map();
      this.youngBytes = 0;
    }
    this.young.set(handle, block);
    this.youngBytes += handle.size;
  }
}
