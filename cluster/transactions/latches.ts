import { toHex } from '#kit/bytes';

/**
 * A store's per-key mutexes. A request holds the latch of a key only while it checks and writes that key. Latches exist
 * only in memory, unlike the locks of transactions, which are stored and replicated.
 */
export class Latches {
  /**
   * The tail of each key's queue, keyed by the key in hexadecimal. The promise completes when the last request in the
   * queue has released its latches.
   */
  private readonly queues = new Map<string, Promise<void>>();

  /**
   * Acquires the latches of `keys`, first come, first served. A request joins the queues of all its keys in one step,
   * so there are no deadlocks.
   *
   * @returns a function that releases the latches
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
