import type { StoreMethods } from '#cluster/services/store-methods';

import { OVERLOADED } from './client-windows';

/** The outcome of a call, as far as the client knows it. */
export type CallResult<Response> =
  /** The store answered. */
  | { readonly kind: 'answered'; readonly response: Response }
  /**
   * The request did not take effect and never will. `isRemoved` is set if the store has left the cluster, and
   * `isOverloaded` if the request got no place in the client's window.
   */
  | { readonly kind: 'refused'; readonly isRemoved?: boolean; readonly isOverloaded?: boolean }
  /** The connection broke, or the call timed out. The request may have taken effect, or may still take effect. */
  | { readonly kind: 'unknown' };

/** Why a call has no response: `OVERLOADED` if the client has not sent it, and otherwise `reason`. */
export function failureReason(result: CallResult<unknown> | undefined, reason: string): string {
  return result?.kind === 'refused' && result.isOverloaded === true ? OVERLOADED : reason;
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
