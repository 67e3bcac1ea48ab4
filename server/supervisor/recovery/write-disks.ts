/** Writes the two disks of the recovered cluster: that of its store, and that of its scheduler. */
import { SchedulerDisk } from '#cluster/scheduler/scheduler-disk';
import { type ClusterTimes, timesInData } from '#cluster/scheduler/times-in-data';
import { groupRegion } from '#cluster/scheduler-group/group-region';
import { bootstrap } from '#cluster/store/disk/bootstrap';
import { EMPTY_BYTES } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, KeyRange, WriteOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { contains } from '#kit/store/key-range';
import { versionOf } from '#kit/store/region';
import { composeTimestamp } from '#kit/timestamp';
import { CLUSTER_ID } from '#server/connect/scheduler-access';

import { chooseCopies, type Piece } from './choose-copies';
import { copiesOf, type Disks } from './region-copies';

/** What has survived of the old cluster. */
export interface Remains {
  readonly disks: Disks;
  /** The disks of the scheduler's members; `undefined` if the cluster had no scheduler. */
  readonly members: Disks | undefined;
  readonly pieces: readonly Piece[];
}

/** The new store, and its disks. They are open and empty. */
export interface NewStore {
  readonly storeId: number;
  readonly store: Engine;
  readonly scheduler: Engine;
}

/** How many ids to skip, because the lost stores may have used ids that no surviving disk records. */
const SKIPPED_IDS = 1_000_000;
/** How far to advance timestamps, because the lost scheduler may have allocated some ahead of the clock. */
const SKIPPED_TIMESTAMPS_MS = 10_000;

/** @returns the number of entries in the new store */
export async function writeDisks({ disks, members, pieces }: Remains, target: NewStore): Promise<number> {
  await writeStore(target, pieces, disks);
  await writeScheduler(target, disks, await recoveredTimes(members, await timesInData(target.store)));
  return countEntries(target.store);
}

async function writeStore({ storeId, store }: NewStore, pieces: readonly Piece[], { readable }: Disks): Promise<void> {
  const version = pieces.reduce((max, { copy }) => Math.max(max, versionOf(copy.afterLog)), 0) + 1;
  const region = {
    id: 1,
    startKey: EMPTY_BYTES,
    endKey: EMPTY_BYTES,
    regionEpoch: { confVer: version, version },
    peers: [{ id: storeId, storeId }],
  };
  await bootstrap(store, { clusterId: CLUSTER_ID, storeId, regions: [region], changesRegions: true });
  for (const { range, copy } of pieces) {
    const source = readable.find((disk) => disk.storeId === copy.storeId)!;
    for (const cf of DATA_COLUMN_FAMILIES) await copyRange(source.engine, store, cf, range);
    const writes = copy.writes.filter(({ key }) => contains(range, key));
    if (writes.length > 0) await store.write(writes, { sync: true });
  }
}

const BATCH_BYTES = 1024 * 1024;

async function copyRange(source: Engine, target: Engine, cf: string, range: KeyRange): Promise<void> {
  const reader = source.snapshot();
  try {
    const entries = reader.iterator(cf, range);
    let batch: WriteOperation[] = [];
    let bytes = 0;
    for (let entry = await entries.next(); entry !== undefined; entry = await entries.next()) {
      batch.push({ type: 'put', cf, ...entry });
      bytes += entry.key.length + entry.value.length;
      if (bytes < BATCH_BYTES) continue;
      await target.write(batch, { sync: true });
      [batch, bytes] = [[], 0];
    }
    if (batch.length > 0) await target.write(batch, { sync: true });
  } finally {
    reader.close();
  }
}

async function countEntries(engine: Engine): Promise<number> {
  const reader = engine.snapshot();
  try {
    let count = 0;
    for (const cf of DATA_COLUMN_FAMILIES) {
      const entries = reader.iterator(cf);
      while ((await entries.next()) !== undefined) count++;
    }
    return count;
  } finally {
    reader.close();
  }
}

/** The ids and timestamps of the new scheduler start above all that the old cluster may have allocated. */
async function writeScheduler({ storeId, scheduler }: NewStore, disks: Disks, times: ClusterTimes): Promise<void> {
  await bootstrap(scheduler, {
    clusterId: CLUSTER_ID,
    storeId,
    regions: [groupRegion([storeId])],
    changesRegions: true,
  });
  const disk = new SchedulerDisk(scheduler);
  await disk.load({ id: CLUSTER_ID, maxPeerCount: 0 });
  const ids = copiesOf(disks).flatMap(({ region }) => [region.id, ...region.peers.map(({ id }) => id)]);
  await disk.putIdBound(ids.reduce((max, id) => Math.max(max, id), storeId) + SKIPPED_IDS);
  await disk.raiseTimes(times);
}

/**
 * The times with which the new scheduler begins. The clock can be behind, so the data and the old scheduler count too.
 * If most members of the old scheduler are lost, nobody knows the safe point. Then no old timestamp can be read.
 */
async function recoveredTimes(members: Disks | undefined, inData: ClusterTimes): Promise<ClusterTimes> {
  const known = members === undefined ? [] : await timesOfMembers(members);
  const latestMs = Math.max(Date.now(), ...[inData, ...known].map((times) => times.timestampBoundMs));
  const timestampBoundMs = latestMs + SKIPPED_TIMESTAMPS_MS;
  if (members === undefined) return { timestampBoundMs, safePoint: inData.safePoint };
  const { lost, incomplete } = chooseCopies(copiesOf(members));
  if (lost.length > 0 || incomplete.length > 0)
    return { timestampBoundMs, safePoint: composeTimestamp({ physicalMs: timestampBoundMs, logical: 0 }) };
  return { timestampBoundMs, safePoint: known.reduce((max, { safePoint }) => (safePoint > max ? safePoint : max), 0n) };
}

/** The times on the surviving disks of the scheduler, and in the entries of their logs that are not applied yet. */
async function timesOfMembers(members: Disks): Promise<ClusterTimes[]> {
  const times = members.readable.map(({ engine }) => new SchedulerDisk(engine).times());
  const ofLogs = copiesOf(members).map(async ({ writes }) => {
    const engine = new MemEngine();
    await engine.open();
    await engine.write([...writes], { sync: false });
    return new SchedulerDisk(engine).times();
  });
  return Promise.all([...times, ...ofLogs]);
}
