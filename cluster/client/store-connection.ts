import type { StoreMethods } from '#cluster/services/store-methods';

import { OVERLOADED } from './client-windows';
import { type AddressProblem, Unreachable } from './connection-problem';

/** The outcome of a call, as far as the client knows it. */
export type CallResult<Response> = { readonly kind: 'answered'; readonly response: Response } | CallFailure;

/** A call without a response. `problems` are its causes, if the connection knows them. */
export type CallFailure =
  /**
   * The request did not take effect and never will. `isRemoved` is set if the store has left the cluster. `isQueued` is
   * set if the request got no place in the client's window, and `isOverloaded` too if the cluster was answering others.
   */
  | {
      readonly kind: 'refused';
      readonly problems?: readonly AddressProblem[];
      readonly isRemoved?: boolean;
      readonly isQueued?: boolean;
      readonly isOverloaded?: boolean;
    }
  /** The connection broke, or the call timed out. The request may have taken effect, or may still take effect. */
  | { readonly kind: 'unknown'; readonly problems?: readonly AddressProblem[] };

export const OVERLOAD: CallFailure = { kind: 'refused', isQueued: true, isOverloaded: true };

/** A request has spent its time in a queue of the client, and was never sent. */
export class QueueTimeout extends Unreachable {}

/** The error for a call without a response. @param silence the message, unless the client itself is overloaded */
export function unavailableAfter(failure: CallFailure | undefined, silence: string): Unreachable {
  if (failure?.kind !== 'refused' || failure.isQueued !== true) return new Unreachable(silence, failure?.problems);
  return failure.isOverloaded === true ? new QueueTimeout(OVERLOADED) : new QueueTimeout(silence, failure.problems);
}

export function mapResult<From, To>(result: CallResult<From>, map: (response: From) => To): CallResult<To> {
  return result.kind === 'answered' ? { kind: 'answered', response: map(result.response) } : result;
}

/** A client's connection to the stores. Implementations: the simulated network, and gRPC. */
export interface StoreConnection {
  /**
   * Calls a method of a store and waits `timeoutMs` for its answer. A network failure is reported in the result, never
   * as a rejection.
   * @param maxMs a connection with a limited bandwidth may wait up to this long, while large messages are transferred.
   *   Default: `timeoutMs`
   */
  call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    request: StoreMethods[Method]['request'],
    timeoutMs: number,
    maxMs?: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>>;
}
