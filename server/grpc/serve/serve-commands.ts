import { type ServerDuplexStream, status } from '@grpc/grpc-js';
import { STORE_METHODS, type StoreCalls } from '#cluster/services/store-methods';
import { AnswerBatch, type Command, type CommandBatch } from '#kit/wire/kvrpc';
import { BatchWriter } from '#server/grpc/batch-writer';
import { STORE_SERVICE } from '#server/grpc/client-methods';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import { outcomeOf, statusOfError } from '#server/grpc/unary-handler';

/** Backpressure: the stream is not read while this many of its requests are unanswered. */
const MAX_UNANSWERED = 4_096;

type Answer = AnswerBatch['answers'][number];

/**
 * Answers the requests of one `Commands` stream, each as soon as it is done.
 * @param calls missing methods are UNIMPLEMENTED
 * @returns a function that ends the stream after the requests in progress, but at the latest after `graceMs`
 */
export function serveCommands(
  call: ServerDuplexStream<CommandBatch, Uint8Array>,
  calls: Partial<StoreCalls>,
): (graceMs: number) => void {
  const writer = new BatchWriter(call);
  let unanswered = 0;
  let isEnding = false;
  const endIfDone = (): void => {
    // End the stream in the next turn of the event loop, after the batch writer has flushed the last answers.
    if (isEnding && unanswered === 0) setImmediate(() => call.end());
  };
  const answer = async (command: Command): Promise<void> => {
    writer.add(AnswerBatch.encode({ answers: [{ id: command.id, ...(await answerOf(calls, command)) }] }).finish());
    if (--unanswered < MAX_UNANSWERED && call.isPaused()) call.resume();
    endIfDone();
  };
  call.on('data', ({ commands }: CommandBatch) => {
    unanswered += commands.length;
    if (unanswered >= MAX_UNANSWERED) call.pause();
    for (const command of commands) void answer(command);
  });
  const end = (): void => {
    isEnding = true;
    endIfDone();
  };
  call.on('end', end);
  // An error means that the client is gone. Its requests still run to completion, as unary calls do.
  call.on('error', () => undefined);
  return (graceMs) => {
    end();
    // End the stream explicitly, so that the client can tell a stop from a broken connection.
    setTimeout(() => call.end(), graceMs).unref();
  };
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
