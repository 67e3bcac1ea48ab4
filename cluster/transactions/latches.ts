import { toHex } from '#kit/bytes';

/**
 * The latches of a store: each key can be held by one request at a time. They exist only in memory, and only for the
 * short time in which a request checks a key and writes it. The locks of transactions are data.
 */
export class Latches {
  /** Keyed by key. The promise completes when the last request in the key's queue has released its latches. */
  private readonly queues = new Map<string, Promise<void>>();

  /**
   * Waits for the latches of `keys`, in the order of the calls. A request joins the queues of all its keys at once. So
   * no two requests wait for each other.
   * @returns a function that releases them
   */
  async acquire(keys: readonly Uint8Array[]): Promise<() => void> {
    const names = new Set(keys.map(toHex));
    const before = [...names].flatMap((name) => this.queues.get(name) ?? []);
    let done = (): void => undefined;
    const released = new Promise<void>((resolve) => (done = resolve));
    for (const name of names) this.queues.set(name, released);
    await Promise.all(before);
    return () => {
      for (const name of names) if (this.queues.get(name) === released) this.queues.delete(name);
      done();
    };
  }
}
