import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { formatListenAddress, parseListenAddress } from '#server/grpc/listen-address';

/**
 * The network link from one store to another: a TCP proxy in front of the target's address. It can block or delay all
 * connections. As in TCP, bytes are delayed while the link is blocked, but never lost.
 */
export class Link {
  /** The delay of each chunk of data, in milliseconds. */
  delayMs = 0;
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();
  private restored: Promise<void> | undefined;
  private restore: () => void = () => undefined;

  /** @param target `host:port` */
  constructor(target: string) {
    this.server = createServer((from) => {
      const to = connect(parseListenAddress(target));
      for (const socket of [from, to]) this.add(socket);
      void this.forward(from, to);
      void this.forward(to, from);
    });
  }

  /** Completes with the address on which the link accepts connections. */
  async open(): Promise<string> {
    this.server.listen(0, '127.0.0.1');
    await once(this.server, 'listening');
    return formatListenAddress({ host: '127.0.0.1', port: (this.server.address() as AddressInfo).port });
  }

  /** Blocks all traffic until `mend` is called. */
  cut(): void {
    this.restored ??= new Promise((resolve) => (this.restore = resolve));
  }

  mend(): void {
    this.restore();
    this.restored = undefined;
  }

  close(): void {
    this.mend();
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private add(socket: Socket): void {
    this.sockets.add(socket);
    // Ignore errors here: the code below propagates a broken connection to the other end.
    socket.setNoDelay().on('error', () => undefined);
    socket.on('close', () => this.sockets.delete(socket));
  }

  private async forward(from: Socket, to: Socket): Promise<void> {
    try {
      for await (const piece of from) {
        if (this.delayMs > 0) await sleep(this.delayMs);
        while (this.restored !== undefined) await this.restored;
        if (to.destroyed) break;
        if (!to.write(piece as Buffer)) await Promise.race([once(to, 'drain'), once(to, 'close')]);
      }
      to.end();
    } catch {
      to.destroy();
    }
  }
}
