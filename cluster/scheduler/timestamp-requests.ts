import { LOGICAL_LIMIT, type TimestampParts, composeTimestamp } from '#kit/timestamp';

interface Waiting {
  readonly resolve: (timestamp: bigint) => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Requests timestamps. Calls at the same moment share one request: a client with many transactions would otherwise send
 * as many requests. A call never waits for the answer to an earlier request, and never gets a timestamp that was
 * requested before it.
 */
export class TimestampRequests {
  private waiting: Waiting[] = [];

  /** @param request allocates consecutive timestamps, from 1 to `LOGICAL_LIMIT`, and returns the last of them */
  constructor(private readonly request: (count: number) => Promise<TimestampParts>) {}

  /** The next timestamp. Of several calls, the first one gets the smallest. */
  next(): Promise<bigint> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ resolve, reject });
      if (this.waiting.length === 1) void Promise.resolve().then(() => this.sendAll());
    });
  }

  private sendAll(): void {
    const waiting = this.waiting;
    this.waiting = [];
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
