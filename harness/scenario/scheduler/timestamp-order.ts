import { violation } from '#harness/verdict/verdict';
import type { Simulation } from '#harness/simulation/simulation';
import { printTimestamp } from '#kit/timestamp';
import { alwaysUnsafe } from '#harness/verdict/cause';

/**
 * Checks the timestamps that all clients of a scheduler receive. No timestamp is allocated twice, and each one is
 * greater than all timestamps that had been received before it was requested.
 */
export class TimestampOrder {
  private readonly received = new Set<bigint>();
  private greatest = 0n;

  constructor(private readonly simulation: Pick<Simulation, 'fail'>) {}

  /**
   * Wraps `allocate` with the check. A violation fails the run directly, because the caller might catch an exception.
   */
  checked(allocate: () => Promise<bigint>): () => Promise<bigint> {
    return async () => {
      const before = this.greatest;
      const timestamp = await allocate();
      if (this.received.has(timestamp)) this.fail(timestamp, 'Expected a new timestamp, but it was allocated before.');
      if (timestamp < before)
        this.fail(timestamp, `Expected one after ${printTimestamp(before)}, which was received before the request.`);
      this.received.add(timestamp);
      if (timestamp > this.greatest) this.greatest = timestamp;
      return timestamp;
    };
  }

  private fail(timestamp: bigint, expected: string): void {
    const message = `The scheduler has allocated the timestamp ${printTimestamp(timestamp)}. ${expected}`;
    this.simulation.fail(violation('linearizability', message, [], alwaysUnsafe));
  }
}
