import type { handleBidiStreamingCall, Server, ServerDuplexStream } from '@grpc/grpc-js';
import { SchedulerService } from '#cluster/services/gen/schedulerpb_service';
import { methodNames } from '#cluster/services/method-table';
import {
  MEMBER_METHODS,
  type MemberCalls,
  SCHEDULER_METHODS,
  type SchedulerCalls,
} from '#cluster/services/scheduler-methods';
import type { FrameOffers } from './frames/frame-offers';
import { serviceDefinition } from './grpc-adapters';
import { outcomeOf, statusOfError, unaryHandlers } from './unary-handler';

/** The definition of the gRPC service `schedulerpb.Scheduler`. */
export const SCHEDULER_SERVICE = serviceDefinition(SchedulerService);

/** Registers the scheduler's service on a gRPC server. */
export function addSchedulerService(
  server: Server,
  calls: SchedulerCalls & Partial<MemberCalls>,
  offers?: FrameOffers,
): void {
  const names = methodNames(SCHEDULER_METHODS);
  const streams = names.filter((name) => SCHEDULER_SERVICE[name]!.requestStream);
  server.addService(SCHEDULER_SERVICE, {
    ...unaryHandlers(names, calls),
    ...unaryHandlers(methodNames(MEMBER_METHODS), calls),
    ...Object.fromEntries(
      streams.map((name) => [name, streamHandler(name, (request: never) => calls[name](request), offers)]),
    ),
  });
}

/**
 * Answers each request of a stream with one response, in the order of the requests. The stream's connection for frames
 * has an order of its own. A handler that fails ends the stream.
 */
function streamHandler<Request>(
  method: string,
  handle: (request: Request) => Promise<object>,
  offers: FrameOffers | undefined,
): handleBidiStreamingCall<Request, object> {
  const { requestDeserialize, responseSerialize } = SCHEDULER_SERVICE[method]!;
  return (call: ServerDuplexStream<Request, object>) => {
    let answered = Promise.resolve();
    let hasFailed = false;
    const answer = (request: Request, write: (response: object) => unknown): void => {
      const started = outcomeOf(method, () => handle(request));
      answered = answered.then(async () => {
        const outcome = await started;
        // After a failure, the caller would take a response for that of an earlier request.
        if (hasFailed) return;
        if ('response' in outcome) return void write(outcome.response);
        hasFailed = true;
        call.emit('error', statusOfError(outcome.error));
      });
    };
    call.on('data', (request: Request) => answer(request, (response) => call.write(response)));
    call.on('end', () => void answered.then(() => call.end()));
    offers?.offer(call, (frames) => {
      call.once('cancelled', () => frames.destroy());
      const write = (response: object): boolean => frames.write(responseSerialize(response));
      return (payload) => answer(requestDeserialize(payload) as Request, write);
    });
  };
}
