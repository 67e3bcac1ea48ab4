import { MICROSECONDS_PER_MILLISECOND } from './picture/moving-picture';

/** A script starts this many seconds before its first button press, so that the reader sees the state before it. */
export const LEAD_SECONDS = 2;

/**
 * The clock is at most this many seconds ahead of the drawn picture, at the scene's normal speed. A picture shows a
 * longer time than this, so every event is drawn.
 */
const AHEAD_SECONDS_MAX = 1;

/**
 * The virtual clock of a figure. It follows real time in slow motion, and can be paused. It waits for the page to draw,
 * so a figure on a busy machine runs more slowly instead of skipping events.
 */
export class FigureClock {
  private isPlaying = true;
  private factor = 1;
  /** The virtual time, in microseconds, at the real time `since`. */
  private base = 0;
  private since = performance.now();
  /** The virtual time up to which the page has drawn, in microseconds. */
  private drawn = 0;
  private mayStep = false;
  private wake: () => void = () => undefined;

  /** @param speed virtual milliseconds per second */
  constructor(private readonly speed: number) {}

  /** The current virtual time, in microseconds. */
  get now(): number {
    if (!this.isPlaying) return this.base;
    return Math.min(this.limit, this.base + (performance.now() - this.since) * this.perMillisecond);
  }

  get isPaused(): boolean {
    return !this.isPlaying;
  }

  /** The virtual time at which the clock waits for the page to draw. */
  private get limit(): number {
    return Math.max(this.base, this.drawn + AHEAD_SECONDS_MAX * this.speed * MICROSECONDS_PER_MILLISECOND);
  }

  /** Virtual microseconds per real millisecond. */
  private get perMillisecond(): number {
    return (this.speed * this.factor * MICROSECONDS_PER_MILLISECOND) / 1000;
  }

  setSpeed(factor: number): void {
    this.change(() => (this.factor = factor));
  }

  /** Sets the virtual time. */
  set(now: number): void {
    this.change(() => (this.base = now));
  }

  /** Records that the page has drawn up to this virtual time. */
  setDrawn(drawn: number): void {
    this.change(() => (this.drawn = drawn));
  }

  /** Stops this clock, and returns a new one that starts at `now`. */
  replaceAt(now: number): FigureClock {
    const next = new FigureClock(this.speed);
    next.base = now;
    next.factor = this.factor;
    next.isPlaying = this.isPlaying;
    this.pause();
    return next;
  }

  /**
   * The virtual time that playback passes `seconds` real seconds before it reaches `at`, at the scene's normal speed.
   */
  before(at: number, seconds = 1): number {
    return Math.max(0, at - seconds * this.speed * MICROSECONDS_PER_MILLISECOND);
  }

  play(): void {
    this.change(() => (this.isPlaying = true));
  }

  pause(): void {
    this.change(() => (this.isPlaying = false));
  }

  /** Lets one event happen, and stops. */
  step(): void {
    this.pause();
    this.mayStep = true;
    this.wake();
  }

  private change(change: () => void): void {
    this.base = this.now;
    this.since = performance.now();
    change();
    this.wake();
  }

  /** Wakes the waiting simulation, so that it checks again which event is next. */
  interrupt(): void {
    this.wake();
  }

  /** See `SimulationOptions.pace`. */
  pace(nextAt = Infinity): Promise<void> | undefined {
    if (this.mayStep && nextAt < Infinity) {
      this.mayStep = false;
      this.base = Math.max(this.base, nextAt);
      return undefined;
    }
    const left = nextAt - this.now;
    if (left <= 0) return undefined;
    return new Promise((resolve) => {
      const timer =
        this.isPlaying && nextAt <= this.limit ? setTimeout(resolve, left / this.perMillisecond) : undefined;
      this.wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
