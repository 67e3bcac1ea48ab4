import { type ClientDuplexStream, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { type TinyKvClient, TinyKvService } from '#cluster/services/gen/tinykvpb';
import { type AnswerBatch, CommandBatch } from '#kit/wire/kvrpc';
import { BatchWriter } from '#server/grpc/batch-writer';
import { asBuffer, type Outcome } from '#server/grpc/grpc-adapters';

/** Why a request has no response. */
export interface CallError {
  readonly code: status;
  readonly details: string;
}

interface Waiting {
  readonly resolve: (outcome: Outcome<Uint8Array, CallError>) => void;
  readonly timer: NodeJS.Timeout;
}

/**
 * A long-lived stream to a store that multiplexes and batches requests. A unary call costs several times as much
 * processor time, in the client and in the store.
 */
export class CommandStream {
  /** Whether the stream has ended or was closed. The caller must then open a new one. */
  isOver = false;
  private readonly waiting = new Map<number, Waiting>();
  private readonly call: ClientDuplexStream<Uint8Array, AnswerBatch>;
  private readonly writer: BatchWriter;
  private lastId = 0;

  /** @param isUnknown called if the store runs an earlier release, which does not implement this stream */
  constructor(client: TinyKvClient, isUnknown: () => void) {
    const { path, responseDeserialize } = TinyKvService.commands;
    this.call = client.makeBidiStreamRequest<Uint8Array, AnswerBatch>(
      path,
      asBuffer,
      responseDeserialize,
      new Metadata(),
      {},
    );
    this.writer = new BatchWriter(this.call);
    this.call.on('data', ({ answers }: AnswerBatch) => {
      for (const { id, status: code, details, response } of answers)
        this.end(id, code === 0 ? { response } : { error: { code, details } });
    });
    this.call.on('error', (error: ServiceError) => {
      if (error.code === status.UNIMPLEMENTED) isUnknown();
      this.endAll(error);
    });
    this.call.on('end', () => this.endAll({ code: status.UNAVAILABLE, details: 'the store has ended the connection' }));
  }

  /** Sends an encoded request, and returns the encoded response or an error. */
  send(method: string, request: Uint8Array, timeoutMs: number): Promise<Outcome<Uint8Array, CallError>> {
    const id = ++this.lastId;
    return new Promise((resolve) => {
      const timer = setTimeout(
        () => this.end(id, { error: { code: status.DEADLINE_EXCEEDED, details: 'no answer in time' } }),
        timeoutMs,
      );
      this.waiting.set(id, { resolve, timer });
      this.writer.add(CommandBatch.encode({ commands: [{ id, method, request }] }).finish());
    });
  }

  /** Accepts no more requests. The stream ends when the requests in flight have completed. */
  close(): void {
    this.isOver = true;
    if (this.waiting.size === 0) this.call.end();
  }

  private end(id: number, outcome: Outcome<Uint8Array, CallError>): void {
    const request = this.waiting.get(id);
    if (request === undefined) return;
    this.waiting.delete(id);
    clearTimeout(request.timer);
    request.resolve(outcome);
    if (this.isOver && this.waiting.size === 0) this.call.end();
  }

  private endAll(error: CallError): void {
    this.isOver = true;
    for (const id of [...this.waiting.keys()]) this.end(id, { error });
  }
}
