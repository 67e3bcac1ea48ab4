import type { Duplex } from 'node:stream';
import { SqlError } from '#kit/sql/errors';
import type { ParsedStatement } from '#sql/parser/definition-nodes';
import type { ResultColumn } from '#sql/planner/planner';
import { errorForClient } from '#sql/session/error-for-client';
import type { Session, StatementResult } from '#sql/session/session';
import { PACKET_BYTES_MAX } from '#sql/session/variables';

import { CAPABILITY, STATUS } from './capabilities';
import {
  PASSWORD_PLUGIN,
  type Login,
  greeting,
  isRightProof,
  isTlsRequest,
  newSalt,
  readLogin,
  switchRequest,
} from './handshake';
import { PacketTooLarge, Packets } from './packets';
import { type ParameterType, readParameters } from './parameters';
import { Payload } from './payload';
import { columnDefinition } from './result-columns';
import { binaryRow, textRow } from './result-rows';

export interface ConnectionOptions {
  readonly connectionId: number;
  /** The password, shared by all users. If missing, no password is required. */
  readonly password?: string;
  /** Wraps the connection in TLS. If missing, the connection is not encrypted. */
  readonly encrypt?: (stream: Duplex) => Duplex;
  readonly parse: (sql: string) => ParsedStatement;
  readonly startSession: (login: Pick<Login, 'user' | 'database'>) => Session;
}

/** The command codes, which are the first byte of a client's packet. */
export const COMMAND = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  fieldList: 0x04,
  statistics: 0x09,
  ping: 0x0e,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  resetStatement: 0x1a,
  setOption: 0x1b,
  resetConnection: 0x1f,
} as const;

/**
 * The maximum size of a packet before login, in bytes. It limits the memory that an unauthenticated client can occupy.
 */
const LOGIN_BYTES_MAX = 4_096;

interface PreparedStatement {
  readonly statement: ParsedStatement;
  types: readonly ParameterType[];
  readonly long: Map<number, Buffer>;
}

/** The server's side of MySQL's protocol on one connection. */
export class Connection {
  private readonly packets: Packets;
  private session: Session | undefined;
  private capabilities = 0;
  private readonly prepared = new Map<number, PreparedStatement>();
  private statements = 0;

  constructor(
    private readonly stream: Duplex,
    private readonly options: ConnectionOptions,
  ) {
    this.packets = new Packets(stream);
  }

  /** Serves the client until the connection ends. */
  async serve(): Promise<void> {
    try {
      const session = await this.login();
      if (session === undefined) return;
      this.session = session;
      for (;;) {
        const payload = await this.packets.next(PACKET_BYTES_MAX);
        if (payload === undefined || payload[0] === COMMAND.quit) return;
        await this.answer(session, payload);
      }
    } catch (error) {
      if (error instanceof PacketTooLarge)
        await this.sendError(new SqlError(1153, '08S01', `Got a packet bigger than 'max_allowed_packet' bytes`));
      // Ignore all other errors: they mean that the connection is broken, so the client cannot be told.
    } finally {
      this.session?.rollback();
      this.stream.end();
    }
  }

  private async login(): Promise<Session | undefined> {
    const { connectionId, password, encrypt } = this.options;
    const salt = newSalt();
    await this.packets.send(greeting(connectionId, salt, encrypt !== undefined));
    await this.packets.flush();
    let payload = await this.nextPayload();
    if (payload !== undefined && encrypt !== undefined && isTlsRequest(payload)) {
      this.packets.replaceStream(encrypt(this.stream));
      payload = await this.nextPayload();
    } else if (payload !== undefined && encrypt !== undefined) {
      return this.refuse(new SqlError(3159, 'HY000', 'Connections using insecure transport are prohibited: use TLS'));
    }
    if (payload === undefined) return undefined;
    const login = readLogin(payload);
    if ((login.capabilities & CAPABILITY.protocol41) === 0)
      return this.refuse(new SqlError(1251, '08004', 'Client does not support the protocol 4.1'));
    let { proof } = login;
    if (password !== undefined && login.plugin !== PASSWORD_PLUGIN) {
      await this.packets.send(switchRequest(salt));
      await this.packets.flush();
      proof = (await this.nextPayload()) ?? Buffer.alloc(0);
    }
    if (password !== undefined && !isRightProof(proof, salt, password))
      return this.refuse(
        new SqlError(
          1045,
          '28000',
          `Access denied for user '${login.user}' (using password: ${proof.length > 0 ? 'YES' : 'NO'})`,
        ),
      );
    this.capabilities = login.capabilities;
    try {
      const session = this.options.startSession(login);
      await this.sendDone(session, { kind: 'done', affectedRows: 0 });
      return session;
    } catch (error) {
      return this.refuse(errorForClient(error));
    }
  }

  private async refuse(error: SqlError): Promise<undefined> {
    await this.sendError(error);
  }

  private async nextPayload(): Promise<Buffer | undefined> {
    return this.packets.next(LOGIN_BYTES_MAX);
  }

  private async answer(session: Session, payload: Buffer): Promise<void> {
    try {
      await this.command(session, payload);
    } catch (error) {
      await this.sendError(
        error instanceof RangeError
          ? new SqlError(1835, 'HY000', 'Malformed communication packet')
          : errorForClient(error),
      );
    }
  }

