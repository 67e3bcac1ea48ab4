import { toHex } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';

/**
 * Makes reads wait while a prewrite decides on a commit timestamp. A read that comes meanwhile can have a later
 * timestamp, and must then see the lock or the write.
 */
export class ReadBarrier {
  private readonly closed = new Set<{ readonly keys: ReadonlySet<string>; readonly opened: Promise<void> }>();

  /** From now on reads of these keys wait. @returns a function that lets them continue */
  close(keys: readonly Uint8Array[]): () => void {
    let open = (): void => undefined;
    const barrier = { keys: new Set(keys.map(toHex)), opened: new Promise<void>((resolve) => (open = resolve)) };
    this.closed.add(barrier);
    return () => {
      this.closed.delete(barrier);
      open();
    };
  }

  /** Completes when the prewrites of `key` that have begun are done. Without a key: all prewrites. */
  async pass(key?: Uint8Array): Promise<void> {
    const name = key && toHex(key);
    await this.wait((keys) => name === undefined || keys.has(name));
  }

  /** Completes when the prewrites that have begun and have a key in one of the ranges are done. */
  async passIn(ranges: readonly Required<KeyRange>[]): Promise<void> {
    // Hexadecimal digits have the order of the bytes.
    const named = ranges.map(({ start, end }) => [toHex(start), toHex(end)] as const);
    await this.wait((keys) => [...keys].some((key) => named.some(([start, end]) => key >= start && key < end)));
  }

  private async wait(isConcerned: (keys: ReadonlySet<string>) => boolean): Promise<void> {
    await Promise.all([...this.closed].filter(({ keys }) => isConcerned(keys)).map(({ opened }) => opened));
  }
}
