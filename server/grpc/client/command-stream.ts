import { type ClientDuplexStream, type ServiceError, status } from '@grpc/grpc-js';
import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { TinyKvService } from '#cluster/services/gen/tinykvpb';
import { AnswerBatch, CommandBatch } from '#kit/wire/kvrpc';
import { BatchWriter } from '#server/grpc/batch-writer';
import { NO_ANSWER } from '#server/grpc/channel/causes';
import type { RelayedConnection } from '#server/grpc/channel/relayed-connection';
import { SILENCE_MS } from '#server/grpc/channel/silence-watch';
import { withTimeout } from '#server/grpc/channel/deadline';
import { encodeMessage } from '#server/grpc/encode-message';
import { type FrameSocket, LARGE_FRAME_BYTES } from '#server/grpc/frames/frame-socket';
import { askingForFrames, moveToFrames } from '#server/grpc/frames/move-to-frames';
import { asBuffer, type Outcome } from '#server/grpc/grpc-adapters';

/** Why a request has no response. */
export interface CallError {
  readonly code: status;
  readonly details: string;
  /** Set if the request has certainly not left the client. */
  readonly isUnsent?: boolean;
  /** Set if there was no connection. */
  readonly problem?: ConnectionProblem;
}

const ENDED = { code: status.UNAVAILABLE, details: 'the store has ended the connection' };
export const LATE = { code: status.DEADLINE_EXCEEDED, details: NO_ANSWER };

const UINT32_MAX = 2 ** 32 - 1;

/** How long a request may take, in milliseconds. */
export interface CallTimeouts {
  /** Begins again whenever a large message makes progress on the connection, because an answer may wait behind it. */
  readonly timeoutMs: number;
  /** The limit in any case. */
  readonly maxMs: number;
}

/**
 * The time that a request gets for its size, in milliseconds: enough for 1 Mbit/s. The client sees the progress of its
 * upload, but not how the leader then sends the same bytes to its followers.
 */
export function replicationMs({ length }: Uint8Array): number {
  return length < LARGE_FRAME_BYTES ? 0 : length / 125;
}

interface Waiting extends CallTimeouts {
  readonly resolve: (outcome: Outcome<Uint8Array, CallError>) => void;
  /** A value of `performance.now()`. */
  readonly sentAt: number;
  readonly replicationMs: number;
  /** The connection that will confirm the arrival of the request, if it is large. */
  readonly confirmer: FrameSocket | undefined;
  /** The encoded command, and the writer in whose queue it may still be. */
  readonly batch: Uint8Array;
  readonly writer: BatchWriter;
}

/**
 * A long-lived stream to a store that multiplexes and batches requests. A unary call costs several times as much
 * processor time, in the client and in the store. The stream moves to frames if the store offers them.
 */
export class CommandStream {
  /** Whether the stream has ended or was closed. The caller must then open a new one. */
  isOver = false;
  private readonly waiting = new Map<number, Waiting>();
  private readonly call: ClientDuplexStream<Uint8Array, AnswerBatch>;
  private writer: BatchWriter;
  private frames: FrameSocket | undefined;
  private lastId = 0;
  private readonly move: Promise<void>;
  private awaitedMove: Promise<boolean> | undefined;
  /** Is due no later than the first deadline. A timer for each request would cost as much as encoding it. */
  private timeout: { readonly timer: NodeJS.Timeout; readonly at: number } | undefined;

  constructor(private readonly connection: Pick<RelayedConnection, 'client' | 'target' | 'transferredAt'>) {
    const { path, responseDeserialize } = TinyKvService.commands;
    this.call = connection.client.makeBidiStreamRequest<Uint8Array, AnswerBatch>(
      path,
      asBuffer,
      responseDeserialize,
      askingForFrames(),
      {},
    );
    this.writer = new BatchWriter(this.call);
    this.call.on('data', (batch: AnswerBatch) => this.receive(batch));
    this.call.on('error', (error: ServiceError) => this.endAll(error));
    // A store that stops ends both connections. The last answers may still be on their way as frames.
    this.call.on('end', () => (this.frames === undefined ? this.endAll(ENDED) : this.close()));
    this.move = moveToFrames(this.call, connection.target, (frames) => this.use(frames));
  }

