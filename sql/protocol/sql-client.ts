import { type Socket, connect } from 'node:net';
import { once } from 'node:events';
import { connect as connectEncrypted } from 'node:tls';

import { CAPABILITY, COMMAND } from './capabilities';
import { PASSWORD_PLUGIN, UTF8, scramblePassword } from './handshake';
import { Packets } from './packets';
import { Payload, PayloadReader } from './payload';
import { INTEGER_BYTES, WIRE_TYPE } from './result-columns';

/** The answer to a statement. Values are text, as the server sends them. */
export interface SqlResponse {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | null)[])[];
  readonly affectedRows: number;
}

export interface ColumnDefinition {
  readonly name: string;
  readonly characterSet: number;
  readonly type: number;
  readonly flags: number;
}

/** The answer to a statement, with the bytes of its values. */
export interface RawSqlResponse {
  readonly columns: readonly ColumnDefinition[];
  readonly rows: readonly (readonly (Buffer | null)[])[];
  readonly affectedRows: number;
  readonly insertId: number;
}

/** An error of the server. */
export class SqlServerError extends Error {
  override readonly name = 'SqlServerError';

  constructor(
    readonly code: number,
    readonly sqlState: string,
    message: string,
  ) {
    super(message);
  }
}

export interface LoginOptions {
  readonly database?: string;
  readonly password?: string;
  readonly isEncrypted?: boolean;
}

const AUTHENTICATION_SWITCH = 0xfe;
const ANSWER_BYTES_MAX = 1024 ** 3;
const CAPABILITIES =
  CAPABILITY.protocol41 | CAPABILITY.secureConnection | CAPABILITY.authenticationPlugin | CAPABILITY.longPassword;

/** A small client of MySQL's protocol, for `torture` and for tests. */
export class SqlClient {
  private readonly packets: Packets;

  private constructor(private readonly socket: Socket) {
    this.packets = new Packets(socket);
  }

  /** Extracts the salt from the server's greeting, where it is split into two parts. */
  private static saltIn(greeting: Buffer): Buffer {
    const reader = new PayloadReader(greeting, 1);
    reader.terminated();
    reader.take(4);
    const first = reader.take(8);
    reader.take(19);
    return Buffer.concat([first, reader.take(12)]);
  }

