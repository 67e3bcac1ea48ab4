import type { EventEmitter } from 'node:events';
import net, { type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { Metadata } from '@grpc/grpc-js';

import { parseListenAddress } from '#server/grpc/listen-address';
import { identityCheck, type Security, secureContextOf } from '#server/grpc/security';
import { FRAMES_HEADER, FRAMES_MARK, FrameSocket } from './frame-socket';

/** Where a stream's connection for frames goes. */
export interface FrameTarget {
  readonly address: string;
  readonly security: Security | undefined;
}

/** TCP keepalive keeps an idle connection in the tables of firewalls. */
const KEEPALIVE_MS = 10_000;

/** Adds the request for a ticket to the headers of a new stream. */
export function askingForFrames(metadata = new Metadata()): Metadata {
  metadata.set(FRAMES_HEADER, '1');
  return metadata;
}

/**
 * Connects for frames when the store offers it. The attempt ends with the gRPC stream, and a failed attempt has no
 * effect on the stream.
 * @param moved called when the store has accepted the ticket. From then on the caller owns the connection
 */
export function moveToFrames(
  call: EventEmitter,
  { address, security }: FrameTarget,
  moved: (frames: FrameSocket) => void,
): void {
  let attempt: Socket | undefined;
  const greet = (socket: Socket, ticket: string): void => {
    const frames: FrameSocket = new FrameSocket(socket, () => {
      attempt = undefined;
      moved(frames);
    });
    frames.write(Buffer.from(ticket, 'latin1'));
  };
  call.once('status', () => attempt?.destroy());
  call.once('metadata', (metadata: Metadata) => {
    const [ticket] = metadata.get(FRAMES_HEADER);
    if (typeof ticket !== 'string') return;
    const { host, port } = parseListenAddress(address);
    const socket = (attempt = net.connect({ host, port }));
    // Whether the process stays alive is decided by the gRPC stream and by the requests in flight.
    socket.setNoDelay().setKeepAlive(true, KEEPALIVE_MS).unref();
    socket.on('error', () => undefined);
    socket.write(Uint8Array.of(FRAMES_MARK), (error) => {
      if (error || socket.destroyed) return;
      if (security === undefined) return greet(socket, ticket);
      const secured = connectSecurely({ socket, secureContext: secureContextOf(security), ...identityCheck(address) });
      // The ticket is a secret: it is sent only after the store's certificate was checked.
      attempt = secured.on('error', () => undefined).once('secureConnect', () => greet(secured, ticket));
    });
  });
}
