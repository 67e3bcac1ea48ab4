import { type MessageCodec, methodNames } from '#cluster/services/method-table';
import { SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';

/**
 * Wraps the calls so that each message is encoded and decoded, as on a network. The two sides then share no object. For
 * tests.
 */
export function encodedCalls(calls: SchedulerCalls): SchedulerCalls {
  const encoded = methodNames(SCHEDULER_METHODS).map((method) => {
    const { request, response } = SCHEDULER_METHODS[method];
    const call = calls[method] as (request: unknown) => Promise<unknown>;
    return [method, async (sent: unknown) => copy(response, await call.call(calls, copy(request, sent)))];
  });
  return Object.fromEntries(encoded) as unknown as SchedulerCalls;
}

function copy(codec: MessageCodec<unknown>, message: unknown): unknown {
  return codec.decode(codec.encode(message).finish());
}
