import type { handleBidiStreamingCall, Server, ServerDuplexStream } from '@grpc/grpc-js';
import { SchedulerService } from '#cluster/services/gen/schedulerpb_service';
import { methodNames } from '#cluster/services/method-table';
import {
  MEMBER_METHODS,
  type MemberCalls,
  SCHEDULER_METHODS,
  type SchedulerCalls,
} from '#cluster/services/scheduler-methods';
import { serviceDefinition } from './grpc-adapters';
import { outcomeOf, statusOfError, unaryHandlers } from './unary-handler';

/** The definition of the gRPC service `schedulerpb.Scheduler`. */
export const SCHEDULER_SERVICE = serviceDefinition(SchedulerService);

/** Registers the scheduler's service on a gRPC server. */
export function addSchedulerService(server: Server, calls: SchedulerCalls & Partial<MemberCalls>): void {
  const names = methodNames(SCHEDULER_METHODS);
  const streams = names.filter((name) => SCHEDULER_SERVICE[name]!.requestStream);
  server.addService(SCHEDULER_SERVICE, {
    ...unaryHandlers(names, calls),
    ...unaryHandlers(methodNames(MEMBER_METHODS), calls),
    ...Object.fromEntries(streams.map((name) => [name, streamHandler(name, (request: never) => calls[name](request))])),
  });
}

/**
 * Answers each request of a stream with one response, in the order of the requests. A handler that fails ends the
 * stream.
 */
function streamHandler<Request, Response>(
  method: string,
  handle: (request: Request) => Promise<Response>,
): handleBidiStreamingCall<Request, Response> {
  return (call: ServerDuplexStream<Request, Response>) => {
    let answered = Promise.resolve();
    call.on('data', (request: Request) => {
      const started = outcomeOf(method, () => handle(request));
      answered = answered.then(async () => {
        const outcome = await started;
        if ('response' in outcome) call.write(outcome.response);
        else call.emit('error', statusOfError(outcome.error));
      });
    });
    call.on('end', () => void answered.then(() => call.end()));
  };
}
