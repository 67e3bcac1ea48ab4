import { Metadata, status, type Client, type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { SchedulerSearch, type SchedulerSearchOptions } from '#cluster/scheduler-group/scheduler-search';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { RequestRefused } from '#cluster/client/request-refused';
import { Unavailable } from '#kit/unavailable';
import { type Store, StoreState } from '#kit/wire/meta';
import { becomesReady, openChannel } from '#server/grpc/open-channel';
import { SCHEDULER_SERVICE } from '#server/grpc/scheduler-service';
import type { Security } from '#server/grpc/security';
import type { StoreAddress } from '#server/grpc/store-address';
import type { ClusterIdentity } from '#cluster/cluster-identity';
import { WRONG_CLUSTER } from '#server/grpc/check-identity';

export interface SchedulerConnectionOptions extends Omit<SchedulerSearchOptions, 'answered'> {
  /**
   * Fetches all stores from the scheduler, including tombstones. It is called periodically, because any store can
   * become the scheduler, even one that was added later. Default: the list of stores never changes.
   */
  readonly stores?: () => Promise<readonly Store[]>;
  /** The cluster's credentials, if it uses TLS. */
  readonly security?: Security;
  /** The cluster whose stores must answer. Default: nothing is checked. */
  readonly cluster?: ClusterIdentity;
}

/** How often the list of stores is refreshed, in milliseconds. */
const STORES_INTERVAL_MS = 10_000;

/** The timeout for connecting to a member, in milliseconds. */
const CONNECT_TIMEOUT_MS = 300;

const CLOCK = {
  now: () => performance.now(),
  sleep: (delayMs: number) => new Promise<void>((resolve) => setTimeout(resolve, delayMs)),
  random: (bound: number) => Math.floor(Math.random() * bound),
};

/** Calls the scheduler over gRPC (`SchedulerSearch`), and keeps the list of stores up to date. */
export class SchedulerConnection {
  readonly calls: SchedulerCalls;
  private readonly search: SchedulerSearch<Member>;
  private askForStoresAt = 0;
  private readonly stores: SchedulerConnectionOptions['stores'];
  private readonly security: Security | undefined;
  private readonly cluster: ClusterIdentity | undefined;
  private readonly timer: NodeJS.Timeout | undefined;

  /** @param addresses the address of each store, by its id: `host:port`. There must be at least one */
  constructor(
    addresses: ReadonlyMap<number, string>,
    { stores, security, cluster, ...options }: SchedulerConnectionOptions = {},
  ) {
    this.security = security;
    this.cluster = cluster;
    this.stores = stores;
    const members = [...addresses].map(([storeId, address]) => new Member(storeId, address, security, cluster));
    this.search = new SchedulerSearch(members, CLOCK, { ...options, answered: () => this.maybeAskForStores() });
    this.calls = this.search.calls;
    // Refresh the list even while the client is idle. Otherwise all known stores could be replaced before its next
    // call.
    this.timer = stores && setInterval(() => this.maybeAskForStores(), STORES_INTERVAL_MS / 2).unref();
  }

  /**
   * Adds a store to the candidates for the scheduler, because a store that has just joined can become the scheduler.
   */
  hear({ storeId, address }: StoreAddress): void {
    const { search } = this;
    if (search.isClosed || search.stores.some((member) => member.storeId === storeId)) return;
    search.stores = [...search.stores, new Member(storeId, address, this.security, this.cluster)];
  }

  /** Closes the connections. Later calls are `Unavailable`. */
  close(): void {
    this.search.isClosed = true;
    clearInterval(this.timer);
    for (const member of this.search.stores) member.close();
  }

  private maybeAskForStores(): void {
    if (this.stores === undefined || performance.now() < this.askForStoresAt) return;
    this.askForStoresAt = performance.now() + STORES_INTERVAL_MS;
    this.stores().then(
      (stores) => this.learn(stores),
      () => undefined,
    );
  }

  /**
   * Adds new stores and drops tombstones. Known stores keep their addresses. A store that is missing from the list is
   * kept, because it may not have registered yet.
   */
  private learn(stores: readonly Store[]): void {
    const { search } = this;
    if (search.isClosed) return;
    const gone = stores.filter(({ state }) => state === StoreState.Tombstone).map(({ id }) => id);
    const known = search.stores.map(({ storeId }) => storeId);
    const unknown = stores.filter(({ id }) => !gone.includes(id) && !known.includes(id));
    const added = unknown.map(({ id, address }) => new Member(id, address, this.security, this.cluster));
    const isLeft = (member: Member): boolean => gone.includes(member.storeId) && member !== search.current;
    for (const member of search.stores.filter(isLeft)) member.close();
    search.stores = [...search.stores.filter((member) => !isLeft(member)), ...added];
  }
}

/** The connection to one store that may be the scheduler. */
class Member {
  private readonly client: Client;
  private readonly streams = new Map<string, RequestStream>();

  constructor(
    readonly storeId: number,
    private readonly address: string,
    security: Security | undefined,
    cluster: ClusterIdentity | undefined,
  ) {
    this.client = openChannel(address, security, cluster && { cluster, storeId });
  }

  async call(method: string, request: object, timeoutMs: number): Promise<object> {
    if (!(await becomesReady(this.client, Math.min(timeoutMs, CONNECT_TIMEOUT_MS))))
      throw new Unavailable(`the scheduler at ${this.address} cannot be reached`);
    return SCHEDULER_SERVICE[method]!.requestStream
      ? this.onStream(method, request, timeoutMs)
      : this.unary(method, request, timeoutMs);
  }

  close(): void {
    for (const stream of this.streams.values()) stream.end('the connection was closed');
    this.client.close();
  }

  private unary(method: string, request: object, timeoutMs: number): Promise<object> {
    const { path, requestSerialize, responseDeserialize } = SCHEDULER_SERVICE[method]!;
    const deadline = Date.now() + timeoutMs;
    return new Promise((resolve, reject) => {
      const answer = (error: ServiceError | null, response?: object): void =>
        error ? reject(errorOf(error, this.address)) : resolve(response!);
      this.client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize as (bytes: Buffer) => object,
        request,
        new Metadata(),
        { deadline },
        answer,
      );
    });
  }

  private onStream(method: string, request: object, timeoutMs: number): Promise<object> {
    let stream = this.streams.get(method);
    if (stream === undefined || stream.isOver)
      this.streams.set(method, (stream = new RequestStream(this.client, method, this.address)));
    return stream.call(request, timeoutMs);
  }
}

