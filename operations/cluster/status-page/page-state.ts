import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { type ClusterHealth, healthOf } from '#server/supervisor/health';
import type { LocalCluster } from '#server/supervisor/local-cluster';
import { requestCount, type StoreMetrics } from '#server/store-process/store-metrics';

import { adviceFor, describeStalled, describeUnreachable, reasonsOf } from '#operations/cluster/advice';
import { clusterCommand } from '#operations/cluster/describe-diagnosis';
import { describeHealth } from '#operations/cluster/describe-health';

import type { Activity, ActivityLog } from './activity-log';
import type { LoadState, SampleLoad } from './sample-load';
import type { StoreWatch } from './store-watch';

/** The data that the status page shows. The page's script polls for it. */
export interface PageState {
  /** In milliseconds since 1970. */
  readonly at: number;
  readonly cluster: ClusterStatus;
  readonly health: ClusterHealth;
  /** The health in one sentence. */
  readonly headline: string;
  /** The command that prints the address of the page. */
  readonly openCommand: string;
  /** Why stores do not work, and what to do. */
  readonly advice: readonly string[];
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
  const status = cluster.statusFrom(stores);
  const health = healthOf(status);
  const isDisturbed = health.verdict === 'starting' || hasDisturbance(log.activities, Date.now());
  return {
    at: Date.now(),
    cluster: status,
    health,
    headline: describeHealth(health, status),
    openCommand: clusterCommand(status.directory, ['open']),
    advice: [
      ...reasonsOf(status),
      ...describeUnreachable(status),
      ...adviceFor(status, { record: cluster.record, isDisturbed }),
      ...describeStalled(status),
    ],
    processes: Object.fromEntries(processes),
    activities: log.activities,
    load: load.state,
  };
}

/** More than an election takes, in milliseconds. */
const SETTLING_MS = 10_000;

/** Whether the user's own experiment explains trouble: a store has just been paused, resumed, killed or started. */
export function hasDisturbance(activities: readonly Pick<Activity, 'at' | 'kind'>[], nowMs: number): boolean {
  const last = activities.findLast(({ kind }) => ['paused', 'resumed', 'killed', 'started'].includes(kind));
  return last !== undefined && nowMs - last.at < SETTLING_MS;
}

export function processState(answers: boolean, { requests, cpuSeconds, memoryBytes }: StoreMetrics): ProcessState {
  const count = Object.values(requests).reduce((sum, request) => sum + requestCount(request) - request.refused, 0);
  return { answers, requests: count, cpuSeconds, memoryBytes };
}
