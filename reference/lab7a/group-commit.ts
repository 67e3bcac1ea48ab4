/** Makes the encoded batches visible in their order, and durable if `sync` is true. */
export type CommitGroup = (batches: readonly Uint8Array[], sync: boolean) => Promise<void>;

interface Waiter {
  readonly batch: Uint8Array;
  readonly sync: boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Group commit: the batches that arrive during one commit share the next one, with one write and at
 * most one sync.
 */
export class GroupCommit {
  private readonly queue: Waiter[];
  private isCommitting: boolean;

  /** @param groupBytesMax a group is not larger, unless it has only one batch */
  constructor(
    private readonly commit: CommitGroup,
    private readonly groupBytesMax: number,
  ) {
    this.queue = [];
    this.isCommitting = false;
  }

  /** Completes when the group of `batch` is committed. */
  submit(batch: Uint8Array, sync: boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.queue.push({ batch, sync, resolve, reject });
      if (!this.isCommitting) void this.commitQueue();
    });
  }

  private async commitQueue(): Promise<void> {
    this.isCommitting = true;
    while (this.queue.length > 0) {
      const group = this.takeGroup();
      const batches = group.map(({ batch }) => batch);
      const needsSync = group.some(({ sync }) => sync);
      try {
        await this.commit(batches, needsSync);
        for (const waiter of group) waiter.resolve();
      } catch (error) {
        for (const waiter of group) waiter.reject(error);
      }
    }
    this.isCommitting = false;
  }

  private takeGroup(): Waiter[] {
    let bytes = 0;
    const firstExcess = this.queue.findIndex(
      ({ batch }) => (bytes += batch.length) > this.groupBytesMax,
    );
    return this.queue.splice(0, firstExcess < 0 ? this.queue.length : Math.max(1, firstExcess));
  }
}
