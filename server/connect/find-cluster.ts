import { askAddresses } from './ask-addresses';
import type { ReachableCluster } from './cluster-client';
import { ClusterError } from '#server/system/cluster-error';
import { readClusterFile } from '#server/directory/cluster-file';
import type { StoreAddresses } from '#server/directory/cluster-record';
import { allAddresses } from '#server/directory/network-record';
import { readSecurity } from '#server/directory/security-files';
import { canBeSameCluster, ClusterIdentity, UPGRADED } from '#cluster/cluster-identity';

/** Where a client finds a cluster. */
export interface ClusterPlace {
  /** The directory of a cluster on this machine. */
  readonly directory: string;
  /**
   * The address of one of the cluster's stores, or several separated by commas. If it is set, the directory is not
   * read.
   */
  readonly address?: string | undefined;
  /** The files with the CA certificate and the token: see `SecurityFiles`. */
  readonly ca?: string | undefined;
  readonly tokenFile?: string | undefined;
}

/**
 * Finds a cluster by its address or its directory.
 * @returns `undefined` if there is no cluster in the directory
 * @throws ClusterError if a file is missing or invalid
 * @throws Unavailable if no store answers at the addresses, or if they belong to different clusters
 */
export async function reachCluster({
  directory,
  address,
  ca,
  tokenFile,
}: ClusterPlace): Promise<ReachableCluster | undefined> {
  if ((ca === undefined) !== (tokenFile === undefined))
    throw new ClusterError('--ca and --token-file belong together: name both, or none');
  const security = ca !== undefined && tokenFile !== undefined ? { ca, tokenFile } : undefined;
  if (address !== undefined) {
    const cluster = new ClusterIdentity();
    const seeds = async (signal?: AbortSignal): Promise<StoreAddresses> =>
      askAddresses(address, security && readSecurity(security), cluster, signal);
    const addresses = await seeds();
    return {
      identity: cluster.current,
      addresses,
      seeds,
      scheduler: {},
      ...(security && { network: { listen: addresses, others: new Map(), security } }),
    };
  }
  const file = readClusterFile(directory);
  if (file === undefined) return undefined;
  const identity = file.identity ?? UPGRADED;
  const seeds = async (): Promise<StoreAddresses> => {
    const now = readClusterFile(directory);
    return now !== undefined && canBeSameCluster(identity, now.identity ?? UPGRADED) ? allAddresses(now) : new Map();
  };
  return { ...file, identity, seeds, ...(file.network && security && { network: { ...file.network, security } }) };
}

/** Reads the cluster's address and credentials from the environment variables. */
export function placeInEnvironment(): Omit<ClusterPlace, 'directory'> {
  const { TYPEKV_ADDRESS: address, TYPEKV_CA: ca, TYPEKV_TOKEN_FILE: tokenFile } = process.env;
  return { address, ca, tokenFile };
}
