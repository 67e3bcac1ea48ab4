/**
 * A durable high-water mark for an allocator: numbers below it may be handed out without a disk write. After a restart,
 * allocation continues at the mark, so some numbers are skipped and none is allocated twice.
 */
export class DurableBound<Value extends number | bigint = number> {
  private writing: Promise<void> | undefined;

  /**
   * @param value the bound that is currently on disk
   * @param write stores a new bound, and completes when it is durable
   */
  constructor(
    private value: Value,
    private readonly write: (bound: Value) => Promise<void>,
  ) {}

  get current(): Value {
    return this.value;
  }

  /**
   * Raises the bound to at least `bound`. Writes one after the other, so that the disk never has an older bound than
   * `current`.
   */
  async raiseTo(bound: Value): Promise<void> {
    while (this.value < bound) {
      this.writing ??= this.writeBound(bound);
      await this.writing;
    }
  }

  private async writeBound(bound: Value): Promise<void> {
    try {
      await this.write(bound);
      this.value = bound;
    } finally {
      this.writing = undefined;
    }
  }
}
