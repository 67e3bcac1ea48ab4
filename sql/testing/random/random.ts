/** Random choices that are a function of a seed: a mulberry32 generator. */
export class Random {
  constructor(private state: number) {}

  /** An integer from 0 to `bound` - 1. */
  below(bound: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.state ^ (this.state >>> 15), 1 | this.state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * bound);
  }

  of<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  /** Returns true with probability 1 / `count`. */
  once(count: number): boolean {
    return this.below(count) === 0;
  }

  list<Item>(min: number, max: number, item: (position: number) => Item): Item[] {
    return Array.from({ length: min + this.below(max - min + 1) }, (_, position) => item(position));
  }
}
