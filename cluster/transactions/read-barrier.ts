import { keyId } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';

interface Closure {
  readonly keys: ReadonlySet<string>;
  readonly opened: Promise<void>;
  readonly hurry: (() => void) | undefined;
}

/**
 * Blocks reads of keys for which a prewrite is choosing a commit timestamp (one-phase commit and async commit). Such a
 * read can have a later timestamp than the commit, so it must wait until it can see the lock or the write.
 *
 * A deferred commit blocks its keys, too. That is only for speed: a read would meet its locks, and back off.
 */
export class ReadBarrier {
  private readonly closed = new Set<Closure>();

  /**
   * Blocks reads of these keys.
   * @param hurry is called when a request has to wait for one of them
   * @returns a function that unblocks them
   */
  close(keys: readonly Uint8Array[], hurry?: () => void): () => void {
    let open = (): void => undefined;
    const barrier = { keys: new Set(keys.map(keyId)), opened: new Promise<void>((resolve) => (open = resolve)), hurry };
    this.closed.add(barrier);
    return () => {
      this.closed.delete(barrier);
      open();
    };
  }

  /** Waits for the requests in progress that block `key`. Without a key, waits for all requests in progress. */
  async pass(key?: Uint8Array): Promise<void> {
    const name = this.closed.size === 0 ? undefined : key && keyId(key);
    await this.wait((keys) => name === undefined || keys.has(name));
  }

  /** Waits for the requests in progress that block a key in one of the ranges. */
  async passIn(ranges: readonly Required<KeyRange>[]): Promise<void> {
    const named = ranges.map(({ start, end }) => [keyId(start), keyId(end)] as const);
    await this.wait((keys) => [...keys].some((key) => named.some(([start, end]) => key >= start && key < end)));
  }

  private async wait(isConcerned: (keys: ReadonlySet<string>) => boolean): Promise<void> {
    const concerned = [...this.closed].filter(({ keys }) => isConcerned(keys));
    for (const { hurry } of concerned) hurry?.();
    await Promise.all(concerned.map(({ opened }) => opened));
  }
}
