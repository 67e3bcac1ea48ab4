/** Translates the errors of sockets, of TLS and of gRPC into the problems that callers get. */
import type { TLSSocket } from 'node:tls';
import { status, type StatusObject } from '@grpc/grpc-js';

import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { CallerRefused } from '#cluster/client/request-refused';
import { isWrongStore, WRONG_CLUSTER } from '#server/grpc/check-identity';

/** The reason for the end of a connection, or of an attempt, on which nothing has arrived. */
export const NO_ANSWER = 'no answer in time';

export const SILENT: ConnectionProblem = { kind: 'silent', reason: NO_ANSWER };
export const CLOSED: ConnectionProblem = { kind: 'interrupted', reason: 'the connection was closed' };

/** A store with TLS closes a connection without it, and sends no alert. So the reason is only a guess. */
export const CLOSED_WITHOUT_TLS: ConnectionProblem = {
  kind: 'handshake',
  reason: 'it closes the connection in the handshake. Its connections may be encrypted: see --ca and --token-file',
};

export const CLOSED_WITH_TLS: ConnectionProblem = {
  kind: 'handshake',
  reason: 'it closes the connection in the handshake. It may not use TLS, or it may have too many connections',
};

const NO_TLS: ConnectionProblem = {
  kind: 'tls',
  reason: 'its connections are not encrypted, but this client expects TLS. Leave out --ca and --token-file',
};

const RAISE_LIMIT = 'Close some, or raise the limit (ulimit -n)';

/** If Node cannot accept a connection for lack of descriptors, it closes the connection and reports no error. */
export const NO_RELAY: ConnectionProblem = {
  kind: 'descriptors',
  reason: `this process cannot connect to its own relay, probably because it has too many open files. ${RAISE_LIMIT}`,
};

/** A name with several addresses can fail in several ways. Then the first of these codes is reported. */
const SOCKET_PROBLEMS: Readonly<Record<string, ConnectionProblem>> = {
  EMFILE: { kind: 'descriptors', reason: `this process has too many open files to connect (EMFILE). ${RAISE_LIMIT}` },
  ENFILE: { kind: 'descriptors', reason: 'this machine has too many open files to connect (ENFILE). Close some' },
  ETIMEDOUT: SILENT,
  ECONNREFUSED: { kind: 'stopped', reason: 'nothing listens there' },
  ENOTFOUND: { kind: 'address', reason: 'there is no host with this name' },
  ERR_SSL_WRONG_VERSION_NUMBER: NO_TLS,
  ERR_SSL_PACKET_LENGTH_TOO_LONG: NO_TLS,
};

/** @param closed the problem if the other side has closed the connection */
export function socketProblem(error: NodeJS.ErrnoException, closed: ConnectionProblem): ConnectionProblem {
  const errors: NodeJS.ErrnoException[] = (error as Partial<AggregateError>).errors ?? [error];
  const known = Object.keys(SOCKET_PROBLEMS).find((code) => errors.some((one) => one.code === code));
  if (known !== undefined) return SOCKET_PROBLEMS[known]!;
  const { code = '', message } = errors[0]!;
  if (code === 'ECONNRESET' || code === 'EPIPE') return closed;
  if (code.startsWith('ERR_SSL_')) return { kind: 'tls', reason: `the TLS handshake has failed (${code})` };
  return { kind: 'interrupted', reason: message };
}

/** The problem of a connection whose certificate was not accepted. */
export function certificateProblem(socket: TLSSocket): ConnectionProblem {
  return { kind: 'tls', reason: `its certificate ${certificateFault(socket)}` };
}

function certificateFault(socket: TLSSocket): string {
  const { valid_from: from, valid_to: to, subjectaltname: names } = socket.getPeerCertificate();
  // Node's types declare `authorizationError` as an Error, but its value is the error code.
  const code = String(socket.authorizationError);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `is not for this address, but for ${names ?? 'none'}. Check the address, or make a certificate for it`;
  const isOld = code === 'CERT_HAS_EXPIRED';
  if (!isOld && code !== 'CERT_NOT_YET_VALID') return `is not signed by the authority in the CA file (${code})`;
  // OpenSSL has the same codes for every certificate of the chain.
  if (Date.parse(from) <= Date.now() && Date.now() <= Date.parse(to))
    return `is signed by an authority whose own certificate ${isOld ? 'has expired' : 'is not valid yet'}`;
  return periodProblem(isOld, from, to);
}

/**
 * Describes a certificate that is outside of its validity period. Includes the local time, because a wrong clock causes
 * the same error.
 */
export function periodProblem(isOld: boolean, from: string, to: string): string {
  const now = new Date(Date.now()).toISOString();
  return (
    `${isOld ? `has expired: it is valid until ${to}` : `is not valid yet: it is valid from ${from}`}, and the ` +
    `clock of this machine says ${now}`
  );
}

type CallStatus = Pick<StatusObject, 'code' | 'details'>;

/** The problem of a call that has ended with an error status. */
export function callProblem({ code, details }: CallStatus): ConnectionProblem {
  const reason = details || status[code];
  if (code === status.DEADLINE_EXCEEDED) return SILENT;
  if (code === status.UNAUTHENTICATED || code === status.PERMISSION_DENIED) return { kind: 'access', reason };
  if (isWrongStore({ code })) return { kind: 'wrong-store', reason };
  return { kind: code === status.UNIMPLEMENTED ? 'address' : 'interrupted', reason };
}

/** The error for a call that had no effect, and that no other store would accept from this caller either. */
export function refusalOfCaller(error: CallStatus, address: string): CallerRefused | undefined {
  if (error.code === WRONG_CLUSTER) return new CallerRefused(error.details);
  const { kind, reason } = callProblem(error);
  return kind === 'access' ? new CallerRefused(`the store at ${address} says that ${reason}`) : undefined;
}
