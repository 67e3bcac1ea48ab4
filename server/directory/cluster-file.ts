import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { isIdentity } from '#cluster/cluster-identity';
import { decodeText } from '#kit/decode-text';
import { parseListenAddress } from '#server/grpc/listen-address';
import { DATA_FORMAT, formatProblem } from '#server/leveldb/data-format';
import { withRemedy } from '#server/leveldb/level-error';
import { ClusterError } from '#server/system/cluster-error';
import { writeDurably } from '#server/system/files';
import { PRIVATE_FILE_MODE, makePrivateFolder } from '#server/system/private-files';

import type { ClusterFile, SchedulerRecord } from './cluster-record';
import { findLocalToken } from './local-token';
import { networkIn, networkJson } from './network-record';

const NAME = 'cluster.json';
const OTHER_DIRECTORY = 'Use another directory with --directory.';

/**
 * Reads the file of a cluster from its directory. Undefined if there is no cluster yet.
 * @throws ClusterError if the file cannot be read
 */
export function readClusterFile(directory: string): ClusterFile | undefined {
  const file = join(directory, NAME);
  try {
    const localTokenFile = findLocalToken(directory);
    return { ...clusterIn(decodeText(readFileSync(file))), ...(localTokenFile && { localTokenFile }) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new ClusterError(withRemedy(`${file} cannot be read: ${(error as Error).message}`, OTHER_DIRECTORY));
  }
}

/** @throws Error if the text does not have the format of `writeClusterFile` */
function clusterIn(text: string): ClusterFile {
  const {
    schema,
    identity,
    stores,
    basePortStore,
    initialized,
    generations,
    scheduler,
    network,
    solution,
    ranOwnCode,
  } = (JSON.parse(text) as Partial<Record<string, unknown>> | null) ?? {};
  const problem = typeof schema === 'number' ? formatProblem(schema) : undefined;
  if (problem !== undefined) throw new Error(problem);
  const found = network === undefined ? storesIn(stores) : networkIn(network);
  // The first release did not record which stores are initialized. Treat all stores in such a file as initialized, so
  // that none can start on an empty disk.
  const ids = initialized ?? [...found.addresses.keys()];
  if (!isIds(ids)) throw new Error('its list of initialized stores is not a list of ids');
  if (identity !== undefined && !isIdentity(identity)) throw new Error('its identity is not that of a cluster');
  if (!isIds([basePortStore ?? 1])) throw new Error('its basePortStore is not the id of a store');
  return {
    ...found,
    ...(typeof basePortStore === 'number' && { basePortStore }),
    ...(identity !== undefined && { identity }),
    initialized: new Set(ids),
    ...(generations !== undefined && { generations: generationsIn(generations) }),
    ...(typeof solution === 'string' && { solution }),
    ...(ranOwnCode === true && { ranOwnCode }),
    ...(scheduler !== undefined && { scheduler: schedulerIn(scheduler) }),
  };
}

function storesIn(stores: unknown): Pick<ClusterFile, 'addresses' | 'removed'> {
  if (!Array.isArray(stores) || stores.length === 0) throw new Error('it contains no list of stores');
  const addresses = new Map<number, string>();
  const removed = new Set<number>();
  (stores as (string | null)[]).forEach((address, i) => {
    if (address === null) return void removed.add(i + 1);
    parseListenAddress(String(address));
    addresses.set(i + 1, address);
  });
  return { addresses, ...(removed.size > 0 && { removed }) };
}

function generationsIn(found: unknown): ReadonlyMap<string, number> {
  if (typeof found !== 'object' || found === null || !isIds(Object.values(found)))
    throw new Error('its generations of the folders are not numbers');
  return new Map(Object.entries(found as Record<string, number>));
}

function schedulerIn(found: unknown): SchedulerRecord {
  const { founders, initialized, replicas, regionMaxBytes } = (found ?? {}) as Partial<Record<string, unknown>>;
  if (!isIds(founders) || founders.length === 0 || !isIds(initialized) || !isIds([replicas, regionMaxBytes ?? 1]))
    throw new Error('its record of the scheduler is incomplete');
  return {
    founders,
    initialized: new Set(initialized),
    replicas: replicas as number,
    ...(regionMaxBytes !== undefined && { regionMaxBytes: regionMaxBytes as number }),
  };
}

function isIds(found: unknown): found is number[] {
  return Array.isArray(found) && found.every((id) => Number.isSafeInteger(id) && id > 0);
}

/** Writes the file of a cluster, durably. @throws ClusterError if the directory cannot be written to */
export function writeClusterFile(directory: string, cluster: ClusterFile): void {
  const { initialized, scheduler, network } = cluster;
  const file = join(directory, NAME);
  const content = {
    schema: DATA_FORMAT,
    identity: cluster.identity,
    ...(network === undefined ? { stores: storeList(cluster) } : { stores: [], network: networkJson(cluster) }),
    basePortStore: cluster.basePortStore,
    initialized: sorted(initialized),
    generations: cluster.generations && Object.fromEntries(cluster.generations),
    solution: cluster.solution,
    ranOwnCode: cluster.ranOwnCode,
    ...(scheduler && { scheduler: { ...scheduler, initialized: sorted(scheduler.initialized) } }),
  };
  try {
    makePrivateFolder(directory);
    // The owner may have shared the file with the programs of another user.
    const mode = statSync(file, { throwIfNoEntry: false })?.mode ?? PRIVATE_FILE_MODE;
    writeDurably(file, `${JSON.stringify(content, undefined, 2)}\n`, { mode });
  } catch (error) {
    throw new ClusterError(
      withRemedy(`${directory} cannot be written to: ${(error as Error).message}`, OTHER_DIRECTORY),
    );
  }
}

/**
 * The addresses as a list in which the position gives the store's id. A removed store is `null`, so that the others
 * keep their ids.
 */
function storeList({ addresses, removed = new Set() }: ClusterFile): (string | null)[] {
  return Array.from({ length: Math.max(...addresses.keys(), ...removed) }, (_, i) => addresses.get(i + 1) ?? null);
}

function sorted(ids: ReadonlySet<number>): number[] {
  return [...ids].sort((left, right) => left - right);
}
