import { connectivityState, Metadata, status } from '@grpc/grpc-js';
import { NotOffered, RequestRefused, ResponseTooLarge } from '#cluster/client/request-refused';
import { SingleFlight } from '#cluster/client/single-flight';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import { StoreDirectory } from '#cluster/members/store-directory';
import type { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import type { MessageCodec } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreMethods } from '#cluster/services/store-methods';
import { copyBytes } from '#kit/bytes';
import { encodeMessage } from '#server/grpc/encode-message';
import type { Outcome } from '#server/grpc/grpc-adapters';
import { type CallError, CommandStream, LATE } from './command-stream';
import { STORE_SERVICE } from '#server/grpc/client-methods';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import { becomesReady, openChannel } from '#server/grpc/open-channel';
import type { Security } from '#server/grpc/security';
import { MAX_BATCH_BYTES } from '#server/grpc/batch-writer';
import type { ClusterIdentity } from '#cluster/cluster-identity';
import { HealthService } from '#cluster/services/gen/health';
import { isWrongStore, type StoreOfCluster, WRONG_CLUSTER } from '#server/grpc/check-identity';

/** A call without an answer, and the reason in human-readable form. */
export interface CallFailure {
  readonly storeId: number;
  readonly address: string;
  readonly reason: string;
}

const CLOSED = { code: status.CANCELLED, details: 'the connection was closed' };

/** The connection to one store. */
class KnownStore {
  readonly client: TinyKvClient;
  private commands: CommandStream | undefined;
  /** Whether the store supports the `Commands` stream. A store of an earlier release accepts only unary calls. */
  private takesCommands = true;
  private isClosed = false;
  private readonly connecting = new SingleFlight<string, boolean>();
  private readonly identifying = new SingleFlight<string, CallError | undefined>();

  constructor(
    readonly address: string,
    readonly security: Security | undefined,
    private readonly wanted: StoreOfCluster | undefined,
  ) {
    this.client = openChannel(address, security, wanted);
  }

  /** Connects, if necessary. Concurrent requests share the attempt. */
  async isReady(timeoutMs: number): Promise<boolean> {
    if (this.client.getChannel().getConnectivityState(true) === connectivityState.READY) return true;
    const attempt = this.connecting.run(this.address, () => becomesReady(this.client, CONNECT_TIMEOUT_MS));
    return withTimeout(attempt, timeoutMs, false);
  }

  /** Makes a call without an effect, to find out who answers. Returns an error for a wrong store or no answer. */
  async identityProblem(timeoutMs: number): Promise<CallError | undefined> {
    if (this.wanted === undefined) return undefined;
    const { path, requestSerialize, responseDeserialize } = HealthService.check;
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise((resolve) => {
      this.client.makeUnaryRequest(path, requestSerialize, responseDeserialize, { service: '' }, options, (error) =>
        resolve(error === null || error.code === status.UNIMPLEMENTED ? undefined : error),
      );
    });
  }

  /** Sends an encoded request: on the shared stream if possible, otherwise as a unary call. */
  async send(method: keyof StoreMethods, request: Buffer, timeoutMs: number): Promise<Outcome<object, CallError>> {
    // Without an open stream, the connection may be new. A store of an earlier release would execute a request that is
    // for another cluster, so the request waits until the store has named its cluster.
    if (this.wanted !== undefined && (this.commands === undefined || this.commands.isOver)) {
      const deadline = Date.now() + timeoutMs;
      const check = this.identifying.run(this.address, () => this.identityProblem(timeoutMs));
      const error = await withTimeout(check, timeoutMs, LATE);
      if (error !== undefined) return { error: { code: error.code, details: error.details, isUnsent: true } };
      if (this.isClosed) return { error: CLOSED };
      timeoutMs = Math.max(1, deadline - Date.now());
    }
    if (!this.takesCommands || request.length > MAX_BATCH_BYTES) return this.sendUnary(method, request, timeoutMs);
    if (this.commands === undefined || this.commands.isOver)
      this.commands = new CommandStream(this.client, this, () => (this.takesCommands = false));
    const outcome = await this.commands.send(method, request, timeoutMs);
    // Decoded from a copy, so that a value that the caller keeps does not keep the answers to other requests.
    if ('response' in outcome) return { response: STORE_METHODS[method].response.decode(copyBytes(outcome.response)) };
    return this.takesCommands ? outcome : this.sendUnary(method, request, timeoutMs);
  }

  close(): void {
    this.isClosed = true;
    this.commands?.close();
    this.client.close();
  }

  private sendUnary(
    method: keyof StoreMethods,
    request: Buffer,
    timeoutMs: number,
  ): Promise<Outcome<object, CallError>> {
    const { path, responseDeserialize } = STORE_SERVICE[method]!;
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise((resolve) => {
      const answer = (error: CallError | null, response?: object): void =>
        resolve(error ? { error } : { response: response! });
      this.client.makeUnaryRequest(
        path,
        (bytes: Buffer) => bytes,
        responseDeserialize,
        request,
        new Metadata(),
        options,
        answer,
      );
    });
  }
}

/**
 * The timeout for connecting, in milliseconds. A store that takes longer is paused or down: the client tries another
 * one.
 */
const CONNECT_TIMEOUT_MS = 1_000;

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
   * @throws RequestRefused if the request is invalid or too large, or the store's code for it is not implemented;
   *   nothing was changed
   * @throws ResponseTooLarge
   */
  async call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    request: StoreMethods[Method]['request'],
    timeoutMs: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    const known = this.clients.get(storeId) ?? (await this.connect(storeId));
    if (known === undefined) return { kind: 'refused', ...(this.directory.isRemoved(storeId) && { isRemoved: true }) };
    const { address } = known;
    const message = encode(method, request);
    const deadline = Date.now() + timeoutMs;
    if (!(await known.isReady(timeoutMs))) {
      this.failed({ storeId, address, reason: 'connection failed' });
      return { kind: 'refused' };
    }
    const outcome = await known.send(method, message, Math.max(1, deadline - Date.now()));
    if (!('error' in outcome)) return { kind: 'answered', response: outcome.response };
    if (outcome.error.code === status.UNIMPLEMENTED) throw new NotOffered(outcome.error.details);
    if (REFUSALS.includes(outcome.error.code)) throw new RequestRefused(refusalOf(outcome.error, known.address));
    if (STORE_METHODS[method].isRepeatable && isTooLarge(outcome.error))
      throw new ResponseTooLarge(
        `InvalidArgument: the response is larger than ${MAX_STORE_MESSAGE_BYTES} bytes: request less at once`,
      );
    this.failed({ storeId, address, reason: reasonOf(outcome.error) });
    return { kind: outcome.error.isUnsent === true || isWrongStore(outcome.error) ? 'refused' : 'unknown' };
  }

  private open(storeId: number, address: string): KnownStore {
    const { security, cluster } = this;
    return new KnownStore(address, security, cluster && { cluster, storeId });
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
      if (store === undefined || !(await becomesReady(store.client, timeoutMs))) throw new Error('not this one');
      const problem = await store.identityProblem(timeoutMs);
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

/** Waits for a shared call, but only as long as this caller's own timeout allows. Then the result is `late`. */
function withTimeout<Result>(call: Promise<Result>, timeoutMs: number, late: Result): Promise<Result> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, timeoutMs, late);
    void call.then(resolve, reject).finally(() => clearTimeout(timer));
  });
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

function reasonOf({ code, details }: CallError): string {
  if (isWrongStore({ code })) return details;
  return code === status.DEADLINE_EXCEEDED ? 'no answer in time' : `${status[code]}: ${details}`;
}
