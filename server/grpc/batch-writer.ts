/** The writable side of a gRPC stream, or of a connection for frames. */
export interface MessageStream {
  /** @returns false if the stream's buffer is full. The stream emits `drain` when it has room again */
  write(message: Uint8Array): boolean;
  on(event: 'drain', listener: () => void): unknown;
}

/**
 * Batches writes to a stream. All messages from one turn of the event loop are sent as one, because gRPC's cost per
 * message hardly depends on its size.
 */
export class BatchWriter {
  /** The bytes of the messages that the stream has not taken yet. */
  queuedBytes = 0;
  private queue: Uint8Array[] = [];
  private isScheduled = false;
  private isBlocked = false;

  /** @param emptied is called when the stream has taken all messages */
  constructor(
    private readonly stream: MessageStream,
    private readonly emptied?: () => void,
  ) {
    stream.on('drain', () => {
      this.isBlocked = false;
      this.flush();
    });
  }

  /**
   * @param batch one message, encoded as a batch: see `takeBatch`
   * @param isAlone whether the stream has no other request in flight. Then waiting for the end of the turn would only
   *   add latency, so the message waits just for the pending promises
   */
  add(batch: Uint8Array, isAlone: boolean): void {
    this.queue.push(batch);
    this.queuedBytes += batch.length;
    if (this.isScheduled || this.isBlocked) return;
    this.isScheduled = true;
    if (isAlone) process.nextTick(this.flushScheduled);
    else setImmediate(this.flushScheduled);
  }

  /** Removes these messages from the queue, unless they are sent already. */
  withdraw(batches: ReadonlySet<Uint8Array>): void {
    this.queue = this.queue.filter((batch) => !batches.has(batch));
    this.queuedBytes = this.queue.reduce((bytes, { length }) => bytes + length, 0);
  }

  private readonly flushScheduled = (): void => {
    this.isScheduled = false;
    this.flush();
  };

  private flush(): void {
    while (this.queue.length > 0 && !this.isBlocked) {
      const batch = takeBatch(this.queue);
      this.queuedBytes -= batch.length;
      this.isBlocked = !this.stream.write(batch);
    }
    if (this.queue.length === 0) this.emptied?.();
  }
}

/**
 * The maximum size of a batch, in bytes: far below the limit of a gRPC message. A larger message is a batch of its own.
 */
export const MAX_BATCH_BYTES = 1024 * 1024;

/**
 * Removes as many messages from the front of `queue` as fit into one batch, and returns that batch.
 * @param queue must not be empty. Each message is encoded as a batch of one, so concatenating them gives a valid
 *   protobuf batch
 */
export function takeBatch(queue: Uint8Array[]): Uint8Array {
  let [count, bytes] = [1, queue[0]!.length];
  while (count < queue.length && bytes + queue[count]!.length <= MAX_BATCH_BYTES) bytes += queue[count++]!.length;
  const batch = queue.splice(0, count);
  return batch.length === 1 ? batch[0]! : Buffer.concat(batch, bytes);
}
