import { resolve } from 'node:path';

import { temporarySecretFolder } from '#operations/other-users';
import { newToken, writeSecret } from '#server/directory/local-token';
import { type Security, usesTls } from '#server/grpc/security';
import { ClusterError } from '#server/system/cluster-error';
import { isLoopback, readIdentity, readSecurity, readToken } from '#server/directory/security-files';
import { UsageError } from '#grader/usage-error';

/** See `SecurityFiles`. */
export interface ProtectionFlags {
  /** The host at which clients reach the server. */
  readonly listen: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly tokenFile?: string;
}

/** How a SQL server authenticates its clients, and itself. */
export interface Protection {
  readonly password?: string;
  readonly identity?: NonNullable<Security['identity']>;
}

/**
 * Determines the password and the TLS certificate of a SQL server. On a loopback address, the server needs no
 * certificate, and a password only if it is given a token, or the cluster has TLS. If other machines can reach it, it
 * needs both. A server with a certificate accepts only encrypted connections.
 * @param cluster the security settings of the cluster
 */
export function protectionOf(
  { listen, ca, cert, key, tokenFile }: ProtectionFlags,
  cluster: Security | undefined,
): Protection {
  const password = read(() => {
    if (tokenFile === undefined) return usesTls(cluster) ? cluster.token : undefined;
    return ca === undefined ? readToken(tokenFile) : readSecurity({ ca, tokenFile }).token;
  });
  const own = cert !== undefined && key !== undefined ? read(() => readIdentity({ cert, key, ca })) : undefined;
  if (isLoopback(listen)) return { ...(password !== undefined && { password }), ...(own && { identity: own }) };
  const identity = own ?? cluster?.identity;
  if (password !== undefined && identity !== undefined) return { password, identity };
  throw new UsageError(
    `A server that listens on ${listen} can be reached from other machines, so it needs TLS and a password: ` +
      '--ca, --cert, --key and --token-file.',
  );
}

/** The password of a server that cannot tell who connects, and how its owner's clients get it. */
export interface LocalLogin {
  readonly password: string;
  /** A private option file, from which the clients of MySQL and MariaDB read the password. */
  readonly file: string;
}

/**
 * Makes the login of a server that has no password yet. It is the cluster's token if there is one, so that it stays the
 * same for all servers and starts.
 * @param directory the cluster's directory, if the server has found the cluster there
 */
export function localLogin(cluster: Security | undefined, directory: string | undefined): LocalLogin {
  const password = cluster?.token ?? newToken();
  const file = resolve((cluster && directory) ?? temporarySecretFolder(), 'login.cnf');
  read(() => writeSecret(file, `[client]\npassword="${password.replace(/["\\]/g, '\\$&')}"\n`));
  return { password, file };
}

function read<Content>(readFiles: () => Content): Content {
  try {
    return readFiles();
  } catch (error) {
    throw error instanceof ClusterError ? new UsageError(`${error.message}.`) : error;
  }
}