  /**
   * Whether the stream uses frames. A new stream first waits for its move. If that fails, the stream is closed, so that
   * the next one tries again.
   */
  async hasFrames(): Promise<boolean> {
    // An attempt that gets no answer is repeated without end, for example behind a proxy that knows only gRPC.
    this.awaitedMove ??= withTimeout(
      this.move.then(() => true),
      SILENCE_MS,
      false,
    );
    if ((await this.awaitedMove) && this.frames === undefined) this.close();
    return this.frames !== undefined && !this.isOver;
  }

  private use(frames: FrameSocket): void {
    if (this.isOver) return frames.destroy();
    this.frames = frames;
    this.writer = new BatchWriter(frames);
    frames.receive = (payload) => this.receive(AnswerBatch.decode(payload));
    frames.on('close', () => {
      this.frames = undefined;
      this.isOver = true;
      // Requests from before the move may still get their answers on the gRPC stream. Its end fails the others.
      if (this.call.readableEnded) this.endAll(ENDED);
      else if (frames.wasSilent) this.endAll(LATE);
      else this.call.end();
    });
  }

  private receive({ answers }: AnswerBatch): void {
    for (const { id, status: code, details, response } of answers)
      this.end(id, code === 0 ? { response } : { error: { code, details } });
  }

  /** Sends an encoded request, and returns the encoded response or an error. */
  send(
    method: string,
    request: Uint8Array,
    { timeoutMs, maxMs }: CallTimeouts,
  ): Promise<Outcome<Uint8Array, CallError>> {
    const id = ++this.lastId;
    return new Promise((resolve) => {
      const sentAt = performance.now();
      const waitMs = Math.min(maxMs, timeoutMs + replicationMs(request));
      const command = { id, method, request, timeoutMs: Math.min(Math.ceil(waitMs), UINT32_MAX) };
      const batch = encodeMessage(CommandBatch, { commands: [command] });
      const { writer, frames } = this;
      this.waiting.set(id, {
        resolve,
        sentAt,
        timeoutMs,
        maxMs,
        replicationMs: replicationMs(request),
        confirmer: frames,
        batch,
        writer,
      });
      this.expireAt(sentAt + timeoutMs);
      this.writer.add(batch, this.waiting.size === 1);
    });
  }

  private expireAt(at: number): void {
    if (this.timeout !== undefined && this.timeout.at <= at) return;
    this.stopTimer();
    // If this process was busy, the answers may be waiting in the socket. Node reads them before `setImmediate`.
    const expire = (): void => void setImmediate(() => this.expire());
    this.timeout = { timer: setTimeout(expire, Math.max(1, Math.ceil(at - performance.now()))), at };
  }

  private expire(): void {
    const now = performance.now();
    let next = Infinity;
    this.stopTimer();
    const late = [...this.waiting].filter(([, request]) => this.deadlineOf(request) <= now);
    // A store that does not read would otherwise fill the queue with requests that nobody waits for.
    const batches = new Set(late.map(([, { batch }]) => batch));
    for (const writer of new Set(late.map(([, request]) => request.writer))) writer.withdraw(batches);
    for (const [id] of late) this.end(id, { error: LATE });
    for (const request of this.waiting.values()) next = Math.min(next, this.deadlineOf(request));
    if (next < Infinity) this.expireAt(next);
  }

  private deadlineOf({ sentAt, timeoutMs, maxMs, replicationMs, confirmer }: Waiting): number {
    const progressAt = Math.max(sentAt, this.connection.transferredAt, this.frames?.transferredAt ?? sentAt);
    // A store that has not received the request is not replicating it. So a large request leaves a silent leader as
    // soon as a small one does.
    const mayHaveArrived = confirmer === undefined || confirmer.transferredAt > sentAt;
    return Math.min(progressAt + timeoutMs + (mayHaveArrived ? replicationMs : 0), sentAt + maxMs);
  }

  private stopTimer(): void {
    clearTimeout(this.timeout?.timer);
    this.timeout = undefined;
  }

  /** Accepts no more requests. The stream ends when the requests in flight have completed. */
  close(): void {
    this.isOver = true;
    this.endIfDone();
  }

  private end(id: number, outcome: Outcome<Uint8Array, CallError>): void {
    const request = this.waiting.get(id);
    if (request === undefined) return;
    this.waiting.delete(id);
    request.resolve(outcome);
    this.endIfDone();
  }

  private endIfDone(): void {
    if (!this.isOver || this.waiting.size > 0) return;
    this.stopTimer();
    this.call.end();
    this.frames?.destroy();
  }

  private endAll(error: CallError): void {
    this.isOver = true;
    for (const id of [...this.waiting.keys()]) this.end(id, { error });
    this.endIfDone();
  }
}
