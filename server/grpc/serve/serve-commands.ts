import { status } from '@grpc/grpc-js';
import { BUSY } from '#cluster/production/admission';
import type { Caller } from '#cluster/services/caller';
import type { MethodMessages } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreCalls } from '#cluster/services/store-methods';
import { EMPTY_BYTES } from '#kit/bytes';
import { AnswerBatch, type Command, type CommandBatch } from '#kit/wire/kvrpc';
import { AnswerBacklogs, type Backlog } from '#server/grpc/answer-backlogs';
import { BatchWriter, type MessageStream } from '#server/grpc/batch-writer';
import { decodeRequest } from '#server/grpc/decode-request';
import { encodeMessage } from '#server/grpc/encode-message';
import { asBytes } from '#server/grpc/grpc-adapters';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import { Hangup, RemoteCaller } from '#server/grpc/remote-caller';
import { outcomeOf, statusOfError } from '#server/grpc/unary-handler';

/** Backpressure: the stream is not read while this many of its requests are unanswered. */
const MAX_UNANSWERED = 4_096;

/**
 * While the backlog of a stream is full, the stream is not read, and larger responses to earlier requests become region
 * errors. Such a request has written nothing, so the client repeats it.
 */
const SMALL_RESPONSE_BYTES = 1024;

type Answer = AnswerBatch['answers'][number];

/** The connection on which commands arrive: a gRPC stream, or its connection for frames. */
export interface CommandLane extends MessageStream {
  pause(): unknown;
  resume(): unknown;
  end(): unknown;
}

/** Answers the requests of one lane, each as soon as it is done. */
export class CommandServer {
  private readonly writer: BatchWriter;
  private readonly backlog: Backlog;
  private readonly hangup = new Hangup();
  private unanswered = 0;
  private isPaused = false;
  private isEnding = false;

  /**
   * @param calls missing methods are UNIMPLEMENTED
   * @param backlogs those of all clients of the store
   */
  constructor(
    private readonly lane: CommandLane,
    private readonly calls: Partial<StoreCalls>,
    backlogs = new AnswerBacklogs(),
  ) {
    this.writer = new BatchWriter(lane, () => this.applyBackpressure());
    this.backlog = backlogs.open();
    lane.on('drain', () => this.applyBackpressure());
  }

  receive({ commands }: CommandBatch): void {
    this.unanswered += commands.length;
    this.applyBackpressure();
    for (const command of commands) void this.answer(command);
  }

  /** Called when the client is gone. Drops its requests that still wait in a queue. */
  hangUp(): void {
    this.hangup.happen();
    this.applyBackpressure();
  }

  /** Ends the lane after the requests in progress, but at the latest after `graceMs`. */
  end(graceMs?: number): void {
    this.isEnding = true;
    this.endIfDone();
    // End the lane explicitly, so that the client can tell a stop from a broken connection.
    if (graceMs !== undefined) setTimeout(() => this.lane.end(), graceMs).unref();
  }

  private async answer(command: Command): Promise<void> {
    let answer = await answerOf(this.calls, command, new RemoteCaller(this.hangup, command.timeoutMs, this.backlog));
    if (this.backlog.isFull && answer.response.length > SMALL_RESPONSE_BYTES) answer = busy(command);
    if (!this.hangup.hasHappened)
      this.writer.add(encodeMessage(AnswerBatch, { answers: [answer] }), this.unanswered === 1);
    this.unanswered--;
    this.applyBackpressure();
    this.endIfDone();
  }

  private applyBackpressure(): void {
    this.backlog.resize(this.hangup.hasHappened ? 0 : this.writer.queuedBytes);
    const isFull = this.unanswered >= MAX_UNANSWERED || this.backlog.isFull;
    if (isFull === this.isPaused) return;
    this.isPaused = isFull;
    if (isFull) this.lane.pause();
    else this.lane.resume();
  }

  private endIfDone(): void {
    // End the lane in the next turn of the event loop, after the batch writer has flushed the last answers.
    if (this.isEnding && this.unanswered === 0) setImmediate(() => this.lane.end());
  }
}

/** Executes one command. Never rejects: an error becomes a status in the answer. */
async function answerOf(calls: Partial<StoreCalls>, { id, method, request }: Command, caller: Caller): Promise<Answer> {
  if (!Object.hasOwn(STORE_METHODS, method) || calls[method as keyof StoreCalls] === undefined)
    return failed(id, status.UNIMPLEMENTED, `there is no method ${method}`);
  const codecs: MethodMessages = STORE_METHODS[method as keyof StoreCalls];
  const outcome = await outcomeOf(method, async () => {
    const handle = calls[method as keyof StoreCalls] as (
      this: unknown,
      request: unknown,
      caller: Caller,
    ) => Promise<object>;
    const decoded = decodeRequest(codecs.request.decode, asBytes(request));
    return encodeMessage(codecs.response, await handle.call(calls, decoded, caller));
  });
  if ('error' in outcome) {
    const { code, details } = statusOfError(outcome.error);
    return failed(id, code, details);
  }
  if (outcome.response.length > MAX_STORE_MESSAGE_BYTES)
    return failed(id, status.RESOURCE_EXHAUSTED, `the response is larger than ${MAX_STORE_MESSAGE_BYTES} bytes`);
  return { id, response: outcome.response, status: status.OK, details: '' };
}

function busy({ id, method }: Command): Answer {
  const { response } = STORE_METHODS[method as keyof StoreCalls];
  const encoded = encodeMessage(response as MethodMessages['response'], response.create({ regionError: BUSY }));
  return { id, response: encoded, status: status.OK, details: '' };
}

function failed(id: number, code: status, details: string): Answer {
  return { id, response: EMPTY_BYTES, status: code, details };
}
