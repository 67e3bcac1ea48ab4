import { MICROSECONDS_PER_MILLISECOND, type Simulation } from '#harness/simulation/simulation';

/** A store's clock, with an offset and a drift. It survives the store's crashes. */
export class SimulatedClock {
  private offsetMs = 0;
  /** Milliseconds of this clock per virtual millisecond. */
  private rate = 1;
  private wasRead = false;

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

  /** The time that the store sees, in milliseconds. */
  read(): number {
    this.wasRead = true;
    return this.now();
  }

  private now(): number {
    return this.virtualMs() * this.rate + this.offsetMs;
  }

  private virtualMs(): number {
    return this.simulation.now / MICROSECONDS_PER_MILLISECOND;
  }

  /** Converts a duration on this clock to whole virtual microseconds. */
  microseconds(milliseconds: number): number {
    return Math.max(0, Math.round((milliseconds * MICROSECONDS_PER_MILLISECOND) / this.rate));
  }
}
