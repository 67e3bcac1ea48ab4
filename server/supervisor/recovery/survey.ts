/** Finds out, before a recovery writes anything, what the surviving disks have, and which stores still run. */
import { ClusterIdentity } from '#cluster/cluster-identity';
import { SchedulerDisk } from '#cluster/scheduler/scheduler-disk';
import type { ClusterFile } from '#server/directory/cluster-record';
import { allAddresses, securityOf } from '#server/directory/network-record';
import {
  describeRegion,
  describeTombstones,
  type StoreInspection,
  votersOf,
} from '#server/store-process/store-inspection';
import { MetricsCollector } from '#server/store-process/store-metrics';
import { clusterStatus, type ClusterStatus, type KnownStore } from '#server/supervisor/cluster-status';
import { canServe, diagnose, type Diagnosis, type StoreFacts } from '#server/supervisor/diagnosis';
import { OtherStores } from '#server/supervisor/other-stores';
import { situationOf } from '#server/supervisor/situation';
import { ClusterError } from '#server/system/cluster-error';

import type { RecordedSource } from './open-directories';
import type { Disks } from './region-copies';

export interface Survey {
  /** The status that the cluster would have if the stores of all readable disks ran. */
  readonly status: ClusterStatus;
  readonly diagnosis: Diagnosis;
  /** The stores that still run. */
  readonly running: readonly number[];
  /** The known addresses at which a store of another cluster answers. */
  readonly displaced: readonly string[];
  /** Whether the readable disks have all majorities, so that starting their machines would be enough. */
  readonly hasMajorities: boolean;
}

interface Surviving {
  readonly disks: Disks;
  readonly members: Disks;
}

/**
 * @param sources the directory of this machine, and then the given ones
 * @param asked the result of `askStores`
 */
export function survey(
  sources: readonly Pick<RecordedSource, 'directory' | 'record'>[],
  surviving: Surviving,
  asked: readonly KnownStore[],
): Survey {
  const { directory, record } = sources[0]!;
  const running = asked.filter(({ inspection }) => inspection !== undefined).map(({ id }) => id);
  // What is known of a store replaces what was known before. An answer is newer than a copy of the disk.
  const stores = new Map(asked.map((store) => [store.id, store]));
  const read = new Set<number>();
  for (const { record: file } of sources) {
    for (const id of file.removed ?? [])
      stores.set(id, { id, address: null, process: undefined, inspection: undefined });
  }
  for (const { record: file } of sources)
    for (const [id, address] of file.addresses) {
      if (running.includes(id)) continue;
      stores.set(id, storeOnDisk({ id, address }, file, surviving));
      read.add(id);
    }
  const status = clusterStatus(directory, record.scheduler?.replicas ?? record.addresses.size, [...stores.values()]);
  const known = situationOf(status, record);
  const facts = known.stores.map((store): StoreFacts => {
    if (!read.has(store.id)) return store;
    const mayHaveData = surviving.disks.readable.some(
      ({ storeId, copies }) => storeId === store.id && copies.length > 0,
    );
    if (store.condition !== 'running') return { ...store, mayHaveData };
    return { ...store, mayHaveData, condition: store.isHere ? 'intact' : 'copied' };
  });
  const situation = { ...known, stores: facts };
  const readable = facts.filter(({ condition }) => condition === 'intact' || condition === 'copied');
  const displaced = asked.filter(({ problem }) => problem?.kind === 'displaced').map(({ address }) => address!);
  return { status, diagnosis: diagnose(situation), running, displaced, hasMajorities: canServe(situation, readable) };
}

/** What a store would report if it ran. */
function storeOnDisk(
  store: Pick<KnownStore, 'id' | 'address'>,
  { scheduler }: ClusterFile,
  { disks, members }: Surviving,
): KnownStore {
  const { id } = store;
  const disk = disks.readable.find(({ storeId }) => storeId === id);
  if (disk === undefined) {
    const problem = { kind: 'missing', message: disks.unreadable.get(id)! } as const;
    return { ...store, process: undefined, inspection: undefined, problem };
  }
  const memberDisk = members.readable.find(({ storeId }) => storeId === id);
  const member = memberDisk?.copies[0];
  const inspection = {
    peers: disk.copies.map(({ region, raftState }) => ({
      ...describeRegion(region),
      term: raftState.hardState.term,
      leads: false,
      pending: [],
      lag: [],
    })),
    tombstones: describeTombstones(disk.tombstones),
    schedulerTerm: member?.raftState.hardState.term,
    schedulerVoters: member && votersOf(member.region.peers),
    metrics: new MetricsCollector().collect(0, []),
  };
  const unreadable = scheduler?.initialized.has(id) === true ? members.unreadable.get(id) : undefined;
  const damage = disk.isOld || memberDisk?.isOld ? `a folder of store ${id} is an older copy` : unreadable;
  return damage === undefined
    ? { ...store, process: process.pid, inspection }
    : { ...store, process: undefined, inspection, problem: { kind: 'damaged', message: damage } };
}

/** How often a silent store is asked. A busy one can miss the timeout of one request. */
const ATTEMPTS = 3;

/**
 * Asks every store that the directories know, and the stores that those know.
 * @throws ClusterError if a store of this machine's directory answers, or a store that is too old
 */
export async function askStores(sources: readonly RecordedSource[], members: Disks): Promise<KnownStore[]> {
  const { directory, record, cluster } = sources[0]!;
  const stores = new OtherStores(
    new Map(sources.flatMap((source) => [...allAddresses(source.record)])),
    securityOf(record),
  );
  const isPresent = (id: number): boolean => sources.every((source) => source.record.removed?.has(id) !== true);
  // A machine may have stopped before it recorded a join in `cluster.json`.
  for (const { engine } of members.readable)
    stores.learn([{ stores: await new SchedulerDisk(engine).stores() }], isPresent);
  const answers = new Map<number, StoreInspection>();
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const asked = [...stores.addresses.keys()].filter((id) => !answers.has(id));
    const found = await Promise.all(asked.map((id) => stores.inspect(id, new ClusterIdentity(cluster))));
    for (const [i, answer] of found.entries()) if (answer !== undefined) answers.set(asked[i]!, answer);
    stores.learn([...answers.values()], isPresent);
  }
  // A store that is too old to be inspected, or that refuses us, still runs. So we must not recover beside it.
  const blocked = stores.all().find(({ problem }) => problem?.kind === 'blocked');
  if (blocked !== undefined) throw new ClusterError(`${blocked.problem!.message} Nothing was recovered.`);
  for (const [id, address] of record.addresses)
    if (answers.has(id))
      throw new ClusterError(
        `store ${id} still runs at ${address}, from another copy of ${directory}. Nothing was recovered. Stop that ` +
          'cluster, and recover in its directory, which has the newer data.',
      );
  return stores.all().map((store) => ({ ...store, inspection: answers.get(store.id) }));
}
