import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

import type { UnfinishedMessages } from '#cluster/services/unfinished-messages';
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { ServerMemory } from '#sql/limits/server-memory';
import { errorForClient } from '#sql/session/error-for-client';
import type { SqlSession } from '#sql/session/session';
import { PACKET_BYTES_MAX } from '#sql/session/variables';

import { COMMAND } from './capabilities';
import { CommandHandler, type Parse } from './commands';
import {
  type Login,
  PASSWORD_PLUGIN,
  greeting,
  isValidScramble,
  isTlsRequest,
  newSalt,
  readChangeOfUser,
  readLogin,
  authSwitchRequest,
} from './handshake';
import { PacketDropped, PacketTooLarge, Packets } from './packets';
import { MalformedPacket } from './payload';
import { errorPacket } from './responses';

export interface ClientConnectionOptions {
  readonly connectionId: number;
  /** The password, shared by all users. If missing, no password is required. */
  readonly password?: string;
  /** Wraps the connection in TLS. If missing, the connection is not encrypted. */
  readonly encrypt?: (stream: Duplex) => Duplex;
  readonly parse: Parse;
  readonly memory: ServerMemory;
  readonly unfinished: UnfinishedMessages;
  readonly startSession: (login: Pick<Login, 'user' | 'database'>) => Promise<SqlSession>;
}

/**
 * The maximum size of a packet before login, in bytes. It limits the memory that an unauthenticated client can occupy.
 */
const LOGIN_BYTES_MAX = 4_096;

/** The server's side of MySQL's protocol on one connection: the login, and then one command after the other. */
export class ClientConnection {
  private readonly packets: Packets;
  private readonly salt = newSalt();
  private commands: CommandHandler | undefined;
  private isIdle = false;

  constructor(
    private readonly socket: Socket,
    private readonly options: ClientConnectionOptions,
  ) {
    this.packets = new Packets(socket, options.unfinished);
    // A statement can run for long without writing anything, so it cannot notice by itself that its client is gone.
    socket.on('close', () => this.commands?.session.close());
    // A client that does not read its result is idle, too. Its statement would hold its rows forever.
    socket.on('timeout', () => (this.isIdle || this.packets.isBlocked) && socket.destroy());
  }

  /** Serves the client until the connection ends. */
  async serve(): Promise<void> {
    try {
      const login = await this.handshake();
      if (login === undefined) return;
      await this.logIn(login);
      for (let payload = await this.nextCommand(); payload !== undefined; payload = await this.nextCommand()) {
        // A failed change of the user ends the connection, so that it is no cheaper way to try passwords.
        if (payload[0] === COMMAND.changeUser) await this.logIn(readChangeOfUser(payload, login));
        else await this.commands!.answer(payload).catch((error: unknown) => this.sendError(error));
      }
    } catch (error) {
      this.sendError(error);
      await this.packets.flush();
    } finally {
      this.commands?.close();
      this.socket.end();
    }
  }

  private async handshake(): Promise<Login | undefined> {
    const { connectionId, encrypt } = this.options;
    let payload = await this.ask(greeting(connectionId, this.salt, encrypt !== undefined));
    if (payload !== undefined && encrypt !== undefined) {
      if (!isTlsRequest(payload))
        throw sqlError('ER_SECURE_TRANSPORT_REQUIRED', 'Connections using insecure transport are prohibited: use TLS');
      this.packets.replaceStream(encrypt(this.socket));
      payload = await this.packets.next(LOGIN_BYTES_MAX);
    }
    return payload && readLogin(payload);
  }

  private async logIn(login: Login): Promise<void> {
    await this.authenticate(login);
    this.commands?.close();
    const { startSession, parse, memory } = this.options;
    const session = await startSession(login);
    this.commands = new CommandHandler(this.packets, session, login.capabilities, parse, memory);
    session.setNames(login.names.characterSet, login.names.collation);
    this.commands.acknowledge();
  }

  private async authenticate({ user, plugin, proof: first }: Login): Promise<void> {
    const { password } = this.options;
    if (password === undefined) return;
    const proof =
      plugin === PASSWORD_PLUGIN ? first : ((await this.ask(authSwitchRequest(this.salt))) ?? Buffer.alloc(0));
    if (isValidScramble(proof, this.salt, password)) return;
    const used = proof.length > 0 ? 'YES' : 'NO';
    throw sqlError('ER_ACCESS_DENIED_ERROR', `Access denied for user '${user}' (using password: ${used})`);
  }

  private async ask(payload: Buffer): Promise<Buffer | undefined> {
    this.packets.send(payload);
    await this.packets.flush();
    return this.packets.next(LOGIN_BYTES_MAX);
  }

  /** Sends the response to the last command, and waits for the next. @returns `undefined` if the client has left */
  private async nextCommand(): Promise<Buffer | undefined> {
    const idleMs = this.commands!.session.idleSecondsMax * 1_000;
    if (this.socket.timeout !== idleMs) this.socket.setTimeout(idleMs);
    this.isIdle = true;
    await this.packets.flush();
    const payload = await this.packets.next(PACKET_BYTES_MAX);
    this.isIdle = false;
    return payload?.[0] === COMMAND.quit || this.packets.isClosed ? undefined : payload;
  }

  private sendError(error: unknown): void {
    this.packets.send(errorPacket(errorOfProtocol(error), this.commands?.session.characterSets.results));
  }
}

function errorOfProtocol(error: unknown): SqlError {
  if (error instanceof MalformedPacket) return sqlError('ER_MALFORMED_PACKET', 'Malformed communication packet');
  if (error instanceof PacketTooLarge)
    return sqlError('ER_NET_PACKET_TOO_LARGE', `Got a packet bigger than 'max_allowed_packet' bytes`);
  if (error instanceof PacketDropped)
    return error.reason === 'slow'
      ? sqlError('ER_NET_READ_INTERRUPTED', `Got timeout reading communication packets: ${error.message}`)
      : sqlError('ER_OUT_OF_SORTMEMORY', `Out of memory: ${error.message}`);
  return errorForClient(error);
}
