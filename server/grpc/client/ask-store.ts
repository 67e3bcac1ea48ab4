import { Metadata, type MethodDefinition, type ServiceError, status } from '@grpc/grpc-js';
import { Unavailable } from '#kit/unavailable';
import { connectionProblem } from '#server/grpc/connection-problem';
import { becomesReady, openChannel } from '#server/grpc/open-channel';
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
  const client = openChannel(address, security, wanted);
  const close = (): void => client.close();
  signal?.addEventListener('abort', close);
  try {
    if (!(await becomesReady(client, timeoutMs))) {
      signal?.throwIfAborted();
      const problem =
        (await connectionProblem(address, security, timeoutMs)) ??
        'its connections may be encrypted: see --ca and --token-file';
      throw new Unavailable(`no connection to the store at ${address}: ${problem}`);
    }
    return await new Promise<Response>((resolve, reject) => {
      const answer = (error: ServiceError | null, response?: Response): void => {
        if (error === null) return resolve(response!);
        if (isWrongStore(error)) return reject(new WrongStore(error.details));
        reject(new Unavailable(`the store at ${address} refuses the request: ${error.details || status[error.code]}`));
      };
      client.makeUnaryRequest(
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
