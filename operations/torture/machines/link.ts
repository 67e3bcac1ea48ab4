import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

interface Connection {
  /** The proxy's socket to the process that has opened the connection. */
  readonly opener: Socket;
  /** A lost connection discards all data, and neither end learns that the other has closed it. */
  isLost: boolean;
}

/**
 * The network link from a store or a client to a store. It can block, delay or lose its connections. As in TCP, bytes
 * are delayed while the link is blocked, and arrive later unless their connection is lost.
 */
export class FaultyLink {
  /** The delay of each chunk of data, in milliseconds. */
  delayMs = 0;
  /** The connection of each open socket. */
  private readonly connections = new Map<Socket, Connection>();
  private isMute = false;
  private restored: Promise<void> | undefined;
  private restore: () => void = () => undefined;

  /** The number of lost connections that their opener has not closed yet. */
  get lostConnections(): number {
    return [...this.connections].filter(([socket, { opener, isLost }]) => isLost && socket === opener).length;
  }

  /** Forwards the data of a connection in both directions, until one of its ends closes. */
  carry(opener: Socket, connectToTarget: () => Socket): void {
    const connection = { opener, isLost: this.isMute };
    this.add(opener, connection);
    if (connection.isLost) return void opener.resume();
    const target = connectToTarget();
    this.add(target, connection);
    void this.forward(opener, target, connection);
    void this.forward(target, opener, connection);
  }

  /** Blocks all traffic until `mend` is called. */
  cut(): void {
    this.restored ??= new Promise((resolve) => (this.restore = resolve));
  }

  /** Loses open connections for good. @param isChosen is asked once per connection */
  lose(isChosen: () => boolean = () => true): void {
    for (const connection of new Set(this.connections.values())) connection.isLost ||= isChosen();
  }

  /** Closes the working connections, so that their openers connect again, and loses new ones until `mend` is called. */
  mute(): void {
    this.isMute = true;
    for (const [socket, { isLost }] of this.connections) if (!isLost) socket.destroy();
  }

  /** Ends all faults. Lost connections stay lost. */
  mend(): void {
    this.restore();
    this.restored = undefined;
    this.delayMs = 0;
    this.isMute = false;
  }

  closeLost(): void {
    for (const [socket, { isLost }] of this.connections) if (isLost) socket.destroy();
  }

  private add(socket: Socket, connection: Connection): void {
    this.connections.set(socket, connection);
    socket.on('close', () => this.connections.delete(socket));
  }

  private async forward(from: Socket, to: Socket, connection: Connection): Promise<void> {
    try {
      for await (const piece of from) {
        // A lost connection is still read, because only then does the proxy see that this end has closed it.
        if (connection.isLost) continue;
        if (this.delayMs > 0) await sleep(this.delayMs);
        while (this.restored !== undefined) await this.restored;
        if (connection.isLost) continue;
        if (to.destroyed) break;
        // The callback is also called if the socket closes first.
        await new Promise((resolve) => to.write(piece as Buffer, resolve));
      }
      if (!connection.isLost) to.end();
    } catch {
      if (!connection.isLost) to.destroy();
    }
  }
}
