import { methodNames } from '#cluster/services/method-table';
import { SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';
import type { CallResult } from '#cluster/client/store-connection';
import { Unavailable } from '#kit/unavailable';

type Method = keyof SchedulerCalls;

/**
 * Implements each method of the scheduler as a remote call through `call`. A call that gets no answer is rejected with
 * `Unavailable`.
 */
export function schedulerCalls(
  call: (method: Method, request: unknown) => Promise<CallResult<unknown>>,
): SchedulerCalls {
  const send = async (method: Method, request: unknown): Promise<unknown> => {
    const outcome = await call(method, request);
    if (outcome.kind === 'answered') return outcome.response;
    const why = outcome.kind === 'refused' ? 'it is down' : 'it crashed, or no answer came in time';
    throw new Unavailable(`${method}: the scheduler did not answer: ${why}`);
  };
  const calls = methodNames(SCHEDULER_METHODS).map((method) => [method, (request: unknown) => send(method, request)]);
  return Object.fromEntries(calls) as unknown as SchedulerCalls;
}
