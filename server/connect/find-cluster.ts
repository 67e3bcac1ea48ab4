import { type AddressProblem, problemsOf, Unreachable } from '#cluster/client/connection-problem';
import { Unavailable } from '#kit/unavailable';
import { Deadline } from '#server/grpc/channel/deadline';
import { type AskOptions, askAddresses, NO_STORE, splitAddresses } from './ask-addresses';
import { ClusterClient, type ReachableCluster } from './cluster-client';
import { ClusterError } from '#server/system/cluster-error';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile, StoreAddresses } from '#server/directory/cluster-record';
import { allAddresses, securityOf } from '#server/directory/network-record';
import { isLoopback, readSecurity } from '#server/directory/security-files';
import type { Security } from '#server/grpc/security';
import { canBeSameCluster, ClusterIdentity, UPGRADED } from '#cluster/cluster-identity';

/** Where a client finds a cluster. */
export interface ClusterPlace {
  /** The directory of a cluster on this machine. */
  readonly directory: string;
  /**
   * The address of one of the cluster's stores, or several separated by commas. If it is set, the directory gives
   * at most the token.
   */
  readonly address?: string | undefined;
  /** The files with the CA certificate and the token: see `SecurityFiles`. On loopback, a token needs no CA. */
  readonly ca?: string | undefined;
  readonly tokenFile?: string | undefined;
}

const BOTH_FILES = '--ca and --token-file belong together: name both, or none';

/** Nothing listens at any address of the cluster, or the directory has no cluster. The caller adds the advice. */
export class NotRunning extends Unavailable {
  constructor(
    message: string,
    readonly isMissing = false,
  ) {
    super(message);
  }
}

/**
 * Finds a cluster, and waits until one of its stores accepts this client. A problem that waiting cannot solve is
 * reported at once. This is how programs and all commands connect.
 *
 * @param timeoutMs a pause of this process does not count
 * @throws NotRunning
 * @throws ClusterError if a file is missing or invalid
 * @throws Unavailable for any other cause. It is `Unreachable`, unless the addresses belong to different clusters
 */
export async function reachCluster(place: ClusterPlace, timeoutMs: number): Promise<ClusterClient> {
  const { directory, address } = place;
  const deadline = new Deadline(timeoutMs);
  try {
    const cluster = await findCluster(place, timeoutMs).catch((error: unknown) => {
      throw allStopped(problemsOf(error))
        ? new NotRunning(`nothing listens at ${address}, so the address is wrong, or the cluster does not run`)
        : error;
    });
    if (cluster === undefined) throw new NotRunning(`there is no cluster in ${directory}`, true);
    const client = new ClusterClient(cluster);
    const problems = await client.connection.reach(deadline.leftMs);
    if (problems === undefined) return client;
    client.close();
    if (address === undefined && allStopped(problems)) throw new NotRunning(`the cluster in ${directory} does not run`);
    throw new Unreachable(NO_STORE, problems);
  } finally {
    deadline.cancel();
  }
}

function allStopped(problems: readonly AddressProblem[]): boolean {
  return problems.length > 0 && problems.every(({ kind }) => kind === 'stopped');
}

/**
 * Finds a cluster by its address or its directory.
 * @returns `undefined` if there is no cluster in the directory
 * @throws ClusterError if a file is missing or invalid
 * @throws Unavailable if no store answers at the addresses, or if they belong to different clusters
 */
export async function findCluster(
  { directory, address, ca, tokenFile }: ClusterPlace,
  timeoutMs?: number,
): Promise<ReachableCluster | undefined> {
  if (ca !== undefined && tokenFile === undefined) throw new ClusterError(BOTH_FILES);
  const security = ca !== undefined && tokenFile !== undefined ? { ca, tokenFile } : undefined;
  if (address !== undefined) {
    const localTokenFile = security === undefined ? localTokenFor(address, { directory, tokenFile }) : undefined;
    const credentials = (): Security | undefined =>
      security === undefined ? securityOf({ localTokenFile }) : readSecurity(security);
    const cluster = new ClusterIdentity();
    const ask = async (options: AskOptions): Promise<StoreAddresses> =>
      askAddresses(address, credentials(), cluster, options);
    const addresses = await ask({ timeoutMs });
    return {
      identity: cluster.current,
      addresses,
      seeds: (signal) => ask({ signal }),
      scheduler: {},
      ...(localTokenFile && { localTokenFile }),
      ...(security && { network: { listen: addresses, others: new Map(), security } }),
    };
  }
  const file = readClusterFile(directory);
  if (file === undefined) return undefined;
  // Without TLS, the directory's own token counts. A given one may be for the other cluster of a copy.
  if (file.network?.security !== undefined && ca === undefined && tokenFile !== undefined)
    throw new ClusterError(BOTH_FILES);
  const identity = file.identity ?? UPGRADED;
  const seeds = async (): Promise<StoreAddresses> => {
    const now = readClusterFile(directory);
    return now !== undefined && canBeSameCluster(identity, now.identity ?? UPGRADED) ? allAddresses(now) : new Map();
  };
  return { ...file, identity, seeds, ...(file.network && security && { network: { ...file.network, security } }) };
}

/**
 * The file with the token for stores without TLS: the given one, or that of the directory if they are its stores.
 * @throws ClusterError if a given token would cross a network without encryption
 */
export function localTokenFor(addresses: string, { directory, tokenFile }: ClusterPlace): string | undefined {
  if (tokenFile === undefined)
    return hasStoresAt(directory, addresses) ? clusterIn(directory)?.localTokenFile : undefined;
  const hosts = splitAddresses(addresses).map((address) => address.replace(/^\[|\]?:\d+$/g, ''));
  if (hosts.every(isLoopback)) return tokenFile;
  throw new ClusterError(`${BOTH_FILES}. Only an address on loopback, such as 127.0.0.1, takes a token without TLS`);
}

/** Whether all the addresses are those of stores of the directory's cluster. */
export function hasStoresAt(directory: string, addresses: string): boolean {
  const cluster = clusterIn(directory);
  const numeric = (address: string): string => address.replace(/^localhost:/, '127.0.0.1:');
  const known = cluster === undefined ? [] : [...allAddresses(cluster).values()].map(numeric);
  return splitAddresses(addresses).every((address) => known.includes(numeric(address)));
}

/** Like `readClusterFile`, but a damaged directory has no cluster. That is reported when a client connects to it. */
export function clusterIn(directory: string): ClusterFile | undefined {
  try {
    return readClusterFile(directory);
  } catch (error) {
    if (error instanceof ClusterError) return undefined;
    throw error;
  }
}

/** Reads the cluster's address and credentials from the environment variables. */
export function placeInEnvironment(): Omit<ClusterPlace, 'directory'> {
  const { TYPEKV_ADDRESS: address, TYPEKV_CA: ca, TYPEKV_TOKEN_FILE: tokenFile } = process.env;
  return { address, ca, tokenFile };
}
