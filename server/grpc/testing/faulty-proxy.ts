import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { FRAMES_MARK } from '#server/grpc/frames/frame-socket';
import { parseListenAddress } from '#server/grpc/listen-address';

export interface ProxiedConnection {
  isFrames: boolean;
  /** A silent connection passes nothing on, not even its end. */
  isSilent: boolean;
  /** Whether the caller has closed its end. */
  isClosed: boolean;
}

/** The size of the pieces in which a narrow link delivers its bytes. */
const PIECE_BYTES = 16 * 1024;

/** A TCP proxy on loopback in front of one server. Its buffers have no limit, so pings can wait behind much data. */
export class FaultyProxy {
  /** All connections that it has accepted. */
  readonly connections: ProxiedConnection[] = [];
  /** Whether new connections are silent from the start. */
  silencesNew = false;
  delayMs = 0;
  /** The bandwidth of each connection in each direction. */
  bitsPerSecond = Infinity;
  /** Nothing is delivered before this value of `performance.now()`, as if the server were paused. */
  pausedUntil = 0;
  private readonly sockets: Socket[] = [];
  private readonly server = createServer({ noDelay: true }, (near) => this.accept(near));

  constructor(private readonly target: string) {}

  /** @returns the proxy's address */
  async listen(): Promise<string> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** The connections that the callers have not closed. */
  get open(): ProxiedConnection[] {
    return this.connections.filter(({ isClosed }) => !isClosed);
  }

  /** Ends all connections. */
  reset(): void {
    for (const socket of this.sockets.splice(0)) socket.destroy();
  }

  close(): void {
    this.server.close();
    this.reset();
  }

  private accept(near: Socket): void {
    const far = connect({ ...parseListenAddress(this.target), noDelay: true });
    const connection = { isFrames: false, isSilent: this.silencesNew, isClosed: false };
    this.connections.push(connection);
    this.sockets.push(near, far);
    near.once('data', (data) => (connection.isFrames = data[0] === FRAMES_MARK));
    near.once('close', () => (connection.isClosed = true));
    this.forward(connection, near, far);
    this.forward(connection, far, near);
  }

  private forward(connection: ProxiedConnection, from: Socket, to: Socket): void {
    let sentAt = 0;
    let delivered = Promise.resolve();
    const later = (bytes: number, deliver: () => void): void => {
      sentAt = Math.max(sentAt, performance.now(), this.pausedUntil) + (8_000 * bytes) / this.bitsPerSecond;
      const dueAt = sentAt + this.delayMs;
      delivered = delivered.then(async () => {
        const waitMs = dueAt - performance.now();
        if (waitMs > 0 && !to.destroyed) await new Promise((resolve) => setTimeout(resolve, waitMs));
        if (!connection.isSilent) deliver();
      });
    };
    from.on('error', () => undefined).on('close', () => later(0, () => to.end()));
    from.on('data', (data: Buffer) => {
      for (let start = 0; start < data.length; start += PIECE_BYTES) {
        const piece = data.subarray(start, start + PIECE_BYTES);
        later(piece.length, () => to.write(piece));
      }
    });
  }
}
