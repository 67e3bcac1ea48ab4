import { status } from '@grpc/grpc-js';
import { NotOffered, RequestRefused, ResponseTooLarge } from '#cluster/client/request-refused';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import { StoreDirectory } from '#cluster/members/store-directory';
import type { MessageCodec } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreMethods } from '#cluster/services/store-methods';
import { NO_ANSWER } from '#server/grpc/channel/relayed-connection';
import { encodeMessage } from '#server/grpc/encode-message';
import type { CallError } from './command-stream';
import { KnownStore, NOT_CONNECTED } from './known-store';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import type { Security } from '#server/grpc/security';
import type { ClusterIdentity } from '#cluster/cluster-identity';
import { isWrongStore, WRONG_CLUSTER } from '#server/grpc/check-identity';

/** A call without an answer, and the reason in human-readable form. */
export interface CallFailure {
  readonly storeId: number;
  readonly address: string;
  readonly reason: string;
}

/** The statuses of a request that had no effect, and that every other store would reject too. */
const REFUSALS: readonly status[] = [status.INVALID_ARGUMENT, status.UNAUTHENTICATED, WRONG_CLUSTER];

/**
 * A client's connections to stores over gRPC: one per store, opened at its first call.
 *
 * A call is `refused` only if the connection or its check failed, so nothing was sent, or if it has reached a wrong
 * store. Any other failure (a timeout, a lost connection, a store that stops) makes it `unknown`.
 */
export class GrpcConnection implements StoreConnection {
  private readonly clients = new Map<number, KnownStore>();
  private readonly directory: StoreDirectory;
  private readonly unwatch: () => void;
  private isClosed = false;

  /**
   * @param stores the known stores, or the fixed address of each store by its id: `host:port`
   * @param failed called for each call without a response
   * @param security the cluster's credentials, if it uses TLS
   * @param cluster the cluster whose stores must answer. Default: nothing is checked
   */
  constructor(
    stores: StoreDirectory | ReadonlyMap<number, string>,
    private readonly failed: (failure: CallFailure) => void = () => undefined,
    private readonly security?: Security,
    private readonly cluster?: ClusterIdentity,
  ) {
    this.directory = StoreDirectory.of(stores);
    this.unwatch = this.directory.watch((storeId) => {
      this.clients.get(storeId)?.close();
      this.clients.delete(storeId);
    });
  }

  /**
   * @throws RequestRefused if the request is invalid or too large, or the store's code for it is not implemented,
   *   or this connection is closed; nothing was changed
   * @throws ResponseTooLarge
   */
  async call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    request: StoreMethods[Method]['request'],
    timeoutMs: number,
    maxMs = timeoutMs,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    // This also ends the retries of work in the background, which would keep the program alive.
    if (this.isClosed) throw new RequestRefused('the client is closed');
    const known = this.clients.get(storeId) ?? (await this.connect(storeId));
    if (known === undefined) return { kind: 'refused', ...(this.directory.isRemoved(storeId) && { isRemoved: true }) };
    const { address } = known.channel.target;
    const calledAt = performance.now();
    const outcome = await known.send({ method, request: encode(method, request), calledAt, timeoutMs, maxMs });
    if (!('error' in outcome)) return { kind: 'answered', response: outcome.response };
    if (outcome.error.code === status.UNIMPLEMENTED) throw new NotOffered(outcome.error.details);
    if (REFUSALS.includes(outcome.error.code)) throw new RequestRefused(refusalOf(outcome.error, address));
    if (STORE_METHODS[method].isRepeatable && isTooLarge(outcome.error))
      throw new ResponseTooLarge(
        `InvalidArgument: the response is larger than ${MAX_STORE_MESSAGE_BYTES} bytes: request less at once`,
      );
    this.failed({ storeId, address, reason: reasonOf(outcome.error) });
    return { kind: outcome.error.isUnsent === true || isWrongStore(outcome.error) ? 'refused' : 'unknown' };
  }

  private open(storeId: number, address: string): KnownStore {
    const { security, cluster } = this;
    return new KnownStore({ address, security, wanted: cluster && { cluster, storeId } });
  }

  private async connect(storeId: number): Promise<KnownStore | undefined> {
    const address = await this.directory.find(storeId);
    if (address === undefined || this.isClosed) return undefined;
    // Another call may have connected while this one waited.
    const known = this.clients.get(storeId) ?? this.open(storeId, address);
    this.clients.set(storeId, known);
    return known;
  }

  /**
   * Whether any store can be reached. Completes as soon as one can, or after `timeoutMs` milliseconds.
   * @throws RequestRefused if only wrong stores answer
   */
  async reachesAny(timeoutMs: number): Promise<boolean> {
    const attempts = this.directory.ids().map(async (storeId) => {
      const store = await this.connect(storeId);
      const connection = await store?.channel.connectWithin(timeoutMs);
      if (connection?.isOpen !== true) throw new Error('not this one');
      const problem = await store!.identityProblem(connection, timeoutMs);
      if (problem !== undefined && isWrongStore(problem)) throw new RequestRefused(problem.details);
    });
    // Does not wait for slow stores after one was reached.
    return Promise.any(attempts).then(
      () => true,
      ({ errors }: AggregateError) => {
        const refusal = errors.find((error): error is RequestRefused => error instanceof RequestRefused);
        if (refusal !== undefined) throw refusal;
        return false;
      },
    );
  }

  /** Closes the connections. Calls in flight still complete. */
  close(): void {
    this.isClosed = true;
    this.unwatch();
    for (const store of this.clients.values()) store.close();
  }
}

/**
 * Encodes a request, and checks its size. gRPC would reject an oversized request too, but with a status that does not
 * show that nothing was sent.
 * @throws RequestRefused if the message is too large
 */
function encode<Method extends keyof StoreMethods>(method: Method, request: StoreMethods[Method]['request']): Buffer {
  const message = encodeMessage(STORE_METHODS[method].request as MessageCodec<typeof request>, request);
  if (message.length <= MAX_STORE_MESSAGE_BYTES) return message;
  throw new RequestRefused(
    `InvalidArgument: the request has ${message.length} bytes; the maximum is ${MAX_STORE_MESSAGE_BYTES}`,
  );
}

/**
 * Whether a message exceeded the size limit. The status alone is ambiguous, because an exhausted connection reports it
 * too.
 */
function isTooLarge({ code, details }: CallError): boolean {
  return code === status.RESOURCE_EXHAUSTED && details.includes('larger than');
}

function refusalOf({ code, details }: CallError, address: string): string {
  return code === status.UNAUTHENTICATED ? `the store at ${address} says that ${details}` : details;
}

function reasonOf(error: CallError): string {
  const { code, details } = error;
  if (error === NOT_CONNECTED || isWrongStore(error)) return details;
  return code === status.DEADLINE_EXCEEDED ? NO_ANSWER : `${status[code]}: ${details}`;
}
