/** Virtual microseconds. */
const WINDOW = 200_000;

/**
 * The maximum number of network messages from one node to another in a window. Correct solutions stay below a tenth of
 * it.
 */
const MESSAGES_MAX = 2_000;

/**
 * Recognizes that a node floods another one: its messages cause new messages, and their number grows. Without an end
 * here, such a run would use up the memory of its process long before it reaches its limit of events.
 */
export class SentMessages {
  private windowBegan = -Infinity;
  private count = 0;

  /** Counts a message that one node sends to another. @returns whether they are too many */
  add(now: number): boolean {
    if (now - this.windowBegan >= WINDOW) {
      this.windowBegan = now;
      this.count = 0;
    }
    return ++this.count > MESSAGES_MAX;
  }
}
