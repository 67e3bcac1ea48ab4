import type { LocalEvent } from '#harness/simulation/event-queue';
import type { HeldWaits, Wait } from '#harness/simulation/held-waits';
import type { SimulatedClock } from '#harness/simulation/simulated-clock';
import type { Simulation } from '#harness/simulation/simulation';
import { toMicroseconds } from '#harness/simulation/simulation';

/** What an incarnation (a store's life from one start to the next crash) needs from its store. */
export interface IncarnationHost {
  /** The store's name in the trace: `store 1`. */
  readonly actor: string;
  crash(): void;
  /**
   * Returns the extra delay that active faults add to the store's messages, timers and disk completions, in
   * milliseconds.
   */
  delayMs(): number;
  /** Default: no wait is ever held. */
  readonly waits?: HeldWaits;
  /** Timers stand still while this clock does. Default: they never do. */
  readonly clock?: Pick<SimulatedClock, 'lostMicroseconds'>;
}

/**
 * One incarnation of a store, from a start to the next crash. The store's code reaches its environment only through its
 * incarnation. After the crash the incarnation is inert: no call is ever answered, so its code never runs again.
 */
export class Incarnation {
  private dead = false;
  private calls = 0;
  private crashAtCall = Infinity;
  /**
   * The virtual time, in microseconds, at which the last delayed event will be delivered. Later events are not
   * delivered before it, so that they stay in order.
   */
  private deliveredUntil = -1;
  private paused = false;
  /** The events that arrived during a pause and have not been delivered yet; `undefined` if there are none. */
  private waiting: (() => void)[] | undefined;
  private readonly onDeath = new Set<() => void>();
  readonly timers: LocalEvent;
  private readonly operations: LocalEvent;
  private readonly arrivals: LocalEvent;

  constructor(
    readonly simulation: Simulation,
    private readonly host: IncarnationHost,
  ) {
    const { actor } = host;
    const isStale = (): boolean => this.dead;
    this.timers = { kind: 'timer', actor, isStale };
    this.operations = { kind: 'disk', actor, isStale };
    this.arrivals = { kind: 'arrival', actor, isStale };
  }

  get actor(): string {
    return this.host.actor;
  }

  get alive(): boolean {
    return !this.dead;
  }

  /**
   * Makes the store crash during its `count`-th call of a simulated interface (such as the engine), counted from now.
   * That call is executed, but never answered.
   */
  crashAfterCalls(count: number): void {
    this.crashAtCall = this.calls + count;
  }

  /**
   * Runs `make` as one call of a simulated interface, such as the engine. If the store has already crashed, `make` does
   * not run. If the store crashes during this call, `make` still runs. In both cases, the promise stays pending
   * forever.
   */
  call<T>(make: () => Promise<T>): Promise<T> {
    if (!this.alive) return never();
    const answer = make();
    this.simulation.recentCalls?.add(answer);
    this.countCall();
    return this.alive ? answer : never();
  }

  /**
   * Runs `make` as one synchronous call of a simulated interface, and passes on any exception. The call counts towards
   * a crash that `crashAfterCalls` has scheduled.
   */
  callNow<T>(make: () => T): T {
    try {
      return make();
    } catch (error) {
      this.simulation.recentCalls?.add(undefined, error);
      throw error;
    }
  }

  /**
   * Counts a synchronous interface call that was just made, so that `crashAfterCalls` can crash the store at this call.
   */
  countCall(): void {
    if (this.alive && ++this.calls >= this.crashAtCall) this.host.crash();
  }

  /**
   * Runs `run` `delay` virtual microseconds from now, unless the store has crashed by then. An exception ends the run.
   */
  schedule(delay: number, run: () => void): { cancel(): void } {
    let cancelled = false;
    const wake = (): void => {
      if (!cancelled) this.guard(run);
    };
    const wait: Wait = { kind: 'timer', name: delay };
    const event = this.startTimer(delay + this.slowness(), () => this.end(wait, wake));
    const cancel = (): void => {
      cancelled = true;
      event.run = undefined;
    };
    return { cancel };
  }

