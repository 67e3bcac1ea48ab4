import { ClusterError } from '#server/directory/cluster-error';
import type { ClusterFile, SchedulerRecord } from '#server/directory/cluster-record';
import { DEFAULTS } from './place-stores';

export interface SchedulerOptions {
  readonly directory: string;
  /** The ids of the stores of a new cluster. */
  readonly founders: readonly number[];
  /** Whether the code of the cluster has lab3. */
  readonly changesRegions: boolean;
  readonly replicas?: number | undefined;
  readonly regionMaxBytes?: number | undefined;
}

/**
 * The record of the scheduler for the next start. Undefined for a cluster with one region, which never changes.
 * @param known the record of the last start
 * @throws ClusterError if the code cannot do what the cluster needs
 */
export function schedulerRecord(
  known: ClusterFile | undefined,
  options: SchedulerOptions,
): SchedulerRecord | undefined {
  const { directory, founders, changesRegions, replicas, regionMaxBytes } = options;
  const wishes = {
    ...(replicas !== undefined && { replicas }),
    ...(regionMaxBytes !== undefined && { regionMaxBytes }),
  };
  if (changesRegions) {
    // In an older cluster, each region has a replica on every store, and keeps them.
    const first = {
      founders,
      initialized: new Set<number>(),
      replicas: known === undefined ? DEFAULTS.replicas : founders.length,
    };
    return { ...(known?.scheduler ?? first), ...wishes };
  }
  // The data of a cluster with a scheduler may be in many regions, and only lab3 has the code for that.
  const isMissing = 'this solution has one region: lab3 is missing or has stubs';
  if (known?.scheduler !== undefined)
    throw new ClusterError(
      `the data in ${directory} can be in several regions, and ${isMissing}. Use another directory with --directory.`,
    );
  if (Object.keys(wishes).length > 0)
    throw new ClusterError(`--replicas and --region-size have no effect: ${isMissing}.`);
  return undefined;
}
