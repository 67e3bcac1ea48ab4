import { cover } from '#cluster/coverage';
import { LOGICAL_LIMIT, type TimestampParts, composeTimestamp } from '#kit/timestamp';

interface Waiting {
  readonly resolve: (timestamp: bigint) => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Batches requests for timestamps: calls in the same microtask share one request to the scheduler. A call never waits
 * for an earlier request, and never gets a timestamp that was requested before the call.
 */
export class TimestampRequests {
  private waiting: Waiting[] = [];

  /** @param request allocates consecutive timestamps, from 1 to `LOGICAL_LIMIT`, and returns the last of them */
  constructor(private readonly request: (count: number) => Promise<TimestampParts>) {}

  /** Returns a new timestamp. Calls in one batch get ascending timestamps in the order of the calls. */
  next(): Promise<bigint> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ resolve, reject });
      if (this.waiting.length === 1) void Promise.resolve().then(() => this.sendAll());
    });
  }

  private sendAll(): void {
    const waiting = this.waiting;
    this.waiting = [];
    if (waiting.length > LOGICAL_LIMIT) cover('a batch of timestamps needed several requests');
    for (let i = 0; i < waiting.length; i += LOGICAL_LIMIT) void this.send(waiting.slice(i, i + LOGICAL_LIMIT));
  }

  private async send(waiting: readonly Waiting[]): Promise<void> {
    try {
      const first = composeTimestamp(await this.request(waiting.length)) - BigInt(waiting.length - 1);
      waiting.forEach(({ resolve }, i) => resolve(first + BigInt(i)));
    } catch (error) {
      for (const { reject } of waiting) reject(error);
    }
  }
}
