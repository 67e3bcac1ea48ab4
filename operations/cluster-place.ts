/** The options with which `kv`, `sql` and `changefeed` find a cluster. */
import { type Command, Option } from 'commander';

import type { ClusterPlace } from '#server/connect/find-cluster';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { allAddresses } from '#server/directory/network-record';
import { ClusterError } from '#server/system/cluster-error';

import { type OptionRules, always, sameRule } from '#cli/option-rules';

/**
 * Declares `--directory` and `--address`. A directory on the command line takes precedence over an address in the
 * environment. It also replaces addresses of its own stores, because it knows the identity of their cluster.
 */
export function addPlaceOptions(command: Command): Command {
  return command
    .option(
      '--directory <dir>',
      'where the data of the cluster are stored; it takes precedence over TYPEKV_ADDRESS',
      '.cluster',
    )
    .addOption(
      new Option(
        '--address <address>',
        'a store of the cluster, on any machine: host:port, or several with commas',
      ).env('TYPEKV_ADDRESS'),
    )
    .hook('preAction', () => {
      const { directory, address } = command.opts<ClusterPlace>();
      if (address === undefined || command.getOptionValueSource('directory') !== 'cli') return;
      if (command.getOptionValueSource('address') === 'env' || hasStoresAt(directory, address))
        command.setOptionValueWithSource('address', undefined, 'default');
    });
}

export const PLACE_RULES: OptionRules<ClusterPlace> = {
  ...always('address'),
  directory: ({ directory, address }) =>
    address !== undefined && `with --address ${address}, which is no store of a cluster in ${directory}`,
  ...sameRule(['ca', 'tokenFile'], ({ directory, address }: ClusterPlace) => {
    const cluster = address === undefined ? clusterIn(directory) : undefined;
    return cluster !== undefined && cluster.network === undefined && `on the cluster in ${directory}, which has no TLS`;
  }),
};

function hasStoresAt(directory: string, addresses: string): boolean {
  const cluster = clusterIn(directory);
  const numeric = (address: string): string => address.replace(/^localhost:/, '127.0.0.1:');
  const known = cluster === undefined ? [] : [...allAddresses(cluster).values()].map(numeric);
  return addresses.split(/[, ]+/).every((address) => known.includes(numeric(address)));
}

/** A damaged directory is reported when the command connects. */
function clusterIn(directory: string): ClusterFile | undefined {
  try {
    return readClusterFile(directory);
  } catch (error) {
    if (error instanceof ClusterError) return undefined;
    throw error;
  }
}
