import { type AddressInfo, type Server, type Socket, createServer } from 'node:net';
import { TLSSocket, createSecureContext } from 'node:tls';

import { Connection } from './protocol/connection';
import { SqlNode, type SqlNodeOptions } from './sql-node';

export interface SqlServerOptions extends SqlNodeOptions {
  /** The password, shared by all users. If missing, no password is required. */
  readonly password?: string;
  /** The certificate of the server and its key. Missing: connections are not encrypted. */
  readonly identity?: { readonly certificate: Buffer; readonly key: Buffer };
}

/** Serves the MySQL protocol on top of a cluster. Several servers can serve the same cluster. */
export class SqlServer {
  private readonly node: SqlNode;
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();
  private connections = 0;

  constructor(private readonly options: SqlServerOptions) {
    this.node = new SqlNode(options);
    this.server = createServer((socket) => this.accept(socket));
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
    for (const socket of this.sockets) socket.destroy();
    await this.node.stop();
  }

  private accept(socket: Socket): void {
    this.sockets.add(socket);
    socket.setNoDelay(true);
    socket.on('error', () => socket.destroy()).on('close', () => this.sockets.delete(socket));
    const { identity, password } = this.options;
    const secureContext = identity && createSecureContext({ cert: identity.certificate, key: identity.key });
    const connection = new Connection(socket, {
      connectionId: ++this.connections,
      parse: (sql) => this.node.parse(sql),
      startSession: ({ user, database }) => this.node.session(user, database),
      ...(password !== undefined && { password }),
      ...(secureContext && {
        encrypt: () => new TLSSocket(socket, { isServer: true, secureContext }).on('error', () => socket.destroy()),
      }),
    });
    void connection.serve();
  }
}
