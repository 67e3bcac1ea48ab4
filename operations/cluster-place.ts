/** How `kv`, `sql` and `changefeed` find a cluster: their options, and the connection. */
import { type Command, Option } from 'commander';

import { problemsOf } from '#cluster/client/connection-problem';
import { UsageError } from '#grader/usage-error';
import { Unavailable } from '#kit/unavailable';
import { startHint, unreachableHint } from '#operations/cluster/code-hints';
import type { ClusterClient } from '#server/connect/cluster-client';
import { type ClusterPlace, clusterIn, hasStoresAt, NotRunning, reachCluster } from '#server/connect/find-cluster';
import { ClusterError } from '#server/system/cluster-error';

import { type OptionRules, always, sameRule } from '#cli/option-rules';
import { printError } from '#cli/print';
import { waitFor } from '#cli/progress/waits';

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

/** How long a command without a timeout of its own waits for a store, in milliseconds. */
const CONNECT_MS = 10_000;

/**
 * Connects a command to its cluster.
 * @throws UsageError that names the cause and what to do. Its `cause` is the error of `reachCluster`
 */
export async function connectCommand(place: ClusterPlace, timeoutMs = CONNECT_MS): Promise<ClusterClient> {
  const pending = { what: `a store of the cluster ${place.address ?? place.directory} to answer` };
  try {
    return await waitFor(reachCluster(place, timeoutMs), () => pending, { say: printError, patienceMs: Infinity });
  } catch (error) {
    if (!(error instanceof Unavailable || error instanceof ClusterError)) throw error;
    throw new UsageError([sentenceOf(error.message), ...adviceAfter(error, place)].join('\n'), { cause: error });
  }
}

function sentenceOf(message: string): string {
  return `${message.replace(/^[a-z]+ /, (word) => word[0]!.toUpperCase() + word.slice(1)).replace(/\.$/, '')}.`;
}

function adviceAfter(error: Error, place: ClusterPlace): string[] {
  if (error instanceof NotRunning) {
    if (place.address !== undefined) return ['To start it, run on its machine: npx typekv cluster'];
    const elsewhere = error.isMissing ? ['If it is in another directory, name that with --directory.'] : [];
    return [startHint(place.directory), ...elsewhere, ...unreachableHint(place)];
  }
  if (!problemsOf(error).some(({ kind }) => kind === 'silent')) return [];
  return place.address === undefined ? unreachableHint(place) : ['Check the address, the network, and the firewall.'];
}
