import { parseListenAddress } from '#server/grpc/listen-address';
import type { Security } from '#server/grpc/security';
import { ClusterIdentity, UPGRADED } from '#cluster/cluster-identity';
import type { ClusterFile, StoreAddresses } from './cluster-record';
import { readSecurity, readToken, type SecurityFiles } from './security-files';

type Reachable = Pick<ClusterFile, 'addresses' | 'network'>;

/** The addresses of all stores of the cluster, those of this directory first. */
export function allAddresses({ addresses, network }: Reachable): StoreAddresses {
  return new Map([...addresses, ...(network?.others ?? [])]);
}

/**
 * The credentials with which programs on this machine call the stores.
 * @throws ClusterError if a file is missing or invalid
 */
export function securityOf({
  network,
  localTokenFile,
}: Pick<ClusterFile, 'network' | 'localTokenFile'>): Security | undefined {
  if (network?.security !== undefined) return readSecurity(network.security);
  return localTokenFile === undefined ? undefined : { token: readToken(localTokenFile) };
}

/** The cluster that programs on this machine must reach when they call the stores. */
export function identityOf({ identity = UPGRADED }: Pick<ClusterFile, 'identity'>): ClusterIdentity {
  return new ClusterIdentity(identity);
}

/**
 * Converts the network configuration to JSON, including the addresses of the directory's stores. The addresses are kept
 * here instead of in the `stores` field of `cluster.json`, because an earlier release would read that field and start
 * the stores without TLS.
 */
export function networkJson({ addresses, removed = new Set(), network }: ClusterFile): object {
  const { listen, others, security } = network!;
  return {
    addresses: Object.fromEntries(addresses),
    removed: [...removed],
    listen: Object.fromEntries(listen),
    others: Object.fromEntries(others),
    security,
  };
}

/** The inverse of `networkJson`. @throws Error if it has another form */
export function networkIn(found: unknown): Pick<ClusterFile, 'addresses' | 'removed' | 'network'> {
  const { addresses, removed, listen, others, security } = (found ?? {}) as Partial<Record<string, unknown>>;
  const ids = removed as number[];
  return {
    addresses: addressesIn(addresses),
    ...(Array.isArray(removed) && removed.length > 0 && { removed: new Set(ids) }),
    network: {
      listen: addressesIn(listen),
      others: addressesIn(others),
      ...(security !== undefined && { security: security as SecurityFiles }),
    },
  };
}

function addressesIn(found: unknown): StoreAddresses {
  const entries = Object.entries((found ?? {}) as Record<string, unknown>);
  return new Map(
    entries.map(([id, address]) => {
      parseListenAddress(String(address));
      return [Number(id), String(address)];
    }),
  );
}
