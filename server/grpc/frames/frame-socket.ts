import type { Socket } from 'node:net';

import { MAX_STORE_MESSAGE_BYTES } from '#server/grpc/limits';
import { FrameReader, HEADER_BYTES, writeHeader } from './frame-codec';

/** The first byte of a connection for frames. Neither HTTP/2 nor TLS begins with it. */
export const FRAMES_MARK = 0xf7;

/** The header of a request that asks for a ticket, and of the response that has it. */
export const FRAMES_HEADER = 'typekv-frames';

/** The largest message of a store, with the fields that make it a batch. */
export const FRAME_BYTES_MAX = MAX_STORE_MESSAGE_BYTES + 4 * 1024;

/** The limit for the first frame of each side: the ticket, and the empty frame that accepts it. */
const GREETING_BYTES_MAX = 64;

/** A larger payload is not copied behind its header. */
const COPIED_BYTES_MAX = 4_000;

/** A connection that carries frames in both directions. A bad frame closes it. */
export class FrameSocket {
  /** Called with each frame after the first. If it throws, the frame counts as bad. */
  receive: (payload: Buffer) => void = () => undefined;

  /** @param greeted called with the first frame */
  constructor(
    readonly socket: Socket,
    greeted: (payload: Buffer) => void,
  ) {
    const reader = new FrameReader(GREETING_BYTES_MAX);
    let isGreeted = false;
    const deliver = (payload: Buffer): void => {
      if (socket.destroyed) return;
      if (isGreeted) return this.receive(payload);
      isGreeted = true;
      reader.payloadBytesMax = FRAME_BYTES_MAX;
      greeted(payload);
    };
    // `close` follows each error, and the owner handles that.
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      try {
        reader.push(chunk, deliver);
      } catch {
        socket.destroy();
      }
    });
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

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  /** Closes the connection after the frames that were written. */
  end(): void {
    this.socket.end();
  }

  destroy(): void {
    this.socket.destroy();
  }
}