interface Waiting {
  readonly resolve: (response: object) => void;
  readonly reject: (error: Error) => void;
}

/** A long-lived stream for one method. The responses arrive in the order of the requests. */
class RequestStream {
  isOver = false;
  private readonly waiting: Waiting[] = [];
  private readonly stream: ClientDuplexStream<object, object>;

  constructor(client: Client, method: string, address: string) {
    const { path, requestSerialize, responseDeserialize } = SCHEDULER_SERVICE[method]!;
    this.stream = client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize as (bytes: Buffer) => object,
      new Metadata(),
      {},
    );
    this.stream.on('data', (response: object) => this.waiting.shift()?.resolve(response));
    this.stream
      .on('error', (error: ServiceError) => this.end(error.details, errorOf(error, address)))
      .on('end', () => this.end('the stream ended'));
  }

  /**
   * Sends a request. A timeout closes the stream and fails all of its calls, because responses are matched to requests
   * only by their order.
   */
  async call(request: object, timeoutMs: number): Promise<object> {
    const timer = setTimeout(() => this.end('no answer in time'), timeoutMs);
    try {
      return await new Promise((resolve, reject) => {
        this.waiting.push({ resolve, reject });
        this.stream.write(request);
      });
    } finally {
      clearTimeout(timer);
    }
  }

  end(reason: string, error: Error = new Unavailable(reason)): void {
    if (this.isOver) return;
    this.isOver = true;
    for (const { reject } of this.waiting.splice(0))
      reject(error instanceof Unavailable ? new Unavailable(`the scheduler does not answer: ${reason}`) : error);
    this.stream.cancel();
  }
}

/**
 * Converts a gRPC error. Most statuses become `Unavailable`, so that another store is tried. That includes
 * UNIMPLEMENTED, from a store of an earlier release.
 */
function errorOf({ code, details }: ServiceError, address: string): Error {
  if (code === WRONG_CLUSTER) return new RequestRefused(details);
  if (code === status.UNAUTHENTICATED) return new RequestRefused(`the store at ${address} says that ${details}`);
  return code === status.INVALID_ARGUMENT ? new Error(`scheduler: ${details}`) : new Unavailable(details);
}
