import { Metadata, status, type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { Discovery, type DiscoveryOptions, REFRESH_MS } from '#cluster/members/discovery';
import { SchedulerSearch } from '#cluster/members/scheduler-search';
import { StoreDirectory } from '#cluster/members/store-directory';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { type ConnectionProblem, Unreachable } from '#cluster/client/connection-problem';
import { Unavailable } from '#kit/unavailable';
import type { RequestHeader } from '#kit/wire/scheduler';
import type { FrameSocket } from '#server/grpc/frames/frame-socket';
import { askingForFrames, moveToFrames } from '#server/grpc/frames/move-to-frames';
import { callProblem, CLOSED, refusalOfCaller, SILENT } from '#server/grpc/channel/causes';
import type { RelayedConnection, StoreTarget } from '#server/grpc/channel/relayed-connection';
import { StoreChannel } from '#server/grpc/channel/store-channel';
import { SCHEDULER_SERVICE } from '#server/grpc/scheduler-service';
import type { Security } from '#server/grpc/security';
import type { ClusterIdentity } from '#cluster/cluster-identity';

export interface SchedulerConnectionOptions extends Partial<DiscoveryOptions> {
  /** The cluster's credentials, if it uses TLS. */
  readonly security?: Security;
  /** The cluster whose stores must answer. Default: nothing is checked. */
  readonly cluster?: ClusterIdentity;
  /**
   * The scheduler's methods on the store `storeId`, which is the caller itself. They are called without gRPC.
   * `undefined` while that store does not serve.
   */
  readonly ownCalls?: () => SchedulerCalls | undefined;
}

/** The timeout for connecting to a member, in milliseconds. */
const CONNECT_TIMEOUT_MS = 300;

/** A stream is replaced if its connection works, but a request has no response for this long, in milliseconds. */
const STUCK_MS = 60_000;

const CLOCK = {
  now: () => performance.now(),
  sleep: (delayMs: number) => new Promise<void>((resolve) => setTimeout(resolve, delayMs)),
  random: (bound: number) => Math.floor(Math.random() * bound),
};

/** Calls the scheduler over gRPC (`SchedulerSearch`), and keeps the directory of stores up to date (`Discovery`). */
export class SchedulerConnection {
  readonly calls: SchedulerCalls;
  readonly directory: StoreDirectory;
  /** Missing if the stores are fixed. */
  readonly discovery: Discovery | undefined;
  private readonly search: SchedulerSearch;
  private readonly members = new Map<number, Member>();
  private readonly timer: NodeJS.Timeout | undefined;

  /** @param stores with a map of addresses by store id, only these stores are ever asked */
  constructor(
    stores: StoreDirectory | ReadonlyMap<number, string>,
    private readonly options: SchedulerConnectionOptions = {},
  ) {
    const directory = (this.directory = StoreDirectory.of(stores));
    const environment = { directory, runtime: CLOCK, call: this.call.bind(this) };
    const { clusterId = 0 } = options;
    const discovery = stores === directory ? new Discovery(environment, { ...options, clusterId }) : undefined;
    this.discovery = discovery;
    this.search = discovery?.search ?? new SchedulerSearch(environment, options);
    this.calls = this.search.calls;
    this.timer = discovery && setInterval(() => void discovery.refresh(), REFRESH_MS).unref();
    directory.watch((storeId) => this.disconnect(storeId));
  }

  /** Closes the connections. Later calls are `Unavailable`. */
  close(): void {
    this.search.isClosed = true;
    clearInterval(this.timer);
    for (const storeId of this.members.keys()) this.disconnect(storeId);
  }

  private call(storeId: number, method: string, request: object, timeoutMs: number): Promise<object> {
    if (this.search.isClosed) return Promise.reject(new Unavailable('the connection to the scheduler is closed'));
    const ownCalls = storeId === this.options.storeId ? this.options.ownCalls?.() : undefined;
    if (ownCalls !== undefined) return callDirectly(ownCalls, method, request, timeoutMs);
    let member = this.members.get(storeId);
    if (member === undefined) {
      const address = this.directory.knows(storeId) ? this.directory.get(storeId) : undefined;
      if (address === undefined) return Promise.reject(new Unavailable(`store ${storeId} was removed`));
      this.members.set(storeId, (member = new Member(storeId, address, this.options.security, this.options.cluster)));
    }
    return member.call(method, request, timeoutMs);
  }

  private disconnect(storeId: number): void {
    this.members.get(storeId)?.close();
    this.members.delete(storeId);
  }
}

/** Calls a method in this process. It needs a timeout too, because a scheduler without a quorum does not answer. */
function callDirectly(calls: SchedulerCalls, method: string, request: object, timeoutMs: number): Promise<object> {
  const call = calls[method as keyof SchedulerCalls] as (request: object) => Promise<object>;
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Unavailable('the scheduler does not answer in time')), timeoutMs);
    void call(request)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/** The connection to one store that may be the scheduler. */
class Member {
  private readonly channel: StoreChannel;
  private readonly streams = new Map<string, RequestStream>();

  constructor(storeId: number, address: string, security: Security | undefined, cluster: ClusterIdentity | undefined) {
    this.channel = new StoreChannel({ address, security, wanted: cluster && { cluster, storeId } });
  }

