import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

import { sqlError } from '#kit/sql/errors';
import { SERVER_VERSION } from '#sql/server-version';

import { CAPABILITY, SERVER_CAPABILITIES, STATUS } from './capabilities';
import { Payload, PayloadReader } from './payload';
import { type LoginNames, decodeName, namesOfId } from './wire-text';

export const PASSWORD_PLUGIN = 'mysql_native_password';
const SALT_BYTES = 20;
/** The id of the collation utf8mb4_general_ci, which every client knows. */
export const UTF8 = 45;

/** Random bytes for one login. They contain no zero byte, because clients treat it as a terminator. */
export function newSalt(): Buffer {
  return Buffer.from(randomBytes(SALT_BYTES).map((byte) => 1 + (byte % 127)));
}

/** The first packet of the server. */
export function greeting(connectionId: number, salt: Buffer, hasTls: boolean): Buffer {
  const capabilities = SERVER_CAPABILITIES | (hasTls ? CAPABILITY.tls : 0);
  return new Payload()
    .integer(10, 1)
    .terminated(SERVER_VERSION)
    .integer(connectionId, 4)
    .bytes(salt.subarray(0, 8))
    .zeros(1)
    .integer(capabilities & 0xffff, 2)
    .integer(UTF8, 1)
    .integer(STATUS.autocommit, 2)
    .integer(capabilities >>> 16, 2)
    .integer(SALT_BYTES + 1, 1)
    .zeros(10)
    .bytes(salt.subarray(8))
    .zeros(1)
    .terminated(PASSWORD_PLUGIN)
    .toBuffer();
}

/**
 * The error that replaces the greeting if the client may not connect. It has no SQLSTATE, because the client has not
 * said yet that it speaks the protocol 4.1.
 */
export function refusalPacket(message: string): Buffer {
  const { code } = sqlError('ER_HOST_NOT_PRIVILEGED', message);
  return new Payload().integer(0xff, 1).integer(code, 2).bytes(Buffer.from(message)).toBuffer();
}

export interface Login {
  readonly capabilities: number;
  readonly user: string;
  readonly proof: Buffer;
  readonly database: string | undefined;
  readonly plugin: string;
  readonly names: LoginNames;
}

/** The length of the packet with which a client requests TLS. The login packet begins with the same fields. */
const TLS_REQUEST_BYTES = 32;

export function isTlsRequest(payload: Buffer): boolean {
  return payload.length === TLS_REQUEST_BYTES && (payload.readUInt32LE(0) & CAPABILITY.tls) !== 0;
}

/** @throws MalformedPacket if the packet is too short, SqlError if the character set is not supported */
export function readLogin(payload: Buffer): Login {
  const reader = new PayloadReader(payload);
  const capabilities = reader.integer(4);
  const has = (bit: number): boolean => (capabilities & bit) !== 0;
  if (!has(CAPABILITY.protocol41))
    throw sqlError('ER_NOT_SUPPORTED_AUTH_MODE', 'Client does not support the protocol 4.1');
  const names = namesOfId(reader.take(TLS_REQUEST_BYTES - 4)[4]!);
  const { characterSet } = names;
  const user = decodeName(reader.terminated(), characterSet);
  const proof = has(CAPABILITY.longAuthentication) ? reader.text() : reader.take(reader.integer(1));
  const hasDatabase = has(CAPABILITY.connectWithDatabase) && !reader.isAtEnd;
  const database = hasDatabase ? decodeName(reader.terminated(), characterSet) || undefined : undefined;
  return { capabilities, user, proof, database, plugin: readPlugin(reader, capabilities), names };
}

/** Reads `COM_CHANGE_USER`, which is a new login on a connection that had the login `before`. */
export function readChangeOfUser(payload: Buffer, before: Login): Login {
  const reader = new PayloadReader(payload, 1);
  const [name, proof, databaseName] = [reader.terminated(), reader.take(reader.integer(1)), reader.terminated()];
  const names = reader.isAtEnd ? before.names : namesOfId(reader.integer(2));
  const { characterSet } = names;
  const [user, database] = [decodeName(name, characterSet), decodeName(databaseName, characterSet) || undefined];
  return { ...before, user, proof, database, plugin: readPlugin(reader, before.capabilities), names };
}

function readPlugin(reader: PayloadReader, capabilities: number): string {
  const hasPlugin = (capabilities & CAPABILITY.authenticationPlugin) !== 0 && !reader.isAtEnd;
  return hasPlugin ? reader.terminated().toString() : PASSWORD_PLUGIN;
}

/**
 * An AuthSwitchRequest packet: asks a client that used another authentication plugin to use `mysql_native_password`.
 */
export function authSwitchRequest(salt: Buffer): Buffer {
  return new Payload().integer(0xfe, 1).terminated(PASSWORD_PLUGIN).bytes(salt).zeros(1).toBuffer();
}

const sha1 = (...pieces: readonly Uint8Array[]): Buffer => {
  const hash = createHash('sha1');
  for (const piece of pieces) hash.update(piece);
  return hash.digest();
};

/** The `mysql_native_password` response, with which a client proves that it knows the password without sending it. */
export function scramblePassword(password: string, salt: Buffer): Buffer {
  const once = sha1(Buffer.from(password));
  const mask = sha1(salt, sha1(once));
  return Buffer.from(once.map((byte, i) => byte ^ mask[i]!));
}

export function isValidScramble(proof: Buffer, salt: Buffer, password: string): boolean {
  const expected = scramblePassword(password, salt);
  return proof.length === expected.length && timingSafeEqual(proof, expected);
}
