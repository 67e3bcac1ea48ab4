import type { ClusterStatus } from '#server/supervisor/cluster-status';
import type { LocalCluster } from '#server/supervisor/local-cluster';
import { requestCount, type StoreMetrics } from '#server/store-process/store-metrics';

import type { Activity, ActivityLog } from './activity-log';
import type { LoadState, SampleLoad } from './sample-load';
import type { StoreWatch } from './store-watch';

/** The data that the status page shows. The page's script polls for it. */
export interface PageState {
  /** In milliseconds since 1970. */
  readonly at: number;
  readonly cluster: ClusterStatus;
  /** The stores that have a process, by their ids. */
  readonly processes: Readonly<Record<number, ProcessState>>;
  readonly activities: readonly Activity[];
  readonly load: LoadState;
}

export interface ProcessState {
  /** Whether the process answers. A paused process does not; the other fields then come from its last answer. */
  readonly answers: boolean;
  /** The requests that the process has executed since its start. Refused ones do not count. */
  readonly requests: number;
  /** The total since the start of the process. */
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
}

export async function pageState(
  cluster: LocalCluster,
  watch: StoreWatch,
  log: ActivityLog,
  load: SampleLoad,
): Promise<PageState> {
  const stores = await watch.look();
  const processes = stores.flatMap(({ id, answers, inspection }) =>
    inspection === undefined ? [] : [[id, processState(answers, inspection.metrics)] as const],
  );
  return {
    at: Date.now(),
    cluster: cluster.statusFrom(stores),
    processes: Object.fromEntries(processes),
    activities: log.activities,
    load: load.state,
  };
}

export function processState(answers: boolean, { requests, cpuSeconds, memoryBytes }: StoreMetrics): ProcessState {
  const count = Object.values(requests).reduce((sum, request) => sum + requestCount(request) - request.refused, 0);
  return { answers, requests: count, cpuSeconds, memoryBytes };
}
