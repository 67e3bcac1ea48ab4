/** Gives the stores of a directory without TLS their token. All directories of a cluster must have the same one. */
import { HealthService } from '#cluster/services/gen/health';
import { splitAddresses } from '#server/connect/ask-addresses';
import type { NetworkRecord } from '#server/directory/cluster-record';
import { ensureLocalToken, findLocalToken, writeLocalToken } from '#server/directory/local-token';
import { readToken } from '#server/directory/security-files';
import { askStore } from '#server/grpc/client/ask-store';
import { LOCAL_TOKEN_NAME } from '#server/grpc/security';
import { ClusterError } from '#server/system/cluster-error';
import { USER_GATE } from '#server/system/user-gate';

export interface AccessOptions {
  readonly directory: string;
  /** See `StoreProcessOptions`. The directory does not remember it, so each start must ask for the risk. */
  readonly allowOtherUsers?: boolean;
  /** The file with the token of the cluster's other directories, if it has no TLS. The directory keeps a copy. */
  readonly sharedTokenFile?: string | undefined;
}

/**
 * Prepares the token of a directory whose stores are about to start.
 * @returns its file; `undefined` if the stores have TLS, or no token
 * @throws ClusterError if they need a token, but the stores of other directories would not know a new one
 */
export async function prepareLocalToken(options: AccessOptions, network?: NetworkRecord): Promise<string | undefined> {
  const { directory, sharedTokenFile } = options;
  if (network?.security !== undefined) return undefined;
  if (sharedTokenFile !== undefined) return writeLocalToken(directory, readToken(sharedTokenFile));
  if (findLocalToken(directory) !== undefined) return ensureLocalToken(directory);
  if (!(await USER_GATE.needsToken(options))) return undefined;
  if (network === undefined || network.others.size === 0) return ensureLocalToken(directory);
  throw new ClusterError(
    `${await USER_GATE.prepare()}, so the stores need a token, and it must be the same in all directories of this ` +
      'cluster. Write at least 16 random letters and digits into a private file, and start each directory once with ' +
      `--token-file FILE. If a directory has the file ${LOCAL_TOKEN_NAME}, use that one. While stores without the ` +
      'token run, also add --allow-other-users, which lets every user of this machine read and write the data',
  );
}

/**
 * Checks that the stores at `at` would be admitted by a new store without TLS. Stores that admit a caller without a
 * token may have none to send.
 * @throws ClusterError
 */
export async function checkTokenIsShared(at: string, options: AccessOptions): Promise<void> {
  if (!(await USER_GATE.needsToken(options))) return;
  const ask = (address: string) => askStore({ address }, HealthService.check, { service: '' });
  const answers = await Promise.all(splitAddresses(at).map(ask));
  if (answers.every((answer) => 'error' in answer)) return;
  throw new ClusterError(
    `${await USER_GATE.prepare()}, so the new store needs a token, but the cluster at ${at} demands none. Restart ` +
      'that cluster with this version and without --allow-other-users, or add --allow-other-users here, too',
  );
}