  /** @throws SqlServerError if the server refuses the login */
  static async connect(
    port: number,
    { database = '', password = '', isEncrypted = false }: LoginOptions = {},
  ): Promise<SqlClient> {
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => undefined);
    await once(socket, 'connect');
    const client = new SqlClient(socket);
    const salt = SqlClient.saltIn(await client.read());
    const capabilities =
      CAPABILITIES | (database === '' ? 0 : CAPABILITY.connectWithDatabase) | (isEncrypted ? CAPABILITY.tls : 0);
    const start = (): Payload =>
      new Payload().integer(capabilities, 4).integer(ANSWER_BYTES_MAX, 4).integer(UTF8, 1).zeros(23);
    if (isEncrypted) {
      await client.send(start().toBuffer());
      client.packets.replaceStream(
        connectEncrypted({ socket, rejectUnauthorized: false }).on('error', () => undefined),
      );
    }
    const proof = password === '' ? Buffer.alloc(0) : scramblePassword(password, salt);
    const login = start().terminated('root').integer(proof.length, 1).bytes(proof);
    if (database !== '') login.terminated(database);
    await client.send(login.terminated(PASSWORD_PLUGIN).toBuffer());
    const answer = await client.read();
    // MySQL asks again with its own plugin. Without a password, the proof of each plugin is empty.
    if (answer[0] === AUTHENTICATION_SWITCH) {
      await client.send(Buffer.alloc(0));
      await client.read();
    }
    return client;
  }

  /**
   * Prepares a statement and executes it. A parameter is a text, or the pieces of a long value.
   * @returns the values of the result, which must be text or numbers
   */
  async execute(
    sql: string,
    parameters: readonly (string | readonly Buffer[])[],
  ): Promise<readonly (readonly (string | null)[])[]> {
    const id = await this.prepare(sql);
    for (const [i, value] of parameters.entries())
      for (const piece of typeof value === 'string' ? [] : value) await this.sendPiece(id, i, piece);
    const count = parameters.length;
    const request = new Payload().zeros(1).integer(1, 4);
    if (count > 0) request.zeros((count + 7) >> 3).integer(1, 1);
    for (let i = 0; i < count; i++) request.integer(WIRE_TYPE.text, 2);
    for (const value of parameters) if (typeof value === 'string') request.text(value);
    return this.executeRaw(id, request.toBuffer());
  }

  /** @returns the id of the statement */
  async prepare(sql: string): Promise<number> {
    const request = new Payload().integer(COMMAND.prepare, 1).bytes(Buffer.from(sql));
    const prepared = new PayloadReader(await this.command(request.toBuffer()), 1);
    const [id, columns, count] = [prepared.integer(4), prepared.integer(2), prepared.integer(2)];
    for (const length of [count, columns]) for (let i = 0; length > 0 && i <= length; i++) await this.read();
    return id;
  }

  /** Sends a piece of a long value for the parameter at `index`. */
  async sendPiece(id: number, index: number, piece: Buffer): Promise<void> {
    this.packets.startCommand();
    const request = new Payload().integer(COMMAND.sendLongData, 1).integer(id, 4).integer(index, 2);
    await this.send(request.bytes(piece).toBuffer());
  }

  /** @param rest the part of the execute command that follows the id of the statement */
  async executeRaw(id: number, rest: Buffer): Promise<readonly (readonly (string | null)[])[]> {
    const request = new Payload().integer(COMMAND.execute, 1).integer(id, 4).bytes(rest);
    const columns = new PayloadReader(await this.command(request.toBuffer())).length();
    if (columns === 0) return [];
    const types: number[] = [];
    for (let i = 0; i < columns; i++) types.push((await this.read()).at(-6)!);
    await this.read();
    const rows: (string | null)[][] = [];
    for (let row = await this.read(); row[0] !== 0xfe; row = await this.read()) {
      const reader = new PayloadReader(row, 1);
      const nulls = reader.take((columns + 9) >> 3);
      const isNull = (i: number): boolean => (nulls[(i + 2) >> 3]! & (1 << ((i + 2) & 7))) !== 0;
      rows.push(types.map((type, i) => (isNull(i) ? null : String(binaryValue(reader, type)))));
    }
    return rows;
  }

  /** @throws SqlServerError */
  async query(sql: string): Promise<SqlResponse> {
    const { columns, rows, affectedRows } = await this.queryRaw(Buffer.from(sql));
    const texts = rows.map((row) => row.map((value) => value?.toString() ?? null));
    return { columns: columns.map(({ name }) => name), rows: texts, affectedRows };
  }

  /** @throws SqlServerError */
  async queryRaw(sql: Buffer): Promise<RawSqlResponse> {
    this.packets.startCommand();
    await this.send(new Payload().integer(COMMAND.query, 1).bytes(sql).toBuffer());
    const first = new PayloadReader(await this.read());
    const count = first.length();
    if (count === 0) return { columns: [], rows: [], affectedRows: first.length(), insertId: first.length() };
    const columns: ColumnDefinition[] = [];
    for (let i = 0; i < count; i++) columns.push(columnDefinition(new PayloadReader(await this.read())));
    await this.read();
    const rows: (Buffer | null)[][] = [];
    for (let row = await this.read(); row[0] !== 0xfe || row.length > 8; row = await this.read()) {
      const reader = new PayloadReader(row);
      rows.push(columns.map(() => reader.nullableText() ?? null));
    }
    return { columns, rows, affectedRows: 0, insertId: 0 };
  }

  /**
   * Sends a raw command payload, and returns the first packet of the response.
   * @throws SqlServerError if the server answers with an error
   */
  async command(payload: Buffer): Promise<Buffer> {
    this.packets.startCommand();
    await this.send(payload);
    return this.read();
  }

  close(): void {
    this.socket.destroy();
  }

  private async send(payload: Buffer): Promise<void> {
    this.packets.send(payload);
    await this.packets.flush();
  }

  private async read(): Promise<Buffer> {
    const payload = await this.packets.next(ANSWER_BYTES_MAX);
    if (payload === undefined) throw new Error('the server has closed the connection');
    if (payload[0] !== 0xff) return payload;
    const [, state = '', message = ''] = /^#(.{5})([^]*)$/.exec(payload.toString('utf8', 3)) ?? [
      undefined,
      '',
      payload.toString('utf8', 3),
    ];
    throw new SqlServerError(payload.readUInt16LE(1), state, message);
  }
}

function binaryValue(reader: PayloadReader, type: number): bigint | number | Buffer {
  if (type === WIRE_TYPE.float) return reader.take(4).readFloatLE();
  if (type === WIRE_TYPE.double) return reader.take(8).readDoubleLE();
  const size = INTEGER_BYTES[type];
  if (size === undefined) return reader.text();
  const bytes = reader.take(size);
  return bytes.length === 8 ? bytes.readBigInt64LE() : bytes.readIntLE(0, bytes.length);
}

function columnDefinition(reader: PayloadReader): ColumnDefinition {
  const names = Array.from({ length: 6 }, () => reader.text().toString());
  const fields = reader.text();
  return { name: names[4]!, characterSet: fields.readUInt16LE(0), type: fields[6]!, flags: fields.readUInt16LE(7) };
}
