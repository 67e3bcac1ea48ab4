import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { BlockList, isIP } from 'node:net';
import { periodProblem } from '#server/grpc/channel/causes';
import { parseListenAddress } from '#server/grpc/listen-address';
import type { Security } from '#server/grpc/security';
import { decodeText } from '#kit/decode-text';
import { ClusterError } from '#server/system/cluster-error';

/**
 * The paths of the files with a process's credentials. The paths are not secret, so they may appear in command lines
 * and in `cluster.json`.
 */
export interface SecurityFiles {
  /** The certificate of the certificate authority (CA). */
  readonly ca: string;
  readonly tokenFile: string;
  /** The certificate of the stores of this machine, and its key. Clients have none. */
  readonly cert?: string;
  readonly key?: string;
}

/** The minimum length of a token. A shorter one could be guessed. */
const TOKEN_CHARACTERS_MIN = 16;

/**
 * Reads and validates the credentials.
 * @throws ClusterError if a file is unreadable or invalid. The message never contains the token or the key
 */
export function readSecurity({ ca, cert, key, tokenFile }: SecurityFiles): Security {
  const authority = readPem('--ca', ca);
  certificateIn('--ca', ca, authority);
  const token = readToken(tokenFile);
  if (cert === undefined || key === undefined) return { ca: authority, token };
  return { ca: authority, token, identity: readIdentity({ cert, key, ca }) };
}

/** @throws ClusterError if the file is unreadable or invalid. The message never contains the token */
export function readToken(file: string): string {
  const token = decodeText(read('--token-file', file)).trim();
  if (/^[\x21-\x7e]*$/.test(token) && token.length >= TOKEN_CHARACTERS_MIN) return token;
  throw new ClusterError(
    `--token-file ${file}: a token is one line of at least ${TOKEN_CHARACTERS_MIN} letters and digits`,
  );
}

/**
 * Reads and validates a certificate and its key. If `ca` is given, that authority must have signed the certificate.
 * @throws ClusterError
 */
export function readIdentity(files: {
  readonly cert: string;
  readonly key: string;
  readonly ca: string | undefined;
}): NonNullable<Security['identity']> {
  const [certificate, key] = [readPem('--cert', files.cert), readPem('--key', files.key)];
  const own = certificateIn('--cert', files.cert, certificate);
  let isPair: boolean;
  try {
    isPair = own.checkPrivateKey(createPrivateKey(key));
  } catch {
    throw new ClusterError(`--key ${files.key}: this is no private key without a password, in the PEM format`);
  }
  if (!isPair) throw new ClusterError(`--key ${files.key} is not the key of the certificate ${files.cert}`);
  const isOld = Date.parse(own.validTo) < Date.now();
  if (isOld || Date.parse(own.validFrom) > Date.now())
    throw new ClusterError(`--cert ${files.cert}: the certificate ${periodProblem(isOld, own.validFrom, own.validTo)}`);
  if (files.ca === undefined) return { certificate, key };
  const authority = readPem('--ca', files.ca);
  // Verify the CA's signature only if both files hold a single certificate. With several, the chain may include
  // intermediate certificates, which this check cannot follow.
  if (countOf(certificate) === 1 && countOf(authority) === 1 && !own.verify(new X509Certificate(authority).publicKey))
    throw new ClusterError(`--cert ${files.cert} is not signed by the authority in ${files.ca}`);
  return { certificate, key };
}

/** @throws ClusterError if other machines would refuse the certificate at this address */
export function checkCertificateFor(address: string, { identity }: Security, file: string): void {
  const { host } = parseListenAddress(address);
  const certificate = new X509Certificate(identity!.certificate);
  if ((isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined) return;
  throw new ClusterError(
    `the certificate ${file} is not for the advertised address ${address}, but for ` +
      `${certificate.subjectAltName ?? 'none'}. Change --advertise, or make a certificate for this address`,
  );
}

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8);
LOOPBACK.addAddress('::1', 'ipv6');

/** Whether the host is a loopback address, which only this machine can reach. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || (isIP(host) !== 0 && LOOPBACK.check(host, isIP(host) === 6 ? 'ipv6' : 'ipv4'));
}

function readPem(option: string, file: string): Buffer {
  const content = read(option, file);
  if (!content.includes('-----BEGIN ')) throw new ClusterError(`${option} ${file}: this is no file in the PEM format`);
  return content;
}

function read(option: string, file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new ClusterError(`${option} ${file} cannot be read: ${(error as Error).message}`);
  }
}

function certificateIn(option: string, file: string, content: Buffer): X509Certificate {
  try {
    return new X509Certificate(content);
  } catch {
    throw new ClusterError(`${option} ${file}: this is no certificate in the PEM format`);
  }
}

function countOf(certificates: Buffer): number {
  return certificates.toString('latin1').split('-----BEGIN CERTIFICATE').length - 1;
}
