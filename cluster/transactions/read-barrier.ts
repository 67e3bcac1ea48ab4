import { toHex } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';

/**
 * Blocks reads of keys for which a prewrite is choosing a commit timestamp (one-phase commit and async commit). Such a
 * read can have a later timestamp than the commit, so it must wait until it can see the lock or the write.
 */
export class ReadBarrier {
  private readonly closed = new Set<{ readonly keys: ReadonlySet<string>; readonly opened: Promise<void> }>();

  /**
   * Blocks reads of these keys.
   * @returns a function that unblocks them
   */
  close(keys: readonly Uint8Array[]): () => void {
    let open = (): void => undefined;
    const barrier = { keys: new Set(keys.map(toHex)), opened: new Promise<void>((resolve) => (open = resolve)) };
    this.closed.add(barrier);
    return () => {
      this.closed.delete(barrier);
      open();
    };
  }

  /** Waits for the prewrites in progress that block `key`. Without a key, waits for all prewrites in progress. */
  async pass(key?: Uint8Array): Promise<void> {
    const name = key && toHex(key);
    await this.wait((keys) => name === undefined || keys.has(name));
  }

  /** Waits for the prewrites in progress that block a key in one of the ranges. */
  async passIn(ranges: readonly Required<KeyRange>[]): Promise<void> {
    // Hexadecimal strings sort in the same order as the bytes that they encode.
    const named = ranges.map(({ start, end }) => [toHex(start), toHex(end)] as const);
    await this.wait((keys) => [...keys].some((key) => named.some(([start, end]) => key >= start && key < end)));
  }

  private async wait(isConcerned: (keys: ReadonlySet<string>) => boolean): Promise<void> {
    await Promise.all([...this.closed].filter(({ keys }) => isConcerned(keys)).map(({ opened }) => opened));
  }
}
