/** The free sectors of the file. Nothing of this is stored: `open` derives it from the tree. */

export interface Extent {
  at: number;
  sectors: number;
}

interface Retired extends Extent {
  born: number;
  died: number;
}

export class Space {
  /** The first sector after all that are in use. */
  end: number;
  readonly #free: Extent[] = [];
  #retired: Retired[] = [];
  readonly #pins = new Map<number, number>();

  constructor(first: number, used: Extent[]) {
    this.end = first;
    for (const { at, sectors } of used.sort((left, right) => left.at - right.at)) {
      if (at > this.end) this.#free.push({ at: this.end, sectors: at - this.end });
      this.end = at + sectors;
    }
  }

  /** Keeps the pages of this version of the tree. */
  pin(version: number): void {
    this.#pins.set(version, (this.#pins.get(version) ?? 0) + 1);
  }

  unpin(version: number): void {
    const count = this.#pins.get(version)! - 1;
    if (count === 0) this.#pins.delete(version);
    else this.#pins.set(version, count);
  }

  /** Returns the first sector of the first free extent that is large enough. */
  allocate(sectors: number): number {
    const index = this.#free.findIndex((extent) => extent.sectors >= sectors);
    if (index < 0) return (this.end += sectors) - sectors;
    const extent = this.#free[index]!;
    extent.at += sectors;
    extent.sectors -= sectors;
    if (extent.sectors === 0) this.#free.splice(index, 1);
    return extent.at - sectors;
  }

  /** The page belongs to the versions from `born` to before `died`. */
  retire(page: Retired): void {
    this.#retired.push(page);
  }

  /** Frees the retired pages that no pinned version has. */
  reclaim(): void {
    const pins = [...this.#pins.keys()];
    this.#retired = this.#retired.filter((page) => {
      if (pins.some((version) => page.born <= version && version < page.died)) return true;
      this.#release(page);
      return false;
    });
  }

  #release({ at, sectors }: Extent): void {
    const free = this.#free;
    let index = free.findIndex((extent) => extent.at > at);
    if (index < 0) index = free.length;
    if (free[index]?.at === at + sectors) sectors += free.splice(index, 1)[0]!.sectors;
    const before = free[index - 1];
    if (before !== undefined && before.at + before.sectors === at) {
      at = before.at;
      sectors += before.sectors;
      free.splice(--index, 1);
    }
    if (at + sectors === this.end) this.end = at;
    else free.splice(index, 0, { at, sectors });
  }
}
