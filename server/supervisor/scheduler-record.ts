import { ClusterError } from '#server/system/cluster-error';
import type { ClusterFile, SchedulerRecord } from '#server/directory/cluster-record';
import { DEFAULTS } from './place-stores';

export interface SchedulerOptions {
  readonly directory: string;
  /** The ids of the stores of a new cluster. */
  readonly founders: readonly number[];
  /** Whether the solution implements lab3, and so can split and move regions. */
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
  const overrides = {
    ...(replicas !== undefined && { replicas }),
    ...(regionMaxBytes !== undefined && { regionMaxBytes }),
  };
  if (changesRegions) {
    // If an existing cluster gets a scheduler for the first time, its region already has a replica on every store. Keep
    // that number of replicas.
    const first = {
      founders,
      initialized: new Set<number>(),
      replicas: known === undefined ? DEFAULTS.replicas : founders.length,
    };
    return { ...(known?.scheduler ?? first), ...overrides };
  }
  // The data of a cluster with a scheduler may be in many regions, and only lab3 has the code for that.
  const isMissing = 'this solution has one region: lab3 is missing or has stubs';
  if (known?.scheduler !== undefined)
    throw new ClusterError(
      `the data in ${directory} can be in several regions, and ${isMissing}. Use another directory with --directory.`,
    );
  if (Object.keys(overrides).length > 0)
    throw new ClusterError(`--replicas and --region-size have no effect: ${isMissing}.`);
  return undefined;
}
