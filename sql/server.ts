import { type AddressInfo, type Server, type Socket, createServer } from 'node:net';
import { TLSSocket, createSecureContext } from 'node:tls';
import { getHeapStatistics } from 'node:v8';

import { UnfinishedMessages } from '#cluster/services/unfinished-messages';
import { sqlError } from '#kit/sql/errors';

import { memoryLimits } from './limits/server-memory';
import { ClientConnection } from './protocol/connection';
import { refusalPacket } from './protocol/handshake';
import { type CanPeerReceive, untilPeerIsGone } from './protocol/half-close';
import { Packets } from './protocol/packets';
import { PACKET_BYTES_MAX } from './session/variables';
import { SqlNode, type SqlNodeOptions } from './sql-node';

export interface SqlServerOptions extends SqlNodeOptions {
  /** The password, shared by all users. If missing, no password is required. */
  readonly password?: string;
  /** The certificate of the server and its key. Missing: connections are not encrypted. */
  readonly identity?: { readonly certificate: Buffer; readonly key: Buffer };
  /**
   * The maximum number of connections. Three quarters of them may be logged in. It is called for each new connection.
   * Default: no limit.
   */
  readonly connectionsMax?: () => number;
  /**
   * Decides about each new connection, before the server greets it. Returns `undefined` to admit it, and otherwise the
   * message for the client. Default: all are admitted.
   */
  readonly checkPeer?: (socket: Socket) => Promise<string | undefined>;
  /** Whether a client that has stopped sending can still receive. Default: that is not known. */
  readonly canPeerReceive?: CanPeerReceive;
}

/** How long a client may take to log in, or to close after its session, in milliseconds: MySQL's `connect_timeout`. */
const CONNECT_MS = 10_000;

const UNFINISHED_LIMITS = { sharedBytes: 128 * 1024 * 1024, messageBytesMax: PACKET_BYTES_MAX };

/** Serves the MySQL protocol on top of a cluster. Several servers can serve the same cluster. */
export class SqlServer {
  private readonly node: SqlNode;
  private readonly server: Server;
  private readonly loggedIn = new Set<Socket>();
  /** The connections without a session, with their deadlines. The oldest is first. */
  private readonly waiting = new Map<Socket, NodeJS.Timeout>();
  private readonly unfinished = new UnfinishedMessages(UNFINISHED_LIMITS, (delayMs, callback) =>
    setTimeout(callback, delayMs).unref(),
  );
  private connections = 0;

  constructor(private readonly options: SqlServerOptions) {
    this.node = new SqlNode({ limits: memoryLimits(getHeapStatistics().heap_size_limit), ...options });
    this.server = createServer({ allowHalfOpen: true }, (socket) => void this.accept(socket));
  }

  /** @returns the port */
  async start(listen: { readonly host: string; readonly port: number }): Promise<number> {
    await this.node.start();
    await new Promise<void>((resolve, reject) => this.server.once('error', reject).listen(listen, resolve));
    return (this.server.address() as AddressInfo).port;
  }

  /** Closes all connections, and rolls back their open transactions. */
  async stop(): Promise<void> {
    this.server.close();
    for (const socket of [...this.loggedIn, ...this.waiting.keys()]) this.close(socket);
    await this.node.stop();
  }

  private async accept(socket: Socket): Promise<void> {
    this.addWaiting(socket);
    socket.setNoDelay(true);
    socket.on('error', () => socket.destroy()).on('close', () => this.forget(socket));
    socket.once('end', () => void this.closeWhenGone(socket));
    const refusal = await this.options.checkPeer?.(socket);
    if (socket.destroyed) return;
    if (refusal === undefined) return this.serve(socket);
    const packets = new Packets(socket);
    packets.send(refusalPacket(refusal));
    await packets.flush();
    socket.destroySoon();
  }

  private serve(socket: Socket): void {
    const { identity, password } = this.options;
    const secureContext = identity && createSecureContext({ cert: identity.certificate, key: identity.key });
    const id = ++this.connections;
    const client = { id, host: `${socket.remoteAddress}:${socket.remotePort}`, disconnect: () => this.close(socket) };
    const connection = new ClientConnection(socket, {
      connectionId: id,
      parse: (sql, settings) => this.node.parse(sql, settings),
      memory: this.node.memory,
      unfinished: this.unfinished,
      startSession: async ({ user, database }) => {
        if (!this.loggedIn.has(socket)) this.admit(socket);
        if (database !== undefined) await this.node.confirmSchema();
        return this.node.session(user, database, client);
      },
      ...(password !== undefined && { password }),
      ...(secureContext && {
        encrypt: () =>
          new TLSSocket(socket, { isServer: true, secureContext })
            .on('error', () => socket.destroy())
            .once('end', () => void this.closeWhenGone(socket)),
      }),
    });
    void connection.serve().then(() => this.loggedIn.has(socket) && this.addWaiting(socket));
  }

  /** A client that has stopped sending gets its answers. But the statement of one that is gone must end. */
  private async closeWhenGone(socket: Socket): Promise<void> {
    await untilPeerIsGone(socket, this.options.canPeerReceive);
    this.close(socket);
  }

  /** At the limit, the oldest connection without a session is closed. So idle sockets cannot lock clients out. */
  private addWaiting(socket: Socket): void {
    this.forget(socket);
    const max = this.options.connectionsMax?.() ?? Infinity;
    for (const oldest of this.waiting.keys()) {
      if (this.waiting.size + this.loggedIn.size < max) break;
      this.close(oldest);
    }
    this.waiting.set(socket, setTimeout(() => this.close(socket), CONNECT_MS).unref());
  }

  /** @throws SqlError if too many clients are logged in. A session is never closed in favour of another one */
  private admit(socket: Socket): void {
    if (this.loggedIn.size >= Math.floor((this.options.connectionsMax?.() ?? Infinity) * 0.75))
      throw sqlError('ER_CON_COUNT_ERROR', 'Too many connections');
    this.forget(socket);
    if (!socket.destroyed) this.loggedIn.add(socket);
  }

  private close(socket: Socket): void {
    this.forget(socket);
    socket.destroy();
  }

  private forget(socket: Socket): void {
    clearTimeout(this.waiting.get(socket));
    this.waiting.delete(socket);
    this.loggedIn.delete(socket);
  }
}
