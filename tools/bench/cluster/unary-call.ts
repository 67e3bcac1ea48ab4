import { type Client, Metadata } from '@grpc/grpc-js';

interface UnaryMethod<Response> {
  readonly path: string;
  readonly decode: (bytes: Buffer) => Response;
}

/** Sends one request as a gRPC call of its own. @throws ServiceError */
export function unaryCall<Response>(
  client: Client,
  method: UnaryMethod<Response>,
  request: Buffer,
  timeoutMs: number,
): Promise<Response> {
  const options = { deadline: Date.now() + timeoutMs };
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      method.path,
      (bytes: Buffer) => bytes,
      method.decode,
      request,
      new Metadata(),
      options,
      (error, response) => (error ? reject(error) : resolve(response!)),
    );
  });
}
