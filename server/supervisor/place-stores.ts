import { resolve } from 'node:path';
import { formatListenAddress, type ListenAddress, parseListenAddress } from '#server/grpc/listen-address';
import { FIRST_ALLOCATED_ID } from '#cluster/scheduler-group/group-region';
import { ClusterError } from '#server/system/cluster-error';
import type { ClusterFile, NetworkRecord, StoreAddresses } from '#server/directory/cluster-record';
import { checkCertificateFor, isLoopback, readSecurity, type SecurityFiles } from '#server/directory/security-files';

export interface PlaceOptions {
  readonly directory: string;
  /** The number of stores. Default: that of the cluster in the directory; 3 for a new cluster. */
  readonly stores?: number;
  /**
   * The port of store 1; the other stores use the next ports. Default: the ports of the last start; 20160 for a new
   * cluster.
   */
  readonly basePort?: number;
  /** Where store 1 listens: `host` or `host:port`. Default: as in the last start; 127.0.0.1 for a new cluster. */
  readonly listen?: string;
  /** Where others reach store 1: `host` or `host:port`. Default: where it listens. */
  readonly advertise?: string;
  /** The files with the TLS certificates and the token. Default: those of the last start. */
  readonly security?: Partial<SecurityFiles>;
}

interface Place {
  readonly addresses: StoreAddresses;
  /** Missing if the stores are on loopback, without TLS, and know no other machine. */
  readonly network?: NetworkRecord;
}

export const DEFAULTS = { stores: 3, basePort: 20160, replicas: 3 };

/**
 * Chooses the listen addresses and the advertised addresses of a directory's stores.
 * @throws ClusterError if the options are invalid, or if other machines could reach the stores without TLS
 */
export function placeStores(options: PlaceOptions, known: ClusterFile | undefined): Place {
  const { directory, stores } = options;
  if (known?.addresses.size === 0)
    throw new ClusterError(
      `all stores in ${directory} have left the cluster. ` +
        'Start a new one with npx typekv cluster join, or use another directory',
    );
  if (known !== undefined && stores !== undefined && stores !== known.addresses.size) {
    throw new ClusterError(
      `${directory} has a cluster of ${known.addresses.size} stores. Start it without --stores; ` +
        'add-store and remove-store change their number while it runs. Or use another directory with --directory.',
    );
  }
  const security = filesOf(options.security) ?? known?.network?.security;
  const others = known?.network?.others ?? new Map<number, string>();
  const { addresses, listen } = addressesOf(options, known);
  checkUnchanged(addresses, others, known);
  checkSecurity({ addresses, listen, security });
  if (
    security === undefined &&
    others.size === 0 &&
    [...addresses].every(([id, address]) => listen.get(id) === address)
  )
    return { addresses };
  return { addresses, network: { listen, others, ...(security && { security }) } };
}

function addressesOf({ stores, basePort, listen, advertise }: PlaceOptions, known: ClusterFile | undefined) {
  if (known !== undefined && basePort === undefined && listen === undefined && advertise === undefined)
    return { addresses: known.addresses, listen: known.network?.listen ?? known.addresses };
  const ids =
    known === undefined
      ? Array.from({ length: stores ?? DEFAULTS.stores }, (_, i) => i + 1)
      : [...known.addresses.keys()];
  const first = addressIn('--listen', listen ?? '127.0.0.1', basePort ?? DEFAULTS.basePort);
  const firstAdvertised = advertise === undefined ? first : addressIn('--advertise', advertise, first.port);
  const from = ({ host, port }: ListenAddress): StoreAddresses =>
    new Map(ids.map((id) => [id, formatListenAddress({ host, port: port + portOffset(id, known) })]));
  return { addresses: from(firstAdvertised), listen: from(first) };
}

/**
 * How far a store's port is above the base port. Each id normally has its own port, even if stores before it were
 * removed. A store that joined a remote cluster has a large id from the scheduler, so its position counts instead.
 */
export function portOffset(storeId: number, known: ClusterFile | undefined): number {
  if (storeId < FIRST_ALLOCATED_ID || known === undefined) return storeId - (known?.basePortStore ?? 1);
  return [...known.addresses.keys()].indexOf(storeId);
}

function addressIn(option: string, text: string, port: number): ListenAddress {
  try {
    return parseListenAddress(/^[^:]+$|\]$/.test(text) ? `${text}:${port}` : text);
  } catch {
    throw new ClusterError(`${option} ${text}: an address has the form host or host:port, for example 10.0.0.1:20160`);
  }
}

/**
 * Resolves the TLS options to absolute paths. Returns `undefined` if none is given.
 * @throws ClusterError if only some of them are given
 */
export function filesOf({ ca, cert, key, tokenFile }: Partial<SecurityFiles> = {}): SecurityFiles | undefined {
  const all = { '--ca': ca, '--cert': cert, '--key': key, '--token-file': tokenFile };
  const missing = Object.entries(all).flatMap(([name, file]) => (file === undefined ? [name] : []));
  if (missing.length === 4) return undefined;
  if (missing.length > 0)
    throw new ClusterError(`TLS needs all of --ca, --cert, --key and --token-file. Missing: ${missing.join(', ')}`);
  return { ca: resolve(ca!), cert: resolve(cert!), key: resolve(key!), tokenFile: resolve(tokenFile!) };
}

function checkUnchanged(addresses: StoreAddresses, others: StoreAddresses, known: ClusterFile | undefined): void {
  if (others.size === 0) return;
  for (const [id, address] of known!.addresses)
    if (addresses.get(id) !== address)
      throw new ClusterError(
        `store ${id} has the address ${address}, where the other machines look for it, so it cannot change to ` +
          `${addresses.get(id)}. To move it, add a new store and remove this one`,
      );
}

function checkSecurity({
  addresses,
  listen,
  security,
}: {
  addresses: StoreAddresses;
  listen: StoreAddresses;
  security?: SecurityFiles | undefined;
}): void {
  const content = security && readSecurity(security);
  for (const address of listen.values())
    if (content === undefined && !isLoopback(parseListenAddress(address).host))
      throw new ClusterError(
        `a store that listens on ${address} can be reached from other machines, so it needs TLS and a token: ` +
          '--ca, --cert, --key and --token-file',
      );
  for (const address of addresses.values()) {
    if (['0.0.0.0', '::'].includes(parseListenAddress(address).host))
      throw new ClusterError(
        `${address} means all addresses of this machine. Name the one at which the others reach it with --advertise`,
      );
    if (content !== undefined) checkCertificateFor(address, content, security!.cert!);
  }
}