  async call(method: string, request: object, timeoutMs: number): Promise<object> {
    const connection = await this.channel.connectWithin(Math.min(timeoutMs, CONNECT_TIMEOUT_MS));
    if (connection === undefined) throw unreachable(this.channel.target, this.channel.problem ?? SILENT);
    if (!connection.isOpen) throw unreachable(connection.target, CLOSED);
    return SCHEDULER_SERVICE[method]!.requestStream
      ? this.onStream(connection, method, request, timeoutMs)
      : this.unary(connection, method, request, timeoutMs);
  }

  close(): void {
    for (const stream of this.streams.values()) stream.end();
    this.channel.close();
  }

  private unary(
    { client, target }: RelayedConnection,
    method: string,
    request: object,
    timeoutMs: number,
  ): Promise<object> {
    const { path, requestSerialize, responseDeserialize } = SCHEDULER_SERVICE[method]!;
    const deadline = Date.now() + timeoutMs;
    return new Promise((resolve, reject) => {
      const answer = (error: ServiceError | null, response?: object): void =>
        error ? reject(errorOf(error, target)) : resolve(response!);
      client.makeUnaryRequest(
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

  private onStream(connection: RelayedConnection, method: string, request: object, timeoutMs: number): Promise<object> {
    // Responses have the order of requests. So a detour has its own stream, on which it cannot hold up direct requests.
    const name = `${method} ${(request as { header?: RequestHeader }).header?.forwardTo ?? ''}`;
    let stream = this.streams.get(name);
    if (stream === undefined || stream.isOver) this.streams.set(name, (stream = new RequestStream(connection, method)));
    return stream.call(request, timeoutMs);
  }
}

interface Waiting {
  readonly resolve: (response: object) => void;
  readonly reject: (error: Error) => void;
  /** A value of `performance.now()`. */
  readonly sentAt: number;
}

/** A long-lived stream for one method. On each of its two connections, responses have the order of requests. */
class RequestStream {
  isOver = false;
  private readonly waiting: Waiting[] = [];
  private readonly waitingForFrames: Waiting[] = [];
  private readonly stream: ClientDuplexStream<object, object>;
  private readonly encode: (request: object) => Buffer;
  private frames: FrameSocket | undefined;
  private readonly target: StoreTarget;

  constructor({ client, target }: RelayedConnection, method: string) {
    this.target = target;
    const { path, requestSerialize, responseDeserialize } = SCHEDULER_SERVICE[method]!;
    this.stream = client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize as (bytes: Buffer) => object,
      askingForFrames(),
      {},
    );
    this.encode = requestSerialize;
    this.stream.on('data', (response: object) => this.waiting.shift()?.resolve(response));
    this.stream.on('error', (error: ServiceError) => this.end(errorOf(error, target))).on('end', () => this.end());
    void moveToFrames(this.stream, target, (frames) => {
      if (this.isOver) return frames.destroy();
      this.frames = frames;
      frames.receive = (payload) => {
        const response = responseDeserialize(payload);
        this.waitingForFrames.shift()?.resolve(response);
      };
      frames.on('close', () => this.end());
    });
  }

  /**
   * Sends a request. A timeout fails all calls of the stream, because their responses would come after the late one.
   */
  async call(request: object, timeoutMs: number): Promise<object> {
    const timer = setTimeout(() => this.timeOut(), timeoutMs);
    try {
      return await new Promise((resolve, reject) => {
        (this.frames === undefined ? this.waiting : this.waitingForFrames).push({
          resolve,
          reject,
          sentAt: performance.now(),
        });
        if (this.frames === undefined) this.stream.write(request);
        else this.frames.write(this.encode(request));
      });
    } finally {
      clearTimeout(timer);
    }
  }

  end(error: Error = unreachable(this.target, CLOSED)): void {
    if (this.isOver) return;
    this.isOver = true;
    this.rejectAll(error);
    this.stream.cancel();
    this.frames?.destroy();
  }

  /**
   * The failed calls keep their places, because responses are matched to requests by their order. So a scheduler that
   * is only busy keeps its stream.
   */
  private timeOut(): void {
    const oldest = this.waiting[0] ?? this.waitingForFrames[0];
    const error = unreachable(this.target, SILENT);
    if (oldest !== undefined && performance.now() - oldest.sentAt >= STUCK_MS) this.end(error);
    else this.rejectAll(error);
  }

  private rejectAll(error: Error): void {
    for (const { reject } of [...this.waiting, ...this.waitingForFrames]) reject(error);
  }
}

/** Converts a gRPC error. Most statuses become `Unavailable`, so that another store is tried. */
function errorOf(error: ServiceError, target: StoreTarget): Error {
  if (error.code === status.INVALID_ARGUMENT) return new Error(`scheduler: ${error.details}`);
  // A store that is not the scheduler says so with this status, and has no problem.
  if (error.code === status.UNAVAILABLE) return new Unavailable(`the scheduler does not answer: ${error.details}`);
  return refusalOfCaller(error, target.address) ?? unreachable(target, callProblem(error));
}

function unreachable({ address, wanted }: StoreTarget, problem: ConnectionProblem): Unreachable {
  return new Unreachable('the scheduler does not answer', [{ ...problem, address, storeId: wanted?.storeId }]);
}
