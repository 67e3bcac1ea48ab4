import { type ClientDuplexStream, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { type TinyKvClient, TinyKvService } from '#cluster/services/gen/tinykvpb';
import { type AnswerBatch, CommandBatch } from '#kit/wire/kvrpc';
import { BatchWriter } from '#server/grpc/batch-writer';
import { asBuffer } from '#server/grpc/as-buffer';
import type { Outcome } from '#server/grpc/outcome';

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
 * One long stream to a store, which carries many requests in each message. Alone, a request costs several times as much
 * processor time, in the client and in the store.
 */
export class CommandStream {
  /** The stream has ended: open another one. */
  isOver = false;
  private readonly waiting = new Map<number, Waiting>();
  private readonly call: ClientDuplexStream<Uint8Array, AnswerBatch>;
  private readonly writer: BatchWriter;
  private lastId = 0;

  /** @param isUnknown called if the store is of an earlier release, which has no such stream */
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

  /** @param request encoded @returns the encoded response */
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

  /** Takes no more requests. Ends when the last one has ended. */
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
