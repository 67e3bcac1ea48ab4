import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { Metadata } from '@grpc/grpc-js';

import { dial } from '#server/grpc/channel/dial';
import type { StoreTarget } from '#server/grpc/channel/relayed-connection';
import { SILENCE_MS, SilenceWatch } from '#server/grpc/channel/silence-watch';
import { identityCheck, secureContextOf, usesTls } from '#server/grpc/security';
import { FRAMES_HEADER, FRAMES_MARK, FrameSocket, WITH_ACKS } from './frame-socket';

/** Adds the request for a ticket to the headers of a new stream. */
export function askingForFrames(metadata = new Metadata()): Metadata {
  metadata.set(FRAMES_HEADER, WITH_ACKS);
  return metadata;
}

/**
 * Connects for frames when the store offers it. The attempt ends with the gRPC stream, and a failed attempt has no
 * effect on the stream. An attempt that gets no answer is repeated.
 * @param moved called when the store has accepted the ticket. From then on the caller owns the connection
 * @returns a promise that resolves when the stream has moved, or when it is certain that it will stay on gRPC
 */
export function moveToFrames(
  call: EventEmitter,
  target: StoreTarget,
  moved: (frames: FrameSocket) => void,
): Promise<void> {
  return new Promise((resolve) => {
    let attempt: Socket | undefined;
    const connect = (ticket: string): void => {
      const socket = (attempt = dial(target.address));
      const watch = new SilenceWatch(socket, SILENCE_MS);
      socket.once('close', () => (attempt === socket && watch.hasExpired ? connect(ticket) : resolve()));
      presentTicket({ socket, watch, ticket, target }, (frames) => {
        attempt = undefined;
        moved(frames);
        resolve();
      });
    };
    call.once('status', () => {
      attempt?.destroy();
      attempt = undefined;
      resolve();
    });
    call.once('metadata', (metadata: Metadata) => {
      const [ticket] = metadata.get(FRAMES_HEADER);
      if (typeof ticket === 'string') connect(ticket);
      else resolve();
    });
  });
}

interface Attempt {
  readonly socket: Socket;
  readonly watch: SilenceWatch;
  readonly ticket: string;
  readonly target: StoreTarget;
}

function presentTicket({ socket, watch, ticket, target }: Attempt, accepted: (frames: FrameSocket) => void): void {
  const { address, security } = target;
  const greet = (stream: Socket): void => {
    const greeted = (): void => {
      watch.ping = () => frames.ping();
      accepted(frames);
    };
    const frames = new FrameSocket(stream, greeted, watch);
    frames.write(Buffer.from(ticket, 'latin1'));
  };
  socket.write(Uint8Array.of(FRAMES_MARK), (error) => {
    if (error || socket.destroyed) return;
    if (!usesTls(security)) return greet(socket);
    const secured = connectSecurely({ socket, secureContext: secureContextOf(security), ...identityCheck(address) });
    // The ticket is a secret: it is sent only after the store's certificate was checked.
    secured.on('error', () => undefined).once('secureConnect', () => greet(secured));
  });
}
