import { randomBytes } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { Metadata } from '@grpc/grpc-js';

import type { UnfinishedMessages } from '#cluster/services/unfinished-messages';
import { bytesOf } from '#kit/bytes';
import { type Security, secureContextOf, usesTls } from '#server/grpc/security';
import { FRAMES_HEADER, FrameSocket, WITH_ACKS } from './frame-socket';

/** The store's side of a gRPC stream. */
export interface ServedCall extends EventEmitter {
  readonly metadata: Metadata;
  sendMetadata(metadata: Metadata): void;
  getPeer(): string;
  getPath(): string;
}

/** The part of the server that limits its connections. */
export interface FrameLimits {
  /** Called for each frame, with its connection and the `host:port` of the gRPC stream that it serves. */
  usedFrames(socket: Socket, peer: string): void;
  budgetFor(path: string): UnfinishedMessages;
}

/** Serves a stream on its connection for frames. @returns the handler of each frame */
export type ServeFrames = (frames: FrameSocket) => (payload: Buffer) => void;

interface Offer {
  readonly call: ServedCall;
  readonly serve: ServeFrames;
}

/**
 * The open tickets of a store. A ticket is random, works once, and ends with its gRPC stream. It stands for the checks
 * that this stream has passed, and its connection can carry only the messages of this stream.
 */
export class FrameOffers {
  private readonly offers = new Map<string, Offer>();

  constructor(
    private readonly security: Security | undefined,
    private readonly limits: FrameLimits,
  ) {}

  /** Sends a ticket, if the caller has asked for one. */
  offer(call: ServedCall, serve: ServeFrames): void {
    if (call.metadata.get(FRAMES_HEADER)[0] !== WITH_ACKS) return;
    const ticket = randomBytes(16).toString('hex');
    this.offers.set(ticket, { call, serve });
    for (const event of ['cancelled', 'close']) call.once(event, () => this.offers.delete(ticket));
    const metadata = new Metadata();
    metadata.set(FRAMES_HEADER, ticket);
    call.sendMetadata(metadata);
  }

  /** Ends all tickets, because the store stops. */
  withdrawAll(): void {
    this.offers.clear();
  }

  /** Takes a connection whose first byte, `FRAMES_MARK`, was read. Without a valid ticket, it is closed. */
  accept(socket: Socket): void {
    const { security } = this;
    const stream = usesTls(security)
      ? new TLSSocket(socket, { isServer: true, secureContext: secureContextOf(security) })
      : socket;
    const frames: FrameSocket = new FrameSocket(stream, (greeting) => {
      const ticket = greeting.toString('latin1');
      const offer = this.offers.get(ticket);
      if (offer === undefined) return frames.destroy();
      this.offers.delete(ticket);
      const peer = offer.call.getPeer();
      this.limits.usedFrames(socket, peer);
      frames.sendsAcks = true;
      frames.budget = this.limits.budgetFor(offer.call.getPath());
      frames.write(bytesOf(WITH_ACKS));
      const receive = offer.serve(frames);
      frames.receive = (payload) => {
        this.limits.usedFrames(socket, peer);
        receive(payload);
      };
    });
  }
}