  private async command(session: Session, payload: Buffer): Promise<void> {
    const done: StatementResult = { kind: 'done', affectedRows: 0 };
    switch (payload[0]) {
      case COMMAND.query:
        return this.sendResult(
          session,
          await session.execute(this.options.parse(payload.toString('utf8', 1))),
          textRow,
        );
      case COMMAND.prepare:
        return this.prepare(session, payload.toString('utf8', 1));
      case COMMAND.execute: {
        const prepared = this.statement(payload);
        const { values, types } = readParameters(payload, prepared.statement.parameters, prepared.types, prepared.long);
        prepared.types = types;
        prepared.long.clear();
        return this.sendResult(session, await session.execute(prepared.statement, values), binaryRow);
      }
      case COMMAND.sendLongData: {
        const { long } = this.statement(payload);
        const position = payload.readUInt16LE(5);
        long.set(position, Buffer.concat([long.get(position) ?? Buffer.alloc(0), payload.subarray(7)]));
        return;
      }
      case COMMAND.closeStatement:
        this.prepared.delete(payload.readUInt32LE(1));
        return;
      case COMMAND.resetStatement:
        this.statement(payload).long.clear();
        return this.sendDone(session, done);
      case COMMAND.useDatabase:
        return this.sendDone(
          session,
          await session.execute({ node: { kind: 'use', database: payload.toString('utf8', 1) }, parameters: 0 }),
        );
      case COMMAND.fieldList:
        // Clients use the field list only for autocompletion, so an empty list is enough.
        return this.sendEnd(session);
      case COMMAND.statistics:
        await this.packets.send(Buffer.from('TypeKV'));
        return this.packets.flush();
      case COMMAND.resetConnection:
        session.rollback();
        this.prepared.clear();
        return this.sendDone(session, done);
      case COMMAND.ping:
        return this.sendDone(session, done);
      default:
        throw new SqlError(1047, '08S01', `Unknown command (${payload[0]})`);
    }
  }

  private statement(payload: Buffer): PreparedStatement {
    const id = payload.readUInt32LE(1);
    const found = this.prepared.get(id);
    if (found === undefined)
      throw new SqlError(1243, 'HY000', `Unknown prepared statement handler (${id}) given to EXECUTE`);
    return found;
  }

  private async prepare(session: Session, sql: string): Promise<void> {
    const statement = this.options.parse(sql);
    const columns = session.describe(statement);
    const id = ++this.statements;
    this.prepared.set(id, { statement, types: [], long: new Map() });
    const { parameters } = statement;
    await this.packets.send(
      new Payload().integer(0, 1).integer(id, 4).integer(columns.length, 2).integer(parameters, 2).zeros(3).toBuffer(),
    );
    const unknown = Array.from({ length: parameters }, (): ResultColumn => ({ name: '?', type: { kind: 'text' } }));
    for (const list of [unknown, columns]) {
      for (const column of list) await this.packets.send(columnDefinition(column, session.database));
      if (list.length > 0) await this.sendMarker(session);
    }
    await this.packets.flush();
  }

  private async sendResult(session: Session, result: StatementResult, encode: typeof textRow): Promise<void> {
    if (result.kind === 'done') return this.sendDone(session, result);
    const { columns, rows } = result;
    // Compute the first batch before sending the header, so that most errors are reported instead of a partial result.
    let batch = await rows.next();
    await this.packets.send(new Payload().length(columns.length).toBuffer());
    for (const column of columns) await this.packets.send(columnDefinition(column, session.database));
    await this.sendMarker(session);
    for (; !batch.done; batch = await rows.next())
      for (const row of batch.value) await this.packets.send(encode(columns, row));
    await this.sendEnd(session);
  }

  private async sendDone(session: Session, result: StatementResult): Promise<void> {
    if (result.kind !== 'done') return;
    const reportsFound = (this.capabilities & CAPABILITY.foundRows) !== 0;
    const affectedRows = (reportsFound ? result.matchedRows : undefined) ?? result.affectedRows;
    const payload = new Payload()
      .integer(0, 1)
      .length(affectedRows)
      .length(result.insertId ?? 0)
      .integer(this.statusOf(session), 2)
      .zeros(2);
    await this.packets.send((result.info === undefined ? payload : payload.text(result.info)).toBuffer());
    await this.packets.flush();
  }

  private statusOf(session: Session): number {
    return (session.isInTransaction ? STATUS.inTransaction : 0) | (session.isAutocommit ? STATUS.autocommit : 0);
  }

  /** Sends an EOF packet, which ends a list of column definitions or rows. */
  private sendMarker(session: Session): Promise<void> {
    return this.packets.send(new Payload().integer(0xfe, 1).zeros(2).integer(this.statusOf(session), 2).toBuffer());
  }

  private async sendEnd(session: Session): Promise<void> {
    await this.sendMarker(session);
    await this.packets.flush();
  }

  private async sendError({ code, sqlState, message }: SqlError): Promise<void> {
    await this.packets.send(
      new Payload()
        .integer(0xff, 1)
        .integer(code, 2)
        .add(Buffer.from(`#${sqlState}${message}`))
        .toBuffer(),
    );
    await this.packets.flush();
  }
}
