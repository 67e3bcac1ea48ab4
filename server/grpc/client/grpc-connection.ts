import { status } from '@grpc/grpc-js';
import type { AddressProblem } from '#cluster/client/connection-problem';
import { NotOffered, RequestRefused, ResponseTooLarge } from '#cluster/client/request-refused';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import { StoreDirectory } from '#cluster/members/store-directory';
import type { MessageCodec } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreMethods } from '#cluster/services/store-methods';
import { callProblem, CLOSED, refusalOfCaller } from '#server/grpc/channel/causes';
import { encodeMessage } from '#server/grpc/encode-message';
import type { CallError } from './command-stream';
import { KnownStore } from './known-store';
import { reachAny } from './reach-any';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import type { Security } from '#server/grpc/security';
import type { ClusterIdentity } from '#cluster/cluster-identity';
import { isWrongStore } from '#server/grpc/check-identity';

/** The longest attempt: 23 days. Node's timers and the deadlines of grpc-js overflow at 2^31 milliseconds. */
const ATTEMPT_MS_MAX = 2_000_000_000;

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
   * @param security the cluster's credentials, if it uses TLS
   * @param cluster the cluster whose stores must answer. Default: nothing is checked
   */
  constructor(
    stores: StoreDirectory | ReadonlyMap<number, string>,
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
    const outcome = await known.send({
      method,
      request: encode(method, request),
      calledAt,
      timeoutMs: Math.min(timeoutMs, ATTEMPT_MS_MAX),
      maxMs: Math.min(maxMs, ATTEMPT_MS_MAX),
    });
    if (!('error' in outcome)) return { kind: 'answered', response: outcome.response };
    if (outcome.error.code === status.UNIMPLEMENTED) throw new NotOffered(outcome.error.details);
    if (outcome.error.code === status.INVALID_ARGUMENT) throw new RequestRefused(outcome.error.details);
    const refusal = refusalOfCaller(outcome.error, address);
    if (refusal !== undefined) throw refusal;
    if (STORE_METHODS[method].isRepeatable && isTooLarge(outcome.error))
      throw new ResponseTooLarge(
        `InvalidArgument: the response is larger than ${MAX_STORE_MESSAGE_BYTES} bytes: request less at once`,
      );
    const problems = [{ ...(outcome.error.problem ?? callProblem(outcome.error)), storeId, address }];
    return { kind: outcome.error.isUnsent === true || isWrongStore(outcome.error) ? 'refused' : 'unknown', problems };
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

  /** Waits until one store accepts this client: see `reachAny`. @returns `undefined`, or the problem of each store */
  reach(timeoutMs: number): Promise<AddressProblem[] | undefined> {
    const candidates = this.directory.ids().map((storeId) => ({
      address: this.directory.get(storeId)!,
      attempt: async () => {
        const store = await this.connect(storeId);
        return store === undefined ? CLOSED : store.attempt(timeoutMs);
      },
    }));
    return reachAny(candidates, timeoutMs);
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
