/** Reads the facts that `diagnose` needs from the status of a cluster. */
import type { ClusterFile } from '#server/directory/cluster-record';

import { type ClusterStatus, coversAllKeys, type StoreStatus } from './cluster-status';
import type { Situation, StoreFacts } from './diagnosis';
import { isRunning, type Voters } from './machine-warnings';

/** @param record the `cluster.json` of the machine whose status it is */
export function situationOf(status: ClusterStatus, record: Pick<ClusterFile, 'addresses' | 'scheduler'>): Situation {
  const present = status.stores.filter(({ state }) => state !== 'tombstone');
  const regions = regionVoters(status, present);
  const scheduler = record.scheduler === undefined ? undefined : schedulerVoters(status, present);
  const groups = scheduler === undefined ? regions : [...regions, scheduler];

  const known = status.stores.map((store) => storeFacts(store, record.addresses.has(store.id)));
  const unknown = unknownStores(groups, known);
  return { stores: [...known, ...unknown], regions, scheduler };
}

/** The voters of each region. All keys for which no store has shown a region count as one more region. */
function regionVoters({ regions }: ClusterStatus, present: readonly StoreStatus[]): readonly Voters[] {
  const silentIds = present.filter(({ answers }) => !answers).map(({ id }) => id);
  if (silentIds.length === 0 || coversAllKeys(regions)) return regions;
  // The missing keys can only be on the stores that have not answered.
  return [...regions, votersOn(silentIds)];
}

function schedulerVoters(status: ClusterStatus, present: readonly StoreStatus[]): Voters {
  if (status.schedulerVoters) return votersOn(status.schedulerVoters);
  if (status.schedulerMembers.length > 0) return votersOn(status.schedulerMembers);
  // No member has answered, so any store may be one.
  return votersOn(present.map(({ id }) => id));
}

function storeFacts(store: StoreStatus, isHere: boolean): StoreFacts {
  const facts = { id: store.id, isHere, machine: store.machine ?? '', condition: conditionOf(store) };
  if (store.problem?.kind === 'damaged') return { ...facts, mayHaveData: true };
  if (store.problem?.kind === 'displaced') return { ...facts, isDisplaced: true };
  return facts;
}

/** The stores that have a replica of one of the groups, although this machine has never learned their addresses. */
function unknownStores(groups: readonly Voters[], known: readonly StoreFacts[]): StoreFacts[] {
  const knownIds = new Set(known.map(({ id }) => id));
  const memberIds = new Set(groups.flatMap(({ stores }) => stores));
  const unknownIds = [...memberIds].filter((id) => !knownIds.has(id));
  return unknownIds.map((id) => ({ id, isHere: false, machine: `of store ${id}`, condition: 'down' }));
}

function conditionOf(store: StoreStatus): StoreFacts['condition'] {
  const { state, problem } = store;
  if (state === 'tombstone') return 'removed';
  if (isRunning(store) || store.isStarting) return 'running';
  return problem?.kind === 'missing' || problem?.kind === 'damaged' ? 'lost' : 'down';
}

function votersOn(stores: readonly number[]): Voters {
  return { stores, learners: [], joint: null };
}
