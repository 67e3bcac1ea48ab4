import { Metadata, type CallOptions, type ServiceError, status } from '@grpc/grpc-js';
import type { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import type { KeyValue } from '#kit/engine';
import type { RegionError } from '#kit/wire/error';
import { RawDeleteRequest, RawGetRequest, RawPutRequest, RawScanRequest } from '#kit/wire/kvrpc';
import type { RawGetResponse, RawScanResponse } from '#kit/wire/kvrpc';
import { NO_ANSWER } from '#server/grpc/channel/causes';
import { StoreChannel } from '#server/grpc/channel/store-channel';
import { MESSAGE_LIMITS } from '#server/grpc/limits';
import type { Security } from '#server/grpc/security';

export interface RawKey {
  /** The column family. Default: `default`. */
  readonly cf?: string;
  readonly key: Uint8Array;
}

export interface RawEntry extends RawKey {
  readonly value: Uint8Array;
}

export interface RawRange {
  readonly cf?: string;
  readonly startKey: Uint8Array;
  /** The maximum number of entries. */
  readonly limit: number;
}

/** The timeout of a call, in milliseconds. */
const DEFAULT_TIMEOUT_MS = 10_000;

/**
 * A client for raw requests to one server. A call rejects with `RequestError` if the response has an error, and with
 * grpc-js's `ServiceError`, which has a `code`, if there is no response.
 */
export class GrpcRawClient {
  private readonly channel: StoreChannel;

  /** @param address `host:port`; it connects at the first request, and reconnects if the connection is lost */
  constructor(
    address: string,
    private readonly timeoutMs = DEFAULT_TIMEOUT_MS,
    security?: Security,
  ) {
    this.channel = new StoreChannel({ address, security, limits: MESSAGE_LIMITS });
  }

  /** The value of the key; `undefined` if the key does not exist. */
  async get(key: RawKey): Promise<Uint8Array | undefined> {
    const request = RawGetRequest.create(key);
    const response = await this.call<RawGetResponse>((client, ...rest) => client.rawGet(request, ...rest));
    return response.notFound ? undefined : response.value;
  }

  async put(entry: RawEntry): Promise<void> {
    const request = RawPutRequest.create(entry);
    await this.call((client, ...rest) => client.rawPut(request, ...rest));
  }

  async delete(key: RawKey): Promise<void> {
    const request = RawDeleteRequest.create(key);
    await this.call((client, ...rest) => client.rawDelete(request, ...rest));
  }

  /** The entries from `startKey` on, in ascending order of keys. */
  async scan(range: RawRange): Promise<KeyValue[]> {
    const request = RawScanRequest.create(range);
    const response = await this.call<RawScanResponse>((client, ...rest) => client.rawScan(request, ...rest));
    return response.kvs.map(({ key, value }) => ({ key, value }));
  }

  /** Closes the connection. Requests in flight still complete. */
  close(): void {
    this.channel.close();
  }

  private async call<Response extends RawResponse>(
    send: (...rest: CallArguments<Response>) => void,
  ): Promise<Response> {
    const deadline = Date.now() + this.timeoutMs;
    const connection = this.channel.current ?? (await this.channel.connectWithin(this.timeoutMs));
    if (connection === undefined) throw connectionError(this.channel);
    this.channel.hold();
    const response = await new Promise<Response>((resolve, reject) => {
      send(connection.client, new Metadata(), { deadline }, (error, answer) =>
        error ? reject(error) : resolve(answer),
      );
    }).finally(() => this.channel.release());
    if (response.regionError !== undefined) throw new RequestError(response.regionError.message, response.regionError);
    if (response.error !== '') throw new RequestError(response.error);
    return response;
  }
}

/** The error that grpc-js would give for a call without a connection. */
function connectionError({ isDown, problem }: StoreChannel): ServiceError {
  const code = isDown ? status.UNAVAILABLE : status.DEADLINE_EXCEEDED;
  const details = `no connection: ${problem?.reason ?? (isDown ? 'the client is closed' : NO_ANSWER)}`;
  return Object.assign(new Error(`${code} ${status[code]}: ${details}`), { code, details, metadata: new Metadata() });
}

/** The common fields of all raw responses. */
interface RawResponse {
  readonly regionError?: RegionError | undefined;
  readonly error: string;
}

type CallArguments<Response> = [
  TinyKvClient,
  Metadata,
  Partial<CallOptions>,
  (error: ServiceError | null, response: Response) => void,
];

/** Thrown if a response contains an error. The message is the response's error text. */
export class RequestError extends Error {
  override readonly name = 'RequestError';

  /** @param regionError set if the region rejected the request */
  constructor(
    message: string,
    readonly regionError?: RegionError,
  ) {
    super(message);
  }
}
