import type { Runtime, Timer } from '#kit/runtime';

/** A clock that jumps to the next timer when nothing else happens. For tests. */
export class VirtualClock implements Pick<Runtime, 'now' | 'sleep' | 'random' | 'setTimer'> {
  private nowMs = 1_000;
  private timers: { readonly atMs: number; readonly callback: () => void }[] = [];
  private drawn = 1;

  now(): number {
    return this.nowMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer = { atMs: this.nowMs + delayMs, callback };
    this.timers.push(timer);
    return { cancel: () => void (this.timers = this.timers.filter((other) => other !== timer)) };
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.setTimer(delayMs, resolve));
  }

  random(bound: number): number {
    return (this.drawn = (this.drawn * 48_271) % 2_147_483_647) % bound;
  }

  /** Lets time pass until the work is done. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false;
    const done = (): void => void (isDone = true);
    work.then(done, done);
    for (await settled(); !isDone; await settled()) this.next();
    return work;
  }

  /** Lets time pass until no timer is left: then nothing happens in the background any more. */
  async finish(): Promise<void> {
    for (await settled(); this.timers.length > 0; await settled()) this.next();
  }

  private next(): void {
    const next = this.timers.reduce(
      (first, timer) => (timer.atMs < first.atMs ? timer : first),
      this.timers[0] ?? fail(),
    );
    this.timers = this.timers.filter((timer) => timer !== next);
    this.nowMs = Math.max(this.nowMs, next.atMs);
    next.callback();
  }
}

/** Waits until all pending microtasks have run. That is enough to finish every call of an in-memory engine. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function fail(): never {
  throw new Error('the work waits for something that never happens');
}
