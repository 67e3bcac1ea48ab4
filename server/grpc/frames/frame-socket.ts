import type { Socket } from 'node:net';

import type { MessageSource, UnfinishedMessages } from '#cluster/services/unfinished-messages';
import type { SilenceWatch } from '#server/grpc/channel/silence-watch';
import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import { FrameReader, HEADER_BYTES, writeHeader } from './frame-codec';

/** The first byte of a connection for frames. Neither HTTP/2 nor TLS begins with it. */
export const FRAMES_MARK = 0xf7;

/** The header of a request that asks for a ticket, and of the response that has it. */
export const FRAMES_HEADER = 'typekv-frames';

/** The value of that header in a request, and the greeting with which a store accepts a ticket. */
export const WITH_ACKS = 'acks';

/**
 * The payloads of control frames. No message has only one byte. `receiving` is an acknowledgement that also says that
 * a large frame is making progress, or has arrived.
 */
const CONTROL = { ping: 0, ack: 1, receiving: 2 };

/**
 * The shortest time between two acknowledgements, in milliseconds. The first is below `PING_AFTER_MS`, so every ping
 * gets one. The second is well below the timeout of a request.
 */
const ACK_MS = 2_000;
const RECEIVING_MS = 250;

/** A smaller frame takes at most half a second at 1 Mbit/s, so nobody needs to know its progress. */
export const LARGE_FRAME_BYTES = 64 * 1024;

/** The largest message of a store, with the fields that make it a batch. */
export const FRAME_BYTES_MAX = MAX_STORE_MESSAGE_BYTES + 4 * 1024;

/** The limit for the first frame of each side: the ticket, and the frame that accepts it. */
const GREETING_BYTES_MAX = 64;

/** A larger payload is not copied behind its header. */
const COPIED_BYTES_MAX = 4_000;

/**
 * A connection that carries frames in both directions. A bad frame closes it.
 *
 * The caller closes a connection on which nothing arrives. A stream of Raft messages has no answers, and a ping can
 * wait behind megabytes of data. So the store acknowledges any bytes that it receives, and the caller pings only to
 * give it some.
 */
export class FrameSocket {
  /** Called with each message after the first frame. If it throws, the frame counts as bad. */
  receive: (payload: Buffer) => void = () => undefined;
  /** The store's side: set once the ticket is accepted, so that a stranger gets no answer. */
  sendsAcks = false;
  /** The store's side: counts the frame that has begun to arrive. */
  budget: UnfinishedMessages | undefined;
  /** When a large frame has last made progress, in either direction, as a value of `performance.now()`. */
  transferredAt = -Infinity;
  private ackedAt = -Infinity;
  private pausedAcks: NodeJS.Timeout | undefined;
  private isPausedByOwner = false;
  private waitsForBudget = false;
  private readonly source: MessageSource = {
    pause: () => this.waitForBudget(true),
    resume: () => this.waitForBudget(false),
    drop: () => this.destroy(),
  };

  /**
   * @param greeted called with the first frame
   * @param watch only on the caller's side
   */
  constructor(
    readonly socket: Socket,
    greeted: (payload: Buffer) => void,
    private readonly watch?: SilenceWatch,
  ) {
    const reader = new FrameReader(GREETING_BYTES_MAX);
    let isGreeted = false;
    const deliver = (payload: Buffer): void => {
      if (socket.destroyed) return;
      if (payload.length >= LARGE_FRAME_BYTES) this.transferred(0);
      if (isGreeted) return payload.length === 1 ? this.receiveControl(payload[0]!) : this.receive(payload);
      isGreeted = true;
      reader.payloadBytesMax = FRAME_BYTES_MAX;
      greeted(payload);
    };
    // `close` follows each error, and the owner handles that.
    socket
      .on('error', () => undefined)
      .on('close', () => {
        this.budget?.finish(this.source);
        clearInterval(this.pausedAcks);
      });
    socket.on('data', (chunk: Buffer) => {
      watch?.heard();
      try {
        reader.push(chunk, deliver);
      } catch {
        socket.destroy();
      }
      this.count(chunk, reader.unfinishedBytes);
      if (reader.announcedBytes >= LARGE_FRAME_BYTES) this.transferred(RECEIVING_MS);
      else this.acknowledge();
    });
  }

  /** Whether the connection has ended because nothing arrived on it. */
  get wasSilent(): boolean {
    return this.watch?.hasExpired === true;
  }

  ping(): void {
    this.writeControl(CONTROL.ping);
  }

  /**
   * @param written called when the frame has left the process, or never will
   * @returns false if the buffer is full. The socket emits `drain` when it has room again
   */
  write(payload: Uint8Array, written?: () => void): boolean {
    const isCopied = payload.length <= COPIED_BYTES_MAX;
    const first = Buffer.allocUnsafe(HEADER_BYTES + (isCopied ? payload.length : 0));
    writeHeader(first, payload);
    if (isCopied) {
      first.set(payload, HEADER_BYTES);
      return this.socket.write(first, written);
    }
    this.socket.cork();
    this.socket.write(first);
    const hasRoom = this.socket.write(payload, written);
    this.socket.uncork();
    return hasRoom;
  }

  on(event: 'drain' | 'close', listener: () => void): void {
    this.socket.on(event, listener);
  }

  /** Stops reading. */
  pause(): void {
    this.isPausedByOwner = true;
    this.applyPause();
  }

  resume(): void {
    this.isPausedByOwner = false;
    this.applyPause();
  }

  /** Closes the connection after the frames that were written. */
  end(): void {
    this.socket.end();
  }

  destroy(): void {
    this.socket.destroy();
  }

  private count(chunk: Buffer, unfinishedBytes: number): void {
    if (unfinishedBytes <= chunk.length) this.budget?.finish(this.source);
    if (unfinishedBytes > 0) this.budget?.add(this.source, Math.min(unfinishedBytes, chunk.length));
  }

  private waitForBudget(waits: boolean): void {
    this.waitsForBudget = waits;
    this.applyPause();
  }

  /** Acknowledgements continue during a pause, because backpressure is not silence. */
  private applyPause(): void {
    if (!this.isPausedByOwner && !this.waitsForBudget) {
      clearInterval(this.pausedAcks);
      this.pausedAcks = undefined;
      return void this.socket.resume();
    }
    this.socket.pause();
    if (this.socket.destroyed) return;
    // The caller extends the timeout of a large request while the store says that it is receiving it.
    const acknowledge = (): void => (this.waitsForBudget ? this.transferred(0) : this.acknowledge());
    this.pausedAcks ??= setInterval(acknowledge, RECEIVING_MS).unref();
  }

  private receiveControl(kind: number): void {
    if (kind === CONTROL.receiving) this.transferredAt = performance.now();
  }

  private transferred(ackIntervalMs: number): void {
    this.transferredAt = performance.now();
    this.acknowledge(CONTROL.receiving, ackIntervalMs);
  }

  private acknowledge(kind = CONTROL.ack, intervalMs = ACK_MS): void {
    if (!this.sendsAcks || performance.now() - this.ackedAt < intervalMs) return;
    this.ackedAt = performance.now();
    this.writeControl(kind);
  }

  private writeControl(kind: number): void {
    // A write after `end` would destroy the socket with its last answers.
    if (this.socket.writable) this.write(Uint8Array.of(kind));
  }
}
