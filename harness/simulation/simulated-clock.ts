import { MICROSECONDS_PER_MILLISECOND, type Simulation } from '#harness/simulation/simulation';

/** A store's clock, with an offset and a drift. It survives the store's crashes. */
export class SimulatedClock {
  private offsetMs = 0;
  /** Milliseconds of this clock per virtual millisecond. */
  private rate = 1;
  private wasRead = false;
  /** The virtual time at which the clock was stopped, in microseconds; `undefined` while it runs. */
  private stoppedAt: number | undefined;
  private lostInEarlierStops = 0;

  constructor(private readonly simulation: Simulation) {}

  /**
   * Sets the offset and the drift. A clock that was already read continues from its current time, so it never jumps or
   * goes backwards.
   */
  set(offsetMs: number, driftPpm: number): void {
    const shown = this.now();
    this.rate = 1 + driftPpm / 1e6;
    this.offsetMs = this.wasRead ? shown - this.virtualMs() * this.rate : offsetMs;
  }

  /** Sets the time, also backwards, and returns the size of the jump. A later `set` continues from there. */
  jumpTo(milliseconds: number): number {
    const jump = milliseconds - this.read();
    this.offsetMs += jump;
    return jump;
  }

  /** Makes the clock stand still until `resume`. It never makes up for that time. */
  stop(): void {
    this.stoppedAt ??= this.simulation.now;
  }

  resume(): void {
    this.lostInEarlierStops = this.lostMicroseconds();
    this.stoppedAt = undefined;
  }

  /** How long the clock has stood still so far, in virtual microseconds. */
  lostMicroseconds(): number {
    return this.lostInEarlierStops + (this.stoppedAt === undefined ? 0 : this.simulation.now - this.stoppedAt);
  }

  /** The time that the store sees, in milliseconds. */
  read(): number {
    this.wasRead = true;
    return this.now();
  }

  private now(): number {
    return this.virtualMs() * this.rate + this.offsetMs;
  }

  private virtualMs(): number {
    return (this.simulation.now - this.lostMicroseconds()) / MICROSECONDS_PER_MILLISECOND;
  }

  /** Converts a duration on this clock to whole virtual microseconds. */
  microseconds(milliseconds: number): number {
    return Math.max(0, Math.round((milliseconds * MICROSECONDS_PER_MILLISECOND) / this.rate));
  }
}
