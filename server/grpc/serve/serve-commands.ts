import { status } from '@grpc/grpc-js';
import { STORE_METHODS, type StoreCalls } from '#cluster/services/store-methods';
import { AnswerBatch, type Command, type CommandBatch } from '#kit/wire/kvrpc';
import { BatchWriter, type MessageStream } from '#server/grpc/batch-writer';
import { STORE_SERVICE } from '#server/grpc/client-methods';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import { outcomeOf, statusOfError } from '#server/grpc/unary-handler';

/** Backpressure: the stream is not read while this many of its requests are unanswered. */
const MAX_UNANSWERED = 4_096;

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
  private unanswered = 0;
  private isPaused = false;
  private isEnding = false;

  /** @param calls missing methods are UNIMPLEMENTED */
  constructor(
    private readonly lane: CommandLane,
    private readonly calls: Partial<StoreCalls>,
  ) {
    this.writer = new BatchWriter(lane);
  }

  receive({ commands }: CommandBatch): void {
    this.unanswered += commands.length;
    if (this.unanswered >= MAX_UNANSWERED) {
      this.isPaused = true;
      this.lane.pause();
    }
    for (const command of commands) void this.answer(command);
  }

  /** Ends the lane after the requests in progress, but at the latest after `graceMs`. */
  end(graceMs?: number): void {
    this.isEnding = true;
    this.endIfDone();
    // End the lane explicitly, so that the client can tell a stop from a broken connection.
    if (graceMs !== undefined) setTimeout(() => this.lane.end(), graceMs).unref();
  }

  private async answer(command: Command): Promise<void> {
    const answer = await answerOf(this.calls, command);
    this.writer.add(AnswerBatch.encode({ answers: [{ id: command.id, ...answer }] }).finish());
    if (--this.unanswered < MAX_UNANSWERED && this.isPaused) {
      this.isPaused = false;
      this.lane.resume();
    }
    this.endIfDone();
  }

  private endIfDone(): void {
    // End the lane in the next turn of the event loop, after the batch writer has flushed the last answers.
    if (this.isEnding && this.unanswered === 0) setImmediate(() => this.lane.end());
  }
}

/** Executes one command. Never rejects: an error becomes a status in the answer. */
async function answerOf(calls: Partial<StoreCalls>, { method, request }: Command): Promise<Omit<Answer, 'id'>> {
  if (!Object.hasOwn(STORE_METHODS, method) || calls[method as keyof StoreCalls] === undefined)
    return failed(status.UNIMPLEMENTED, `there is no method ${method}`);
  const { requestDeserialize, responseSerialize } = STORE_SERVICE[method]!;
  const outcome = await outcomeOf(method, async () => {
    const handle = calls[method as keyof StoreCalls] as (this: unknown, request: object) => Promise<object>;
    return responseSerialize(await handle.call(calls, requestDeserialize(request as Buffer)));
  });
  if ('error' in outcome) {
    const { code, details } = statusOfError(outcome.error);
    return failed(code, details);
  }
  if (outcome.response.length > MAX_STORE_MESSAGE_BYTES)
    return failed(status.RESOURCE_EXHAUSTED, `the response is larger than ${MAX_STORE_MESSAGE_BYTES} bytes`);
  return { response: outcome.response, status: status.OK, details: '' };
}

function failed(code: status, details: string): Omit<Answer, 'id'> {
  return { response: new Uint8Array(0), status: code, details };
}
