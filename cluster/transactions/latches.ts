import { keyId } from '#kit/bytes';

interface Holder {
  readonly released: Promise<void>;
  readonly hurry: (() => void) | undefined;
}

/**
 * A store's per-key mutexes. A request holds the latch of a key only while it checks and writes that key. Latches exist
 * only in memory, unlike the locks of transactions, which are stored and replicated.
 */
export class Latches {
  /** The last request in each key's queue, by `keyId`. */
  private readonly queues = new Map<string, Holder>();

  /**
   * Acquires the latches of `keys`, first come, first served. A request joins the queues of all its keys in one step,
   * so there are no deadlocks.
   *
   * @param hurry is called when another request has to wait for this one
   * @returns a function that releases the latches
   */
  async acquire(keys: readonly Uint8Array[], hurry?: () => void): Promise<() => void> {
    const names = new Set(keys.map(keyId));
    let done = (): void => undefined;
    const holder = { released: new Promise<void>((resolve) => (done = resolve)), hurry };
    const before: Promise<void>[] = [];
    for (const name of names) {
      const last = this.queues.get(name);
      this.queues.set(name, holder);
      last?.hurry?.();
      if (last !== undefined) before.push(last.released);
    }
    await Promise.all(before);
    return () => {
      for (const name of names) if (this.queues.get(name) === holder) this.queues.delete(name);
      done();
    };
  }
}
