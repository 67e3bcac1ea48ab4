import { randomBytes } from 'node:crypto';
import { connect, createServer } from 'node:net';
import { type ListenAddress, parseListenAddress } from '#server/grpc/listen-address';
import { type Security, usesTls } from '#server/grpc/security';
import { ClusterError } from '#server/system/cluster-error';
import { waitUntil } from '#server/system/waiting';
import type { Store } from '#kit/wire/meta';
import { readClusterFile, writeClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile, StoreAddresses } from '#server/directory/cluster-record';
import { askAddresses, splitAddresses } from '#server/connect/ask-addresses';
import { securityOf } from '#server/directory/network-record';
import { type AccessOptions, checkTokenIsShared, prepareLocalToken } from './local-access';
import { isAnotherCluster, OtherStores } from './other-stores';
import { filesOf, type PlaceOptions, placeStores } from './place-stores';
import { agreeOnSettings, type SettingOptions } from './shared-settings';
import { SchedulerAccess } from '#server/connect/scheduler-access';
import { ClusterIdentity, isIdentity } from '#cluster/cluster-identity';

export interface JoinOptions extends PlaceOptions, AccessOptions, Omit<SettingOptions, 'replicas'> {}

/**
 * Prepares a directory for one new store that joins a running cluster. The store starts the next time that a cluster is
 * started in this directory. Does nothing if the directory already has such a store.
 * @param at the address of a store of the cluster
 * @throws ClusterError if the cluster cannot be reached, if it cannot reach the new store, if it has other settings,
 *   or if the directory has a store of another cluster
 */
export async function joinCluster(at: string, options: JoinOptions): Promise<void> {
  const { directory } = options;
  const known = readClusterFile(directory);
  if (known !== undefined && known.network === undefined)
    throw new ClusterError(`${directory} has a cluster of its own. Use another directory with --directory.`);
  // Do nothing if the directory's store has already joined. If no address is recorded, that store has since left the
  // cluster, so a new one may join.
  if (known !== undefined && known.initialized.size > 0 && known.addresses.size > 0)
    return checkSameCluster(at, options, known);
  const { addresses, network } = placeStores({ ...options, stores: 1 }, undefined);
  const [address] = addresses.values();
  const [listen] = (network?.listen ?? addresses).values();
  const security = securityOf({ network, localTokenFile: options.sharedTokenFile ?? known?.localTokenFile });
  await checkAdvertised(address!, parseListenAddress(listen!));
  if (!usesTls(security)) await checkTokenIsShared(at, options);
  const cluster = new ClusterIdentity();
  const { storeId, others, replicas } = await register(at, security, cluster);
  const [holder] = [...others].find(([, taken]) => taken === address) ?? [];
  if (holder !== undefined)
    throw new ClusterError(
      `store ${holder} of the cluster has the address ${address}, and does not run. If its data are lost, run ` +
        `npx typekv cluster remove-store ${holder} on another machine, then join again. Otherwise, start it with ` +
        'its --directory, or choose another address with --listen or --advertise',
    );
  const members = new OtherStores(others, security);
  const running = await members.settings(cluster);
  const refusal = members.all().find(({ problem }) => problem?.kind === 'blocked')?.problem;
  if (running.length === 0 && refusal !== undefined)
    throw new ClusterError(`cannot join the cluster: ${refusal.message}`);
  const { regionMaxBytes } = agreeOnSettings(options, running);
  if (options.sharedTokenFile !== undefined) await prepareLocalToken(options, network);
  writeClusterFile(directory, {
    ...(isIdentity(cluster.current) && { identity: cluster.current }),
    addresses: new Map([[storeId, address!]]),
    initialized: new Set(),
    network: { ...network, listen: new Map([[storeId, listen!]]), others },
    scheduler: {
      founders: [...others.keys()],
      initialized: new Set(),
      replicas,
      ...(regionMaxBytes !== undefined && { regionMaxBytes }),
    },
  });
}

/** A silent address is accepted, because the machines of a cluster can start in any order. @throws ClusterError */
async function checkSameCluster(at: string, options: JoinOptions, known: ClusterFile): Promise<void> {
  const { directory } = options;
  const security = filesOf(options.security) ?? known.network!.security;
  const record = { ...known, network: { ...known.network!, security } };
  for (const address of splitAddresses(at))
    if (await isAnotherCluster(address, directory, record))
      throw new ClusterError(
        `${directory} belongs to another cluster than the store at ${address}. To join that cluster, use a new ` +
          'directory with --directory. Otherwise, correct the address.',
      );
}

/** Asks the scheduler for a new store id, the addresses of the other stores, and the number of replicas. */
async function register(
  at: string,
  security: Security | undefined,
  cluster: ClusterIdentity,
): Promise<{ storeId: number; others: StoreAddresses; replicas: number }> {
  let access: SchedulerAccess | undefined;
  try {
    access = new SchedulerAccess(await askAddresses(at, security, cluster), { cluster, ...(security && { security }) });
    const stores = await registeredStores(access);
    const replicas = await access.replicas();
    return {
      storeId: await access.client.allocateId(),
      others: new Map(stores.map(({ id, address }) => [id, address])),
      replicas,
    };
  } catch (error) {
    throw new ClusterError(`cannot join the cluster at ${at}: ${(error as Error).message}`);
  } finally {
    access?.close();
  }
}

/** A new cluster answers before its first store has registered with the scheduler. */
function registeredStores({ client }: SchedulerAccess): Promise<Store[]> {
  return waitUntil<Store[]>(async () => {
    const stores = await client.allStores();
    return stores.length > 0 ? { result: stores } : { what: 'the first store to register with the scheduler' };
  }, {});
}

const CHECK_MS = 3_000;

/**
 * Checks that the advertised address leads to the listen address: listens briefly, and connects to itself. Other stores
 * could never reach a store that advertises a wrong address.
 * @throws ClusterError
 */
async function checkAdvertised(address: string, listen: ListenAddress): Promise<void> {
  const greeting = randomBytes(16).toString('hex');
  // Close without waiting for the other side: a stranger who connects meanwhile must not hold up the join.
  const server = createServer((socket) => socket.on('error', () => undefined).end(greeting, () => socket.destroy()));
  await new Promise<void>((resolve, reject) =>
    server.once('error', reject).listen(listen.port, listen.host, resolve),
  ).catch((error: Error) => {
    throw new ClusterError(`the new store cannot listen: ${error.message}. Choose another address with --listen`);
  });
  const heard = await new Promise<string>((resolve) => {
    let text = '';
    const socket = connect(parseListenAddress(address));
    socket.setTimeout(CHECK_MS, () => socket.destroy(new Error('no answer in time')));
    socket.setEncoding('latin1').on('data', (part: string) => (text += part));
    socket.on('end', () => resolve(text)).on('error', ({ message }) => resolve(message));
  });
  await new Promise((resolve) => server.close(resolve));
  if (heard === greeting) return;
  const reason = /^[\x20-\x7e]{1,200}$/.test(heard) ? heard : 'another program answers there';
  throw new ClusterError(
    `the advertised address ${address} does not lead to the new store: ${reason}. ` +
      'Correct --advertise, or the forwarding of the port',
  );
}
