import { Metadata, type MethodDefinition, type ServiceError, status } from '@grpc/grpc-js';
import { Unavailable } from '#kit/unavailable';
import { connectionProblem, SILENT_STORE } from '#server/grpc/connection-problem';
import { NO_ANSWER } from '#server/grpc/channel/relayed-connection';
import { StoreChannel } from '#server/grpc/channel/store-channel';
import type { Security } from '#server/grpc/security';
import { isWrongStore, type StoreOfCluster } from '#server/grpc/check-identity';

/** Another store than the wanted one has answered. */
export class WrongStore extends Unavailable {}

/**
 * Sends one request to one store, on a new connection.
 * @param wanted the store that must answer. Default: any
 * @param signal ends the attempt early
 * @throws Unavailable if there is no response; the message names the store and the cause. It can be a `WrongStore`
 */
export async function askStore<Request, Response>(
  address: string,
  security: Security | undefined,
  { path, requestSerialize, responseDeserialize }: MethodDefinition<Request, Response>,
  request: Request,
  wanted?: StoreOfCluster,
  timeoutMs = 2_000,
  signal?: AbortSignal,
): Promise<Response> {
  const channel = new StoreChannel({ address, security, wanted });
  const close = (): void => channel.close();
  signal?.addEventListener('abort', close);
  try {
    const connection = await channel.connectWithin(timeoutMs);
    signal?.throwIfAborted();
    if (connection === undefined)
      throw new Unavailable(`no connection to the store at ${address}: ${await diagnose(channel, timeoutMs, signal)}`);
    return await new Promise<Response>((resolve, reject) => {
      const answer = (error: ServiceError | null, response?: Response): void => {
        if (error === null) return resolve(response!);
        if (isWrongStore(error)) return reject(new WrongStore(error.details));
        reject(new Unavailable(`the store at ${address} refuses the request: ${error.details || status[error.code]}`));
      };
      connection.client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        new Metadata(),
        { deadline: Date.now() + timeoutMs },
        answer,
      );
    });
  } finally {
    signal?.removeEventListener('abort', close);
    close();
  }
}

async function diagnose({ problem, target }: StoreChannel, timeoutMs: number, signal?: AbortSignal): Promise<string> {
  // A second connection could succeed after a handshake that was only slow, and would then suggest a wrong cause.
  if (problem === undefined || problem === NO_ANSWER) return SILENT_STORE;
  const found = await connectionProblem(target.address, target.security, timeoutMs, signal);
  if (found !== undefined) return found;
  return target.security === undefined ? 'its connections may be encrypted: see --ca and --token-file' : problem;
}
