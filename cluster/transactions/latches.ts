import { type Caller, waitInQueue } from '#cluster/services/caller';
import { keyId } from '#kit/bytes';

/** A request that holds latches, or waits for them. */
interface Holder {
  /** Its number in the order of arrival. */
  readonly ticket: number;
  /** Its keys, by `keyId`. */
  readonly names: ReadonlySet<string>;
  readonly hurry: (() => void) | undefined;
  /** The number of queues in which it is not the first. */
  blockedKeys: number;
  wake?: () => void;
}

export interface LatchOptions {
  /** Is called when another request has to wait for this one. */
  readonly hurry?: (() => void) | undefined;
  /** The request gives up its places in the queues when its caller leaves. */
  readonly caller?: Caller | undefined;
}

/**
 * A store's per-key mutexes. A request holds the latch of a key only while it checks and writes that key. Latches exist
 * only in memory, unlike the locks of transactions, which are stored and replicated.
 */
export class Latches {
  /** The queue of each key, by `keyId`. Its first request holds the latch. */
  private readonly queues = new Map<string, Holder[]>();
  private lastTicket = 0;

  /**
   * Acquires the latches of `keys`, first come, first served. A request joins the queues of all its keys in one step,
   * so there are no deadlocks.
   *
   * @returns a function that releases the latches
   * @throws Unavailable if the caller leaves before the request has all latches
   */
  async acquire(keys: readonly Uint8Array[], { hurry, caller }: LatchOptions = {}): Promise<() => void> {
    const holder: Holder = { ticket: ++this.lastTicket, names: new Set(keys.map(keyId)), hurry, blockedKeys: 0 };
    const release = (): void => this.remove(holder);
    this.add(holder);
    const enqueue = (wake: () => void): (() => void) => {
      holder.wake = wake;
      return release;
    };
    await Promise.all(holder.blockedKeys === 0 ? [] : [waitInQueue(caller, enqueue)]);
    return release;
  }

  private add(holder: Holder): void {
    for (const name of holder.names) {
      const queue = this.queues.get(name);
      if (queue === undefined) this.queues.set(name, [holder]);
      else {
        queue.at(-1)!.hurry?.();
        queue.push(holder);
        holder.blockedKeys++;
      }
    }
  }

  private remove(holder: Holder): void {
    const ready: Holder[] = [];
    for (const name of holder.names) {
      const queue = this.queues.get(name)!;
      const position = queue.indexOf(holder);
      queue.splice(position, 1);
      const [first] = queue;
      if (first === undefined) this.queues.delete(name);
      else if (position === 0 && --first.blockedKeys === 0) ready.push(first);
    }
    for (const { wake } of ready.sort((left, right) => left.ticket - right.ticket)) wake!();
  }
}
