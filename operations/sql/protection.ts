import type { Security } from '#server/grpc/security';
import { ClusterError } from '#server/system/cluster-error';
import { isLoopback, readIdentity, readSecurity } from '#server/directory/security-files';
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
 * certificate, and a password only if the cluster has a token. If other machines can reach it, it needs both.
 * A server with a certificate accepts only encrypted connections.
 * @param cluster the security settings of the cluster
 */
export function protectionOf(
  { listen, ca, cert, key, tokenFile }: ProtectionFlags,
  cluster: Security | undefined,
): Protection {
  const password =
    ca !== undefined && tokenFile !== undefined ? read(() => readSecurity({ ca, tokenFile })).token : cluster?.token;
  const own = cert !== undefined && key !== undefined ? read(() => readIdentity({ cert, key, ca })) : undefined;
  if (isLoopback(listen)) return { ...(password !== undefined && { password }), ...(own && { identity: own }) };
  const identity = own ?? cluster?.identity;
  if (password !== undefined && identity !== undefined) return { password, identity };
  throw new UsageError(
    `A server that listens on ${listen} can be reached from other machines, so it needs TLS and a password: ` +
      '--ca, --cert, --key and --token-file.',
  );
}

function read<Content>(readFiles: () => Content): Content {
  try {
    return readFiles();
  } catch (error) {
    throw error instanceof ClusterError ? new UsageError(`${error.message}.`) : error;
  }
}
