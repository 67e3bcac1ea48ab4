/** Puts the health of a cluster into one sentence. It decides nothing: see `server/supervisor/health.ts`. */
import { quantity } from '#kit/quantity';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { type ClusterHealth, lacksScheduler, type StoreCondition } from '#server/supervisor/health';

import { nameStores } from './describe-diagnosis';

export function describeHealth({ verdict, stores }: ClusterHealth, status: ClusterStatus): string {
  const those = (...conditions: StoreCondition[]): number[] =>
    Object.keys(stores)
      .map(Number)
      .filter((id) => conditions.includes(stores[id]!));
  const are = (ids: readonly number[]): string => `${nameStores(ids)} ${ids.length === 1 ? 'is' : 'are'}`;
  switch (verdict) {
    case 'stopped':
      return 'The cluster is stopping.';
    case 'all stores down':
      return 'All stores are down: no request is answered.';
    case 'starting': {
      const starting = those('starting');
      if (starting.length === 0) return 'Starting: the stores are electing their leaders.';
      return `Starting: ${are(starting)} not ready yet.`;
    }
    case 'unavailable':
      return 'Unavailable: some keys lack a leader or a majority, so their requests wait.';
    case 'degraded': {
      const absent = those('down', 'does not answer', 'unreachable');
      if (absent.length === 0) return 'Degraded: there is no scheduler, so transactions wait.';
      if (lacksScheduler(status)) return `Degraded: ${are(absent)} not answering, and there is no scheduler.`;
      return `Degraded: ${are(absent)} not answering, but every region has a majority.`;
    }
    case 'stalled':
      return `Stalled: ${are(those('stalled'))} not keeping up, but every region has a majority.`;
    case 'catching up':
      return `Catching up: ${are(those('catching up'))} behind, but every region has a majority.`;
    case 'healthy': {
      const regions = quantity(status.regions.length, 'region');
      const electing = status.regions.filter(({ isElecting }) => isElecting).length;
      if (electing === 0) return `Healthy: ${regions}, each with a leader.`;
      return `Healthy: ${regions}, ${electing} of them electing a leader.`;
    }
  }
}
