import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer, type Socket } from 'node:net';

import { openSocketTables, ROOT_USER, SocketOwners } from './socket-owner';
import { SYSTEM_CALLS } from './system-calls';

/** What the gate needs from the machine. Tests replace it. */
export interface GateMachine {
  /** The effective user of this process. `undefined` on other systems than Linux, which do not tell who connects. */
  readonly userId: () => number | undefined;
  readonly openTables: typeof openSocketTables;
  readonly read: (file: string) => string | undefined;
}

const THIS_MACHINE: GateMachine = {
  userId: () => (process.platform === 'linux' ? process.geteuid!() : undefined),
  openTables: openSocketTables,
  read: (file) => SYSTEM_CALLS.read(file),
};

const ALLOW_OTHER_USERS = 'To admit other users, its owner starts it with --allow-other-users';

/**
 * Keeps other users of the machine away from a server that has no token. It admits the server's own user and root. If
 * the system does not tell who connects, it admits nobody, so a server there needs a token.
 */
export class UserGate {
  private owners: SocketOwners | undefined;
  /** The result of `findLimitation`. It is missing until that has succeeded. */
  private limitation: Promise<string | undefined> | undefined;

  constructor(private readonly machine = THIS_MACHINE) {}

  /**
   * Call it before the server listens, while the process still has free descriptors. If it fails, `check` tries again.
   * @returns why the gate cannot tell users apart on this machine; `undefined` if it can
   */
  prepare(): Promise<string | undefined> {
    return this.knownLimitation().catch(() => undefined);
  }

  /** Whether a server that has no token of the user's choice must demand one, because the gate cannot work. */
  async needsToken({ allowOtherUsers }: { readonly allowOtherUsers?: boolean | undefined }): Promise<boolean> {
    return allowOtherUsers !== true && (await this.prepare()) !== undefined;
  }

  /**
   * Decides about a connection that was just accepted. The server must not act on any byte of it before. If the peer
   * has closed the connection, its user cannot be known any more, so the socket is destroyed.
   * @param remedy the sentence that ends a refusal
   * @returns `undefined` if the peer is admitted; otherwise the refusal for it, without a full stop
   */
  async check(socket: Socket, remedy = ALLOW_OTHER_USERS): Promise<string | undefined> {
    const userId = this.machine.userId();
    try {
      const limitation = await this.knownLimitation();
      if (limitation !== undefined) return `the server admits only its own user, but ${limitation}. ${remedy}`;
      const owner = await this.owners!.find(socket);
      if (owner === userId || owner === ROOT_USER) return undefined;
      if (owner === 'closed') socket.destroy();
      const origin = typeof owner === 'number' ? `uid ${owner}` : 'no program of this machine';
      return `the server admits only its own user (uid ${userId}), but this connection comes from ${origin}. ${remedy}`;
    } catch (error) {
      return `the server admits only its own user, and cannot find out who connects: ${(error as Error).message}`;
    }
  }

  /**
   * Whether the peer of a connection, which has stopped sending, can still receive. TCP does not tell that.
   * @returns `undefined` if it cannot be known. A peer on another machine looks like one that has closed, so it must
   *   not be asked about
   */
  async canPeerReceive(socket: Socket): Promise<boolean | undefined> {
    try {
      if ((await this.knownLimitation()) !== undefined) return undefined;
      return typeof (await this.owners!.find(socket)) === 'number';
    } catch {
      return undefined;
    }
  }

  private knownLimitation(): Promise<string | undefined> {
    this.limitation ??= this.findLimitation().catch((error: unknown) => {
      this.limitation = undefined;
      throw error;
    });
    return this.limitation;
  }

  /**
   * Why the kernel cannot tell us the user of a connection; `undefined` if it can. Only a connection of our own decides
   * this, because another user could make theirs disappear from the table.
   */
  private async findLimitation(): Promise<string | undefined> {
    const userId = this.machine.userId();
    if (userId === undefined) return 'this system does not tell who connects';
    this.owners ??= new SocketOwners(this.machine.openTables());
    if (!(await showsOwnConnection(this.owners))) return '/proc/net/tcp does not show who connects, as in WSL 1';
    // In a user namespace, all users without a mapping appear as the overflow user: see user_namespaces(7).
    const mapsAllUsers = /^\s*0\s+0\s+4294967295\s*$/.test(this.machine.read('/proc/self/uid_map') ?? '0 0 4294967295');
    const overflowId = Number(this.machine.read('/proc/sys/kernel/overflowuid') ?? 65_534);
    if (mapsAllUsers || userId !== overflowId) return undefined;
    return `this user namespace shows other users with the server's own uid, ${userId}`;
  }
}

/** The gate of all servers of this process, so that they share the reads of the table. */
export const USER_GATE = new UserGate();

async function showsOwnConnection(owners: SocketOwners): Promise<boolean> {
  const sockets: Socket[] = [];
  const keep = (socket: Socket): Socket => {
    sockets.push(socket);
    return socket.on('error', () => undefined);
  };
  const listener = createServer(keep);
  try {
    await once(listener.listen({ host: '127.0.0.1', port: 0, exclusive: true }), 'listening');
    const client = keep(createConnection((listener.address() as AddressInfo).port, '127.0.0.1'));
    // The other end has an inode only once it is accepted. A stranger's connection to this port must not count.
    const accepted = new Promise<Socket>((resolve, reject) => {
      listener.on('connection', (socket) => socket.remotePort === client.localPort && resolve(socket));
      client.once('close', () => reject(new Error('its own connection to 127.0.0.1 has failed')));
    });
    await Promise.all([once(client, 'connect'), accepted]);
    return typeof (await owners.find(client)) === 'number';
  } finally {
    listener.close();
    for (const socket of sockets) socket.destroy();
  }
}
