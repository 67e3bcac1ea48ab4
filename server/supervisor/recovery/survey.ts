/** Finds out, before a recovery writes anything, what the disks of this machine and the other machines have. */
import { GROUP_REGION_ID } from '#cluster/scheduler-group/group-region';
import { SchedulerDisk } from '#cluster/scheduler/scheduler-disk';
import type { Engine } from '#kit/engine';
import type { ClusterFile } from '#server/directory/cluster-record';
import { identityOf, securityOf } from '#server/directory/network-record';
import { describeRegion, type StoreInspection, votersOf } from '#server/store-process/store-inspection';
import { MetricsCollector } from '#server/store-process/store-metrics';
import { clusterStatus, type ClusterStatus, type KnownStore } from '#server/supervisor/cluster-status';
import { diagnose, type Diagnosis, type StoreFacts } from '#server/supervisor/diagnosis';
import { OtherStores } from '#server/supervisor/other-stores';
import { situationOf } from '#server/supervisor/situation';

import type { RegionCopy } from './region-copies';

/** The folders of one kind, those of the stores or those of the scheduler. */
export interface Disks {
  /** The readable disks, by store id. */
  readonly engines: ReadonlyMap<number, Engine>;
  readonly copies: readonly RegionCopy[];
  readonly unreadable: ReadonlyMap<number, string>;
}

export interface Survey {
  /** The status that the cluster would have if this machine's intact stores ran. */
  readonly status: ClusterStatus;
  readonly diagnosis: Diagnosis;
}

/** How often a silent store is asked. A busy one can miss the timeout of one request. */
const ATTEMPTS = 3;

export async function survey(directory: string, known: ClusterFile, disks: Disks, members: Disks): Promise<Survey> {
  const own = [...known.addresses].map(([id, address]) => ownStore({ id, address }, known, disks, members));
  const removed = [...(known.removed ?? [])].map((id) => ({
    id,
    address: null,
    process: undefined,
    inspection: undefined,
  }));
  const stores = [...own, ...removed, ...(await askOthers(known, members))];
  const status = clusterStatus(directory, known.scheduler?.replicas ?? own.length, stores);
  const situation = situationOf(status, known);
  const facts = situation.stores.map((store): StoreFacts => {
    if (!store.isHere) return store;
    const mayHaveData = disks.copies.some(({ storeId }) => storeId === store.id);
    return { ...store, mayHaveData, condition: store.condition === 'running' ? 'intact' : store.condition };
  });
  return { status, diagnosis: diagnose({ ...situation, stores: facts }) };
}

/** What a store of this machine would report if it ran. */
function ownStore(
  store: Pick<KnownStore, 'id' | 'address'>,
  { scheduler }: ClusterFile,
  disks: Disks,
  members: Disks,
): KnownStore {
  const { id } = store;
  const missing = disks.unreadable.get(id);
  if (missing !== undefined)
    return { ...store, process: undefined, inspection: undefined, problem: { kind: 'missing', message: missing } };
  const peers = disks.copies
    .filter(({ storeId }) => storeId === id)
    .map(({ region, lastTerm }) => ({ ...describeRegion(region), term: lastTerm, leads: false, pending: [], lag: [] }));
  const member = members.copies.find(({ storeId, region }) => storeId === id && region.id === GROUP_REGION_ID);
  const inspection = {
    peers,
    schedulerTerm: member?.lastTerm,
    schedulerVoters: member && votersOf(member.region.peers),
    metrics: new MetricsCollector().collect(0, []),
  };
  const damage = scheduler?.initialized.has(id) === true ? members.unreadable.get(id) : undefined;
  return damage === undefined
    ? { ...store, process: process.pid, inspection }
    : { ...store, process: undefined, inspection, problem: { kind: 'damaged', message: damage } };
}

/** Asks the stores of other machines, and the stores that those know. */
async function askOthers(known: ClusterFile, members: Disks): Promise<KnownStore[]> {
  const others = new OtherStores(known.network?.others ?? new Map(), securityOf(known));
  const isOther = (id: number): boolean => !known.addresses.has(id) && known.removed?.has(id) !== true;
  // This machine may have stopped before it recorded a join in `cluster.json`.
  for (const engine of members.engines.values())
    others.learn([{ stores: await new SchedulerDisk(engine).stores() }], isOther);
  const answers = new Map<number, StoreInspection>();
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const asked = [...others.addresses.keys()].filter((id) => !answers.has(id));
    const found = await Promise.all(asked.map((id) => others.inspect(id, identityOf(known))));
    for (const [i, answer] of found.entries()) if (answer !== undefined) answers.set(asked[i]!, answer);
    others.learn([...answers.values()], isOther);
  }
  return others.all().map((store) => ({ ...store, inspection: answers.get(store.id) }));
}
