/** Reads the facts that `diagnose` needs from the status of a cluster. */
import type { ClusterFile } from '#server/directory/cluster-record';

import type { ClusterStatus, RegionStatus, StoreStatus } from './cluster-status';
import type { Situation, StoreFacts } from './diagnosis';
import type { Voters } from './machine-warnings';

/** @param record the `cluster.json` of the machine whose status it is */
export function situationOf(status: ClusterStatus, record: Pick<ClusterFile, 'addresses' | 'scheduler'>): Situation {
  const present = status.stores.filter(({ state }) => state !== 'tombstone');
  // Keys for which no store has shown a region can only be on the stores that have not answered.
  const unasked = present.filter(({ process, answers = process !== null }) => !answers).map(({ id }) => id);
  const hasUnseenRegion = unasked.length > 0 && !coversAllKeys(status.regions);
  const regions = [...status.regions, ...(hasUnseenRegion ? [votersOn(unasked)] : [])];
  // Stores of earlier releases name the scheduler's members only while they lead. Without that, all stores count.
  const members = status.schedulerMembers.length > 0 ? status.schedulerMembers : present.map(({ id }) => id);
  const scheduler = record.scheduler && votersOn(status.schedulerVoters ?? members);
  const known = status.stores.map((store): StoreFacts => ({
    id: store.id,
    isHere: record.addresses.has(store.id),
    machine: store.machine ?? '',
    condition: conditionOf(store),
    ...(store.problem?.kind === 'damaged' && { mayHaveData: true }),
    ...(store.problem?.kind === 'displaced' && { isDisplaced: true }),
  }));
  // A store can have a replica although this machine has never learned its address.
  const strangers = [...new Set([...regions, ...(scheduler ? [scheduler] : [])].flatMap(({ stores }) => stores))]
    .filter((id) => !known.some((store) => store.id === id))
    .map((id): StoreFacts => ({ id, isHere: false, machine: `of store ${id}`, condition: 'down' }));
  return { stores: [...known, ...strangers], regions, scheduler };
}

function conditionOf({ state, process, problem }: StoreStatus): StoreFacts['condition'] {
  if (state === 'tombstone') return 'removed';
  if (process !== null) return 'running';
  return problem?.kind === 'missing' || problem?.kind === 'damaged' ? 'lost' : 'down';
}

function votersOn(stores: readonly number[]): Voters {
  return { stores, learners: [], joint: null };
}

/** @param regions in the order of their start keys. They can overlap, because a store may not know of a split yet */
function coversAllKeys(regions: readonly RegionStatus[]): boolean {
  let end = '';
  for (const { startKey, endKey } of regions) {
    if (startKey > end) return false;
    if (endKey === '') return true;
    if (endKey > end) end = endKey;
  }
  return false;
}
