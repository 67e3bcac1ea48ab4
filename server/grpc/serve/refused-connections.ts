import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { status } from '@grpc/grpc-js';
import { ConnectionLimit } from '#server/system/connection-limit';
import { THIS_SYSTEM } from '#server/system/system';

/** How long a refused connection stays open, in milliseconds. */
const LIFETIME_MS = 10_000;
const CONNECTIONS_MAX = 32;

/** `maxSessionMemory` is in megabytes. */
const SESSION_LIMITS = { maxSessionMemory: 1, settings: { maxConcurrentStreams: 100 } };

/**
 * Tells refused gRPC clients why they are refused. Their connections never reach the real server, and have a small
 * limit of their own, so they replace only each other.
 */
export class RefusedConnections {
  private readonly limit = new ConnectionLimit({
    firstRequestMs: LIFETIME_MS,
    max: () => Math.min(CONNECTIONS_MAX, THIS_SYSTEM.connectionsMax() / 16),
  });

  /** Answers each call on the connection with `PERMISSION_DENIED` and the refusal. */
  add(socket: Socket, refusal: string): void {
    this.limit.add(socket);
    createServer(SESSION_LIMITS)
      .on('stream', (stream: ServerHttp2Stream) => deny(stream, refusal))
      .emit('connection', socket);
  }

  closeAll(): void {
    this.limit.closeAll();
  }
}

/** Sends what gRPC's protocol calls a Trailers-Only response. */
function deny(stream: ServerHttp2Stream, refusal: string): void {
  stream.on('error', () => undefined);
  if (stream.destroyed || stream.closed) return;
  const headers = {
    ':status': 200,
    'content-type': 'application/grpc',
    'grpc-status': status.PERMISSION_DENIED,
    'grpc-message': encodeURI(refusal),
  };
  stream.respond(headers, { endStream: true });
}
