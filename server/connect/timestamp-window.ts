/** The number of calls in flight from which on further calls wait. */
const IN_FLIGHT_MAX = 64;

/**
 * Bounds the requests for timestamps. The scheduler's client batches only calls that are made together, and without a
 * scheduler each batch searches all stores again and again. So calls that find the window full wait, and are then made
 * together. That is safe, because each timestamp is still requested after its call.
 */
export class TimestampWindow {
  private inFlight = 0;
  private waiting: (() => void)[] = [];

  constructor(private readonly timestamp: () => Promise<bigint>) {}

  next(): Promise<bigint> {
    if (this.inFlight < IN_FLIGHT_MAX) return this.call();
    return new Promise((resolve) => this.waiting.push(() => resolve(this.call())));
  }

  private call(): Promise<bigint> {
    this.inFlight++;
    const timestamp = this.timestamp();
    timestamp.then(this.ended, this.ended);
    return timestamp;
  }

  private readonly ended = (): void => {
    if (--this.inFlight >= IN_FLIGHT_MAX || this.waiting.length === 0) return;
    for (const call of this.waiting.splice(0)) call();
  };
}
