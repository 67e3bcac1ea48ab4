import type { Socket } from 'node:net';
import { ServerInterceptingCall, type ServerInterceptor, type ServerOptions } from '@grpc/grpc-js';
import { TinyKvService } from '#cluster/services/gen/tinykvpb';
import { type UnfinishedLimits, UnfinishedMessages } from '#cluster/services/unfinished-messages';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import { ConnectionLimit } from '#server/system/connection-limit';
import { USER_GATE } from '#server/system/user-gate';
import { DecompressionQueue, keepLongDeadline, streamOf } from './base-call';
import { OpenStreams } from './open-streams';
import { RefusedConnections } from './refused-connections';
import { countWholeStream, countedCall } from './unfinished-calls';

/** A connection without an open call is closed after this time. gRPC tells the client, which reconnects on demand. */
const IDLE_MS = 20_000;

/**
 * The deadline for the handshake and the first accepted call. It is later than `IDLE_MS`, so that it closes only
 * connections on which gRPC cannot tell the client.
 */
const FIRST_CALL_MS = 45_000;

/** The open calls of one connection. The client of a further call waits until one has ended. */
const CALLS_MAX = 1_024;
/** The streaming calls of all connections. Our clients need a few each. */
const STREAMS_MAX = 16_384;

const UNFINISHED_LIMITS = { sharedBytes: 64 * 1024 * 1024, messageBytesMax: MAX_STORE_MESSAGE_BYTES };
/** A snapshot is as large as its region, which has no fixed limit. So it has only the deadline. */
const SNAPSHOT_LIMITS = { sharedBytes: Infinity, messageBytesMax: Infinity };

/** The calls that show that a connection comes from another store. */
const CALLS_OF_STORES: readonly string[] = [TinyKvService.raft, TinyKvService.batchRaft, TinyKvService.snapshot].map(
  ({ path }) => path,
);

export interface Admission {
  /** Whether to admit everybody who reaches the port. Default: see `UserGate`. */
  readonly allowOtherUsers?: boolean | undefined;
  /** Called for each connection or call that is refused, with the reason and the caller's `host:port`. */
  readonly refused?: (reason: string, caller: string) => void;
}

/**
 * The connections of a gRPC server. It checks their users, limits their number and their unfinished messages, and
 * prefers those of other stores.
 */
export class ServerConnections {
  private readonly limit = new ConnectionLimit({ firstRequestMs: FIRST_CALL_MS });
  /** The sockets by the client's `host:port`, which is all that a call knows about its connection. */
  private readonly sockets = new Map<string, Socket>();
  private readonly refused = new RefusedConnections();
  /** Stores have a budget of their own, so that clients cannot delay Raft. */
  private readonly unfinished = { ofClients: newBudget(), ofStores: newBudget() };
  private readonly snapshots = newBudget(SNAPSHOT_LIMITS);
  private readonly decompression = new DecompressionQueue();
  private readonly streams = new OpenStreams(STREAMS_MAX);

  constructor(private readonly admission: Admission = {}) {}

  /** Call it before the server listens. */
  async prepare(): Promise<void> {
    if (this.admission.allowOtherUsers !== true) await USER_GATE.prepare();
  }

  /** Adds to the options of the server. A call that one of their interceptors rejects does not count as a use. */
  options(others: ServerOptions): ServerOptions {
    const interceptors = [this.limitCall, ...(others.interceptors ?? []), this.recordUse];
    return {
      ...others,
      'grpc.max_connection_idle_ms': IDLE_MS,
      'grpc.max_concurrent_streams': CALLS_MAX,
      interceptors,
    };
  }

  /** The budget for the messages of a method, on gRPC and in frames. */
  budgetFor(path: string): UnfinishedMessages {
    return CALLS_OF_STORES.includes(path) ? this.unfinished.ofStores : this.unfinished.ofClients;
  }

  /** Takes a new connection, which may be paused. @param serve is called if the connection is admitted */
  accept(socket: Socket, serve: (socket: Socket) => void): void {
    const peer = `${socket.remoteAddress}:${socket.remotePort}`;
    const admit = (): void => {
      this.add(socket, peer);
      startReading(socket);
      serve(socket);
    };
    if (this.admission.allowOtherUsers === true) return admit();
    this.limit.addWaiting(socket);
    void USER_GATE.check(socket).then((refusal) => {
      if (socket.destroyed) return;
      if (refusal === undefined) return admit();
      this.limit.removeWaiting(socket);
      startReading(socket);
      this.refused.add(socket, refusal);
      this.admission.refused?.(refusal, peer);
    });
  }

  private add(socket: Socket, peer: string): void {
    this.limit.add(socket);
    this.sockets.set(peer, socket);
    socket.once('close', () => this.sockets.get(peer) === socket && this.sockets.delete(peer));
  }

  /** Records a frame. It counts for its own connection, and for that of the gRPC stream of `peer`. */
  usedFrames(socket: Socket, peer: string): void {
    const stream = this.sockets.get(peer);
    this.limit.used(socket, stream !== undefined && this.limit.isPreferred(stream));
    if (stream !== undefined) this.limit.used(stream);
  }

  /** Closes the connections that wait for the check of their user, or have failed it. */
  closeUnadmitted(): void {
    this.limit.closeWaiting();
    this.refused.closeAll();
  }

  closeAll(): void {
    this.limit.closeAll();
  }

  private readonly limitCall: ServerInterceptor = ({ path, requestStream, responseStream }, call) => {
    keepLongDeadline(call);
    this.decompression.add(call);
    const socket = requestStream || responseStream ? this.sockets.get(call.getPeer()) : undefined;
    if (socket !== undefined) this.streams.add(socket, streamOf(call));
    if (path === TinyKvService.snapshot.path) countWholeStream(call, this.snapshots);
    return countedCall(call, requestStream, this.budgetFor(path));
  };

  private readonly recordUse: ServerInterceptor = ({ path }, call) => {
    const socket = this.sockets.get(call.getPeer());
    const isStore = CALLS_OF_STORES.includes(path);
    const pass = <Part>(part: Part, next: (part: Part) => void): void => {
      if (socket !== undefined) this.limit.used(socket, isStore);
      next(part);
    };
    return new ServerInterceptingCall(call, {
      start: (next) => next({ onReceiveMetadata: pass, onReceiveMessage: pass }),
    });
  };
}

function newBudget(limits: UnfinishedLimits = UNFINISHED_LIMITS): UnfinishedMessages {
  return new UnfinishedMessages(limits, (delayMs, callback) => setTimeout(callback, delayMs).unref());
}

/** Unlike `resume`, this drops no data if the socket has no listener yet. */
function startReading(socket: Socket): void {
  socket.read(0);
}