  /**
   * A promise that resolves `delay` virtual microseconds from now with the result of `complete` at that time. After a
   * crash the promise stays pending forever.
   * @param subject what the store waits for: by default, its disk
   * @param wait lets a fault hold the wait
   */
  later<T>(delay: number, complete: () => T, subject = this.operations, wait?: Wait): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!this.alive) return;
      const settle = (): void => {
        try {
          resolve(complete());
        } catch (error) {
          reject(error as Error);
        }
      };
      const end = (): void => this.end(wait, settle);
      if (subject === this.timers) this.startTimer(delay + this.slowness(), end);
      else this.simulation.schedule(delay + this.slowness(), end, subject);
    });
  }

  /** If the clock has stood still while the timer was running, the timer waits for that time again after the pause. */
  private startTimer(delay: number, expire: () => void): ReturnType<Simulation['schedule']> {
    const { clock } = this.host;
    const lostBefore = clock?.lostMicroseconds() ?? 0;
    const run = (): void => {
      const lost = (clock?.lostMicroseconds() ?? 0) - lostBefore;
      if (lost === 0) expire();
      else this.wake(() => this.startTimer(lost, expire));
    };
    return this.simulation.schedule(delay, run, this.timers);
  }

  private end(wait: Wait | undefined, run: () => void): void {
    if (wait === undefined || !this.holds(wait, run)) this.wake(run);
  }

  /** Ends a wait: runs `run` now, or later if a fault holds the wait. */
  endWait(wait: Wait, run: () => void): void {
    if (!this.holds(wait, run)) run();
  }

  private holds(wait: Wait, run: () => void): boolean {
    const resume = (): void => void this.simulation.schedule(0, () => this.wake(() => this.guard(run)), this.arrivals);
    return this.alive && this.host.waits?.takes(wait, resume) === true;
  }

  /** Creates the `EventSubject` that describes a disk operation in the debugger. */
  operation(about: () => string): LocalEvent {
    return this.simulation.describesEvents ? { ...this.operations, about } : this.operations;
  }

  /** Delivers an external event, such as a message. A slow store receives events late, but in the order of arrival. */
  deliver(run: () => void): void {
    const { now } = this.simulation;
    const at = Math.max(now + this.slowness(), this.deliveredUntil);
    const take = (): void => this.wake(() => this.guard(run));
    if (at === now && this.deliveredUntil < now) return take();
    this.deliveredUntil = at;
    this.simulation.schedule(at - now, take, this.arrivals);
  }

  private slowness(): number {
    return toMicroseconds(this.host.delayMs());
  }

  /**
   * Runs the store's code now, or later if the store is paused or still has a backlog from a pause. Does nothing after
   * a crash.
   */
  private wake(run: () => void): void {
    if (!this.alive) return;
    if (this.waiting !== undefined) this.waiting.push(run);
    else run();
  }

  private guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.simulation.failWith(error);
    }
  }

  get isPaused(): boolean {
    return this.paused;
  }

  pause(): void {
    this.paused = true;
    this.waiting ??= [];
  }

  /** Ends a pause. The backlog is delivered in order, one event per item, before anything that arrives later. */
  resume(): void {
    this.paused = false;
    this.scheduleNextWaiting();
  }

  private scheduleNextWaiting(): void {
    if (this.paused || this.waiting === undefined) return;
    if (this.waiting.length === 0) this.waiting = undefined;
    else this.simulation.schedule(0, () => this.deliverWaiting(), this.arrivals);
  }

  private deliverWaiting(): void {
    if (!this.alive || this.paused) return;
    this.waiting?.shift()?.();
    this.scheduleNextWaiting();
  }

  /** Calls `callback` when the store crashes. The returned function cancels that. */
  onCrash(callback: () => void): () => void {
    this.onDeath.add(callback);
    return () => this.onDeath.delete(callback);
  }

  die(): void {
    if (this.dead) return;
    this.dead = true;
    for (const callback of this.onDeath) callback();
  }
}

/** A promise that never settles: the result of any call after a crash. */
function never<T>(): Promise<T> {
  return new Promise(() => undefined);
}
