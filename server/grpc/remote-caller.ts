import type { Caller, ClientBacklog } from '#cluster/services/caller';

/** The longest time that a request waits in the queues of a store, also if its client has set no deadline. */
const WAIT_MS_MAX = 60_000;

/** Says when a connection or a call has ended. */
export class Hangup {
  hasHappened = false;
  readonly listeners = new Set<() => void>();

  happen(): void {
    if (this.hasHappened) return;
    this.hasHappened = true;
    // The last request goes first. Otherwise the end of each one would start its successor in a queue.
    for (const listener of [...this.listeners].reverse()) if (this.listeners.has(listener)) listener();
  }
}

/** The client of a request that has come over the network. Only a request that has to wait needs a timer. */
export class RemoteCaller implements Caller {
  /** A value of `performance.now()`. */
  private readonly deadline: number;

  /** @param timeoutMs how long the client waits from now on. Default: without an end */
  constructor(
    private readonly hangup: Hangup,
    timeoutMs = Infinity,
    readonly backlog?: ClientBacklog,
  ) {
    this.deadline = performance.now() + Math.min(timeoutMs, WAIT_MS_MAX);
  }

  get hasLeft(): boolean {
    return this.hangup.hasHappened || performance.now() >= this.deadline;
  }

  onLeave(listener: () => void): () => void {
    const { listeners } = this.hangup;
    const stop = (): void => {
      clearTimeout(timer);
      listeners.delete(leave);
    };
    const leave = (): void => {
      stop();
      listener();
    };
    const timer = setTimeout(leave, this.hasLeft ? 0 : Math.ceil(this.deadline - performance.now())).unref();
    listeners.add(leave);
    return stop;
  }
}
