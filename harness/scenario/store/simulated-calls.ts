import { isBelowSafePoint } from '#cluster/client/request-refused';
import { methodNames } from '#cluster/services/method-table';
import { type MemberCalls, SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';
import { STORE_METHODS, type StoreCalls, type StoreMethods } from '#cluster/services/store-methods';
import { isFutureTimestamp } from '#cluster/transactions/future-guard';
import { Unavailable } from '#kit/unavailable';

/**
 * The methods of a store that clients call in the simulation. The response is `unknown` if the store does not know the
 * outcome.
 */
export type SimulatedCalls = {
  [Method in keyof StoreMethods]: (
    request: StoreMethods[Method]['request'],
  ) => Promise<StoreMethods[Method]['response'] | 'unknown'>;
};

/**
 * Wraps a store's methods so that they return `unknown` instead of rejecting with `Unavailable`. The refusal of a
 * timestamp below the safe point or far in the future, a status in gRPC, becomes `{ refusal }`.
 * @param calls the methods that the store implements. Calling any other method fails the run
 */
export function simulatedCalls(calls: Partial<StoreCalls>): SimulatedCalls {
  const call = (method: keyof StoreMethods) => (request: never) =>
    (calls[method]!(request) as Promise<unknown>).catch((error: unknown) =>
      isBelowSafePoint(error) || isFutureTimestamp(error) ? { refusal: error.message } : ifUnknown('unknown')(error),
    );
  return Object.fromEntries(
    methodNames(STORE_METHODS).map((method) => [method, call(method)]),
  ) as unknown as SimulatedCalls;
}

/**
 * The methods of a member of the replicated scheduler. The response is `unknown` if the member is not the acting
 * scheduler.
 */
export function simulatedSchedulerCalls(calls: SchedulerCalls & MemberCalls): object {
  const call = (method: keyof SchedulerCalls) => (request: never) =>
    (calls[method](request) as Promise<unknown>).catch(ifUnknown('unknown'));
  return { ...calls, ...Object.fromEntries(methodNames(SCHEDULER_METHODS).map((method) => [method, call(method)])) };
}

/**
 * Handles the rejection of a store's answer: a store rejects with `Unavailable` if it does not know the outcome. Any
 * other error ends the run.
 * @param response the response in that case
 */
export function ifUnknown<Response>(response: Response): (error: unknown) => Response {
  return (error) => {
    if (error instanceof Unavailable) return response;
    throw error;
  };
}
