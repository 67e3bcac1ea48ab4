import type { Socket } from 'node:net';
import { ServerInterceptingCall, type ServerInterceptor, type ServerOptions } from '@grpc/grpc-js';
import { TinyKvService } from '#cluster/services/gen/tinykvpb';
import { ConnectionLimit } from '#server/system/connection-limit';

/** A connection without an open call is closed after this time. gRPC tells the client, which reconnects on demand. */
const IDLE_MS = 20_000;

/**
 * The deadline for the handshake and the first accepted call. It is later than `IDLE_MS`, so that it closes only
 * connections on which gRPC cannot tell the client.
 */
const FIRST_CALL_MS = 45_000;

/** The calls that show that a connection comes from another store. */
const CALLS_OF_STORES: readonly string[] = [TinyKvService.raft, TinyKvService.batchRaft, TinyKvService.snapshot].map(
  ({ path }) => path,
);

/** The connections of a gRPC server. It limits their number, and prefers those of other stores. */
export class ServerConnections {
  private readonly limit = new ConnectionLimit({ firstRequestMs: FIRST_CALL_MS });
  /** The sockets by the client's `host:port`, which is all that a call knows about its connection. */
  private readonly sockets = new Map<string, Socket>();

  /** Adds to the options of the server. A call that one of their interceptors rejects does not count as a use. */
  options(others: ServerOptions): ServerOptions {
    const interceptors = [...(others.interceptors ?? []), this.recordUse];
    return { ...others, 'grpc.max_connection_idle_ms': IDLE_MS, interceptors };
  }

  add(socket: Socket): void {
    const peer = `${socket.remoteAddress}:${socket.remotePort}`;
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

  closeAll(): void {
    this.limit.closeAll();
  }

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
