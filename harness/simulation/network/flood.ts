/** The length of the window in which messages are counted, in virtual microseconds. */
const WINDOW = 200_000;

/** Correct solutions of TypeKV's own labs stay below a tenth of this limit. */
const MESSAGES_MAX = 2_000;

/**
 * Detects that a node floods another one, usually because each message causes more messages. Without this check, such a
 * run would exhaust the memory of its process long before it reaches its event limit.
 */
export class SentMessages {
  private windowBegan = -Infinity;
  private count = 0;

  /** @param limit the maximum number of network messages from one node to another in a window */
  constructor(private readonly limit = MESSAGES_MAX) {}

  /**
   * Counts a message that one node sends to another.
   * @returns whether the limit for the current window is exceeded
   */
  add(now: number): boolean {
    if (now - this.windowBegan >= WINDOW) {
      this.windowBegan = now;
      this.count = 0;
    }
    return ++this.count > this.limit;
  }

  describeLimit(): string {
    return `${this.limit} messages in ${WINDOW / 1000} ms`;
  }
}
