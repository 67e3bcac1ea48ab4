import type { Runtime } from '#kit/runtime';

/** How long a statement computes before it checks whether the event loop has had a turn. */
const SLICE_MS = 4;
/** A slice also ends after this many steps, because the clock of a simulation does not advance during a computation. */
const SLICE_STEPS = 100_000;

/**
 * Makes one statement share the thread with the others, and ends it early. Each loop whose length depends on the data
 * has this line:
 *
 *     if (interruption.isDue) await interruption.pause();
 */
export class Interruption {
  /** How often the statement has paused. */
  pauses = 0;
  private reason: Error | undefined;
  private sliceEndMs: number;
  private stepsLeft = SLICE_STEPS;
  /** Completes in the first turn of the event loop after the start of the slice. Missing in the first slice. */
  private turn: Promise<void> | undefined;
  private readonly listeners = new Set<(reason: Error) => void>();

  constructor(private readonly runtime: Pick<Runtime, 'now' | 'sleep' | 'setTimer'>) {
    this.sliceEndMs = runtime.now() + SLICE_MS;
  }

  now(): number {
    return this.runtime.now();
  }

  /** Whether the caller must call `pause`. It is cheap enough to ask for each row. */
  get isDue(): boolean {
    return --this.stepsLeft <= 0 || this.runtime.now() >= this.sliceEndMs;
  }

  /**
   * Lets the other connections work. A statement that has waited for the network in this slice continues at once.
   * @throws the reason of `abort`
   */
  async pause(): Promise<void> {
    this.throwIfAborted();
    await this.turn;
    this.throwIfAborted();
    this.pauses++;
    this.turn = this.runtime.sleep(0);
    this.sliceEndMs = this.runtime.now() + SLICE_MS;
    this.stepsLeft = SLICE_STEPS;
  }

  /** Ends the statement: it throws `reason` at its next step. Only the first call has an effect. */
  abort(reason: Error): void {
    if (this.reason !== undefined) return;
    this.reason = reason;
    this.stepsLeft = 0;
    for (const listener of this.listeners) listener(reason);
  }

  throwIfAborted(): void {
    if (this.reason !== undefined) throw this.reason;
  }

  /** Waits for `work`, or throws as soon as the statement is aborted. `work` itself continues. */
  wait<Result>(work: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.reason !== undefined) reject(this.reason);
      this.listeners.add(reject);
      void work.then(resolve, reject).finally(() => this.listeners.delete(reject));
    });
  }

  /** Waits for `delayMs` milliseconds, or throws as soon as the statement is aborted. */
  async sleep(delayMs: number): Promise<void> {
    let wake: () => void;
    const timer = this.runtime.setTimer(delayMs, () => wake());
    try {
      await this.wait(new Promise<void>((resolve) => (wake = resolve)));
    } finally {
      timer.cancel();
    }
  }
}
