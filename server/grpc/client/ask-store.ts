import type { MethodDefinition } from '@grpc/grpc-js';

import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { callProblem, CLOSED, SILENT } from '#server/grpc/channel/causes';
import { withTimeout } from '#server/grpc/channel/deadline';
import type { RelayedConnection, StoreTarget } from '#server/grpc/channel/relayed-connection';
import { StoreChannel } from '#server/grpc/channel/store-channel';
import type { Outcome } from '#server/grpc/grpc-adapters';
import { type CallError, LATE } from './command-stream';

/** The default timeout for connecting to a store, and for its answer, in milliseconds. */
export const ASK_TIMEOUT_MS = 2_000;

/**
 * Sends one request to one store, on a new connection.
 * @param signal ends the attempt early
 */
export async function askStore<Request, Response>(
  target: StoreTarget,
  method: MethodDefinition<Request, Response>,
  request: Request,
  timeoutMs = ASK_TIMEOUT_MS,
  signal?: AbortSignal,
): Promise<Outcome<Response, ConnectionProblem>> {
  const channel = new StoreChannel(target);
  const close = (): void => channel.close();
  signal?.addEventListener('abort', close);
  try {
    const connection = await channel.connectWithin(timeoutMs);
    if (connection === undefined) return { error: channel.problem ?? SILENT };
    if (!connection.isOpen) return { error: CLOSED };
    const outcome = await callWithin(connection, method, request, timeoutMs);
    return 'error' in outcome ? { error: callProblem(outcome.error) } : outcome;
  } finally {
    signal?.removeEventListener('abort', close);
    close();
  }
}

/** Makes a unary call. It has no deadline of gRPC, because that would also count a pause of this process. */
export async function callWithin<Request, Response>(
  { client }: RelayedConnection,
  { path, requestSerialize, responseDeserialize }: MethodDefinition<Request, Response>,
  request: Request,
  timeoutMs: number,
): Promise<Outcome<Response, CallError>> {
  let end!: (outcome: Outcome<Response, CallError>) => void;
  const ended = new Promise<Outcome<Response, CallError>>((resolve) => (end = resolve));
  const call = client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, (error, response) =>
    end(error === null ? { response: response! } : { error }),
  );
  const outcome = await withTimeout(ended, timeoutMs, undefined);
  if (outcome === undefined) call.cancel();
  return outcome ?? { error: LATE };
}
