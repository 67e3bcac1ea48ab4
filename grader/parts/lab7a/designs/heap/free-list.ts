/** The unused parts of the heap. The list is only in memory: a start rebuilds it from the free blocks. */
export class FreeList {
  /** Sorted by offset. A hole touches neither another hole nor the end. */
  private readonly holes: { offset: number; size: number }[] = [];
  freeBytes = 0;

  constructor(public end: number) {}

  get usedBytes(): number {
    return this.end - this.freeBytes;
  }

  /** Takes the first hole that fits, or else extends the heap. `rest` is what remains of the hole. */
  allocate(size: number): { offset: number; rest: number } {
    const i = this.holes.findIndex((hole) => hole.size >= size);
    if (i < 0) {
      this.end += size;
      return { offset: this.end - size, rest: 0 };
    }
    const { offset } = this.holes[i]!;
    const rest = this.holes[i]!.size - size;
    this.holes.splice(i, 1, ...(rest > 0 ? [{ offset: offset + size, size: rest }] : []));
    this.freeBytes -= size;
    return { offset, rest };
  }

  release(offset: number, size: number): void {
    const { holes } = this;
    let i = holes.findLastIndex((hole) => hole.offset < offset) + 1;
    const hole = { offset, size };
    this.freeBytes += size;
    if (holes[i]?.offset === offset + size) hole.size += holes.splice(i, 1)[0]!.size;
    const before = holes[i - 1];
    if (before !== undefined && before.offset + before.size === offset) {
      hole.offset = before.offset;
      hole.size += before.size;
      holes.splice(--i, 1);
    }
    if (hole.offset + hole.size < this.end) holes.splice(i, 0, hole);
    else {
      this.end = hole.offset;
      this.freeBytes -= hole.size;
    }
  }
}
