import { cover, type CoveragePoint } from '#cluster/coverage';
import type { Runtime, Timer } from '#kit/runtime';

/** Gives a place in a window back. Further calls have no effect. */
export type Release = () => void;

/** The limits of a window, in the unit of the weights. */
export interface WindowLimits {
  /** The lanes that are in use divide this weight equally among themselves. */
  readonly total: number;
  /** The most that one lane gets. */
  readonly lane: number;
}

/** The default limit for the callers that wait. */
export const WAITERS_MAX = 200_000;

type LaneName = number | string;

interface Waiter {
  readonly weight: () => number;
  readonly resolve: (release: Release | undefined) => void;
  readonly timer: Timer;
  previous: Waiter | undefined;
  next: Waiter | undefined;
}

/** The weight in flight, and a doubly linked list of waiters, so that each can leave in constant time. */
class Lane {
  used = 0;
  waiters = 0;
  first: Waiter | undefined;
  last: Waiter | undefined;

  constructor(readonly name: LaneName) {}
}

/**
 * Limits the work in flight. Each **lane**, such as a region, has its own share of the window and its own first-in,
 * first-out queue. A lane gets another place while it uses less than its share, so an idle lane always gets one, and a
 * lane that is stuck cannot block the others. Every operation takes constant time.
 */
export class FairWindow {
  /** Only lanes with work in flight. A lane with waiters always has some, and its end admits them. */
  private readonly lanes = new Map<LaneName, Lane>();
  private waiters = 0;

  /**
   * @param waitersMax if this many callers wait, a lane that has its share of them refuses further ones at once
   * @param waited is reported when a caller has to wait
   */
  constructor(
    private readonly runtime: Pick<Runtime, 'setTimer'>,
    private readonly limits: WindowLimits,
    private readonly waitersMax = WAITERS_MAX,
    private readonly waited?: CoveragePoint,
  ) {}

  /**
   * Takes a place if that needs no waiting.
   * @param weight a positive integer
   */
  tryAcquire(name: LaneName, weight = 1): Release | undefined {
    let lane = this.lanes.get(name);
    if (lane === undefined) this.lanes.set(name, (lane = new Lane(name)));
    return lane.waiters === 0 && this.hasRoom(lane) ? this.admit(lane, weight) : undefined;
  }

  /**
   * Waits for a place.
   * @param weight is called when the place is free, so that it can use the latest estimate
   * @returns `undefined` if the time is over, or if too many callers wait
   */
  async acquire(name: LaneName, timeoutMs: number, weight = (): number => 1): Promise<Release | undefined> {
    const release = this.tryAcquire(name, weight());
    if (release !== undefined) return release;
    const lane = this.lanes.get(name)!;
    if (this.isFull(name)) {
      cover('a full queue of the client refused a caller');
      return undefined;
    }
    if (this.waited !== undefined) cover(this.waited);
    return new Promise((resolve) => {
      const timer = this.runtime.setTimer(Math.max(0, Math.ceil(timeoutMs)), () => {
        cover('a wait in a queue of the client timed out');
        this.unlink(lane, waiter);
        resolve(undefined);
      });
      const waiter: Waiter = { weight, resolve, timer, previous: lane.last, next: undefined };
      this.link(lane, waiter);
    });
  }

  /** Whether so many callers wait that a lane refuses further ones at once. */
  isFull(name: LaneName): boolean {
    return this.waiters >= this.waitersMax && (this.waitersIn(name) ?? 0) >= this.waitersMax / this.lanes.size;
  }

  /** The number of callers that wait in a lane; `undefined` if the lane is idle. */
  waitersIn(name: LaneName): number | undefined {
    return this.lanes.get(name)?.waiters;
  }

  private hasRoom({ used }: Lane): boolean {
    return used < Math.min(this.limits.lane, this.limits.total / this.lanes.size);
  }

  private admit(lane: Lane, weight: number): Release {
    let isReleased = false;
    lane.used += weight;
    return () => {
      if (isReleased) return;
      isReleased = true;
      lane.used -= weight;
      this.admitWaiters(lane);
      if (lane.used === 0) this.lanes.delete(lane.name);
    };
  }

  private admitWaiters(lane: Lane): void {
    while (lane.first !== undefined && this.hasRoom(lane)) {
      const waiter = lane.first;
      this.unlink(lane, waiter);
      waiter.timer.cancel();
      waiter.resolve(this.admit(lane, waiter.weight()));
    }
  }

  private link(lane: Lane, waiter: Waiter): void {
    if (lane.last === undefined) lane.first = waiter;
    else lane.last.next = waiter;
    lane.last = waiter;
    lane.waiters++;
    this.waiters++;
  }

  private unlink(lane: Lane, { previous, next }: Waiter): void {
    if (previous === undefined) lane.first = next;
    else previous.next = next;
    if (next === undefined) lane.last = previous;
    else next.previous = previous;
    lane.waiters--;
    this.waiters--;
  }
}
