import { takeBatch } from './take-batch';

/** The writing side of a stream of gRPC. */
interface MessageStream {
  /** @returns false if the stream is full, until it emits `drain` */
  write(message: Uint8Array): boolean;
  on(event: 'drain', listener: () => void): unknown;
}

/**
 * Writes messages to a stream. Those of one turn of the event loop leave as one message, because gRPC takes about as
 * long for a large message as for a small one.
 */
export class BatchWriter {
  private readonly queue: Uint8Array[] = [];
  private isScheduled = false;
  private isBlocked = false;

  constructor(private readonly stream: MessageStream) {
    stream.on('drain', () => {
      this.isBlocked = false;
      this.flush();
    });
  }

  /** @param batch see `takeBatch` */
  add(batch: Uint8Array): void {
    this.queue.push(batch);
    if (this.isScheduled || this.isBlocked) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      this.flush();
    });
  }

  private flush(): void {
    while (this.queue.length > 0 && !this.isBlocked) this.isBlocked = !this.stream.write(takeBatch(this.queue));
  }
}
