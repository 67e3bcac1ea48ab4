import type { Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { dial } from './channel/dial';
import { identityCheck, secureContextOf, type Security } from './security';

export const SILENT_STORE = 'no answer in time. Check the address, the network, and the firewall';

/**
 * Diagnoses why a store cannot be reached, and says what to check. Sends no request.
 * @param signal ends the diagnosis early
 * @returns a human-readable reason; `undefined` if a connection can be made
 */
export async function connectionProblem(
  address: string,
  security: Security | undefined,
  timeoutMs = 2_000,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const plain = dial(address);
  return new Promise((resolve) => {
    const found = (problem: string | undefined): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', giveUp);
      socket.destroy();
      plain.destroy();
      resolve(problem);
    };
    const giveUp = (): void => found(SILENT_STORE);
    const timer = setTimeout(giveUp, timeoutMs);
    signal?.addEventListener('abort', giveUp);
    const connected = (): void => found(security && certificateProblem(socket as TLSSocket));
    const socket: Socket =
      security === undefined
        ? plain.once('connect', connected)
        : // Accepts every certificate, to say what is wrong with it.
          connect(
            {
              socket: plain,
              secureContext: secureContextOf(security),
              ...identityCheck(address),
              rejectUnauthorized: false,
              ALPNProtocols: ['h2'],
            },
            connected,
          );
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => found(REASONS[code ?? ''] ?? message));
  });
}

const NO_TLS = 'its connections are not encrypted, but this command expects TLS';

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens there. Check the address, and whether the store runs',
  ENOTFOUND: 'there is no host with this name',
  ERR_SSL_WRONG_VERSION_NUMBER: NO_TLS,
  ERR_SSL_PACKET_LENGTH_TOO_LONG: NO_TLS,
  ECONNRESET: NO_TLS,
};

function certificateProblem(socket: TLSSocket): string | undefined {
  if (socket.authorized) return undefined;
  const { valid_from: from, valid_to: to, subjectaltname: names } = socket.getPeerCertificate();
  // Node's types declare `authorizationError` as an Error, but its value is the error code.
  const code = String(socket.authorizationError);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return (
      `its certificate is not for this address, but for ${names ?? 'none'}. ` +
      'Check the address, or make a certificate for it'
    );
  const isOld = code === 'CERT_HAS_EXPIRED';
  if (isOld || code === 'CERT_NOT_YET_VALID') return `its certificate ${periodProblem(isOld, from, to)}`;
  return `its certificate is not signed by the authority in the CA file (${code})`;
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
