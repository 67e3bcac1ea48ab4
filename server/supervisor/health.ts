/** Names the state of a cluster, and of each store. `cluster status` and the status page both show these names. */
import { type ClusterStatus, isAvailable, type RegionStatus, type StoreStatus } from './cluster-status';
import { hasMajority } from './machine-warnings';

export type StoreCondition =
  | 'up'
  | 'starting'
  | 'catching up'
  | 'stalled'
  | 'does not answer'
  | 'unreachable'
  | 'leaving'
  | 'down'
  | 'tombstone';

export interface ClusterHealth {
  /**
   * The first of these that is true:
   * - `stopped`: the cluster was told to stop.
   * - `all stores down`: no store runs or starts.
   * - `starting`: some keys are not served, but the stores that have just started will complete every majority.
   * - `unavailable`: some keys have no majority, or have had no leader for longer than an election takes.
   * - `degraded`: a store is down, silent or unreachable, or there is no scheduler.
   * - `stalled`, `starting`, `catching up`: a store is.
   * - `healthy`.
   */
  readonly verdict:
    | 'stopped'
    | 'all stores down'
    | 'starting'
    | 'unavailable'
    | 'degraded'
    | 'stalled'
    | 'catching up'
    | 'healthy';
  /** The condition of each store, by its id. */
  readonly stores: Readonly<Record<number, StoreCondition>>;
}

/** Under load, a healthy follower lacks the entries that are in flight. One that lacks this many is catching up. */
const FAR_BEHIND_ENTRIES = 1_000;

/** The conditions of a store that can acknowledge a write, or soon will. */
const WORKING: readonly StoreCondition[] = ['up', 'catching up', 'stalled', 'unreachable', 'leaving'];

export function healthOf(status: ClusterStatus): ClusterHealth {
  const stores = Object.fromEntries(status.stores.map((store) => [store.id, conditionOf(store, status)]));
  return { verdict: verdictOf(status, stores), stores };
}

function conditionOf(store: StoreStatus, { regions, schedulerStalled = [] }: ClusterStatus): StoreCondition {
  const { id, state } = store;
  if (state === 'tombstone') return state;
  if (store.isStarting) return 'starting';
  if (store.heardBy !== undefined) return 'unreachable';
  if (state === 'down') return state;
  if (store.process !== null && !store.answers) return 'does not answer';
  if (state === 'leaving') return state;
  if (schedulerStalled.includes(id) || regions.some(({ stalled = [] }) => stalled.includes(id))) return 'stalled';
  return regions.some((region) => isCatchingUp(id, region)) ? 'catching up' : 'up';
}

function isCatchingUp(id: number, { leader, pending, returning = [], unheard = [], lag }: RegionStatus): boolean {
  if (unheard.includes(id)) return false;
  const isFarBehind = lag.some(({ storeId, entries }) => storeId === id && entries >= FAR_BEHIND_ENTRIES);
  return leader !== null && (pending.includes(id) || returning.includes(id) || isFarBehind);
}

function verdictOf(status: ClusterStatus, conditions: ClusterHealth['stores']): ClusterHealth['verdict'] {
  const has = (...wanted: StoreCondition[]): boolean => Object.values(conditions).some((one) => wanted.includes(one));
  if (status.isStopping) return 'stopped';
  if (!has(...WORKING, 'starting', 'does not answer')) return 'all stores down';

  const { regions, stores } = status;
  const runs = ({ answers, heardBy }: StoreStatus): boolean => answers || heardBy !== undefined;
  const running = stores.filter(runs).map(({ id }) => id);
  const canCommit = (region: RegionStatus): boolean => {
    const acknowledging = running.filter((id) => region.stalled?.includes(id) !== true);
    return hasMajority(region, acknowledging);
  };
  if (!isAvailable(regions) || !regions.every(canCommit))
    return isAboutToServe(status, running) ? 'starting' : 'unavailable';
  if (hasFirstElections(status) && isAboutToServe(status, running)) return 'starting';

  if (has('down', 'does not answer', 'unreachable')) return 'degraded';
  if (has('stalled')) return 'stalled';
  if (has('starting')) return 'starting';
  if (lacksScheduler(status)) return 'degraded';
  return has('catching up') ? 'catching up' : 'healthy';
}

/** A solution without lab3 has no scheduler, and needs none. */
export function lacksScheduler({ scheduler, schedulerVoters }: ClusterStatus): boolean {
  return scheduler === null && schedulerVoters !== undefined;
}

/** Whether the elections look like those of a start. At a split, the other regions and the scheduler keep working. */
function hasFirstElections(status: ClusterStatus): boolean {
  const electing = status.regions.filter(({ leader }) => leader === null).length;
  return electing === status.regions.length || (electing > 0 && lacksScheduler(status));
}

/** Whether the majorities are there only with the stores that start, or have just returned. */
function isAboutToServe({ regions, stores }: ClusterStatus, running: readonly number[]): boolean {
  const arriving = stores.filter((store) => store.isStarting ?? store.hasJustReturned).map(({ id }) => id);
  const settled = running.filter((id) => !arriving.includes(id));
  // Until a store answers, nobody knows where the regions are.
  if (regions.length === 0) return arriving.length > 0;
  const haveMajority = (ids: readonly number[]): boolean => regions.every((region) => hasMajority(region, ids));
  return haveMajority([...settled, ...arriving]) && !haveMajority(settled);
}
