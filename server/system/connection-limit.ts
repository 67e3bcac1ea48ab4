import type { Socket } from 'node:net';
import { THIS_SYSTEM } from './system';

export interface ConnectionLimitOptions {
  /** A connection is closed if it has sent no request after this time, in milliseconds. */
  readonly firstRequestMs: number;
  /** The maximum number of connections. It is called for each new one. Default: see `System.connectionsMax`. */
  readonly max?: () => number;
}

/**
 * Limits the connections of a server, so that they cannot use up the file descriptors of the process.
 *
 * At the limit, a new connection replaces an old one. If the new one were refused, a program that leaks connections
 * would lock out everybody else.
 */
export class ConnectionLimit {
  /** The connections whose user is not known yet, with their deadlines. The oldest is first. */
  private readonly waiting = new Map<Socket, NodeJS.Timeout>();
  /** The connections that have sent no request yet, with their deadlines. The oldest is first. */
  private readonly unused = new Map<Socket, NodeJS.Timeout>();
  /** The connections that have sent requests. The least recently used is first, here and in `preferred`. */
  private readonly ordinary = new Set<Socket>();
  private readonly preferred = new Set<Socket>();

  constructor(private readonly options: ConnectionLimitOptions) {}

  /** Registers a connection that the server has just accepted, or admitted after `addWaiting`. */
  add(socket: Socket): void {
    const limit = this.limit();
    this.removeWaiting(socket);
    while (this.admittedCount() >= limit) this.close(this.victim(limit));
    this.unused.set(socket, this.startDeadline(socket));
    socket.once('close', () => this.forget(socket));
  }

  /**
   * Registers a connection that may still be refused. It replaces only others of its kind, so that a stranger cannot
   * close admitted connections. Together they may exceed the limit by an eighth, because a full server must still be
   * able to check new clients.
   */
  addWaiting(socket: Socket): void {
    const room = Math.ceil(this.limit() * 1.125) - this.admittedCount();
    for (const oldest of this.waiting.keys()) {
      if (this.waiting.size < room) break;
      this.close(oldest);
    }
    this.waiting.set(socket, this.startDeadline(socket));
    socket.once('close', () => this.removeWaiting(socket));
  }

  /** Stops counting a waiting connection, and leaves it open. */
  removeWaiting(socket: Socket): void {
    clearTimeout(this.waiting.get(socket));
    this.waiting.delete(socket);
  }

  /**
   * Records a request.
   * @param isPreferred whether the connection is from now on among the last that are replaced
   */
  used(socket: Socket, isPreferred = false): void {
    if (socket.destroyed) return;
    const group = isPreferred || this.preferred.has(socket) ? this.preferred : this.ordinary;
    this.forget(socket);
    group.add(socket);
  }

  isPreferred(socket: Socket): boolean {
    return this.preferred.has(socket);
  }

  closeWaiting(): void {
    for (const socket of this.waiting.keys()) this.close(socket);
  }

  closeUnused(): void {
    for (const socket of this.unused.keys()) this.close(socket);
  }

  closeAll(): void {
    this.closeWaiting();
    this.closeUnused();
    for (const socket of [...this.ordinary, ...this.preferred]) this.close(socket);
  }

  private limit(): number {
    return Math.max(1, this.options.max?.() ?? THIS_SYSTEM.connectionsMax());
  }

  private admittedCount(): number {
    return this.unused.size + this.ordinary.size + this.preferred.size;
  }

  private startDeadline(socket: Socket): NodeJS.Timeout {
    return setTimeout(() => this.close(socket), this.options.firstRequestMs).unref();
  }

  /**
   * Chooses the connection to replace. Unused ones go first, but they may take a quarter of the limit: otherwise, new
   * clients of a full server would replace each other before they finish their handshakes.
   */
  private victim(limit: number): Socket {
    const [unused] = this.unused.keys();
    const [ordinary] = this.ordinary;
    const [preferred] = this.preferred;
    return this.unused.size * 4 > limit ? unused! : (ordinary ?? unused ?? preferred!);
  }

  private close(socket: Socket): void {
    this.removeWaiting(socket);
    this.forget(socket);
    socket.destroy();
  }

  private forget(socket: Socket): void {
    clearTimeout(this.unused.get(socket));
    this.unused.delete(socket);
    this.ordinary.delete(socket);
    this.preferred.delete(socket);
  }
}
