import { copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from '#cluster/store/disk/bootstrap';
import { loadPeers } from '#cluster/store/disk/load-peers';
import { SchedulerDisk } from '#cluster/scheduler/scheduler-disk';
import { type ClusterTimes, timesInData } from '#cluster/scheduler/times-in-data';
import { GROUP_REGION_ID, groupRegion } from '#cluster/scheduler-group/group-region';
import { assert } from '#kit/assert';
import { EMPTY_BYTES } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, KeyRange, WriteOperation } from '#kit/engine';
import { diskRemedy, isLocked, withRemedy } from '#kit/engines/level-error';
import { MemEngine } from '#kit/engines/mem-engine';
import { contains } from '#kit/store/key-range';
import { RAFT_COLUMN_FAMILY, storeIdentKey } from '#kit/store/layout';
import { versionOf } from '#kit/store/region';
import { composeTimestamp } from '#kit/timestamp';
import type { Region } from '#kit/wire/meta';
import { ClusterError } from '#server/system/cluster-error';
import { readClusterFile, writeClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { CLUSTER_ID } from '#server/connect/scheduler-access';
import { UPGRADED } from '#cluster/cluster-identity';
import { type DiskEngine, LEVEL_DB } from '#server/engines/disk-engine';
import { checkFolder, hasData, identityOfDirectory, markFolder, newIdentity } from '#server/directory/folder-identity';
import { chooseCopies, type Piece } from './choose-copies';
import { copiesOf, type RegionCopy } from './region-copies';
import { type Disks, survey, type Survey } from './survey';

/** What a recovery would do. The disks stay open, and so locked, until `close` is called. */
export interface RecoveryPlan extends Survey {
  readonly record: ClusterFile;
  /** The stores that could not be read, and why. */
  readonly unreadable: ReadonlyMap<number, string>;
  /** The key ranges of which no copy survived. */
  readonly lost: readonly KeyRange[];
  /** The keys of regions without a majority: their last writes may be missing. */
  readonly incomplete: readonly KeyRange[];
  /** Carries out the recovery. The diagnosis must allow it. */
  write(): Promise<Recovery>;
  close(): Promise<void>;
}

export interface Recovery {
  /** The id of the new store, which holds all recovered data. */
  readonly storeId: number;
  readonly entries: number;
}

/** How many ids to skip, because the lost stores may have used ids that no surviving disk records. */
const SKIPPED_IDS = 1_000_000;
/** How far to advance timestamps, because the lost scheduler may have allocated some ahead of the clock. */
const SKIPPED_TIMESTAMPS_MS = 10_000;

/**
 * Reads the disks of a stopped machine, and asks the other machines. It changes nothing.
 * @param engine the engine of the old stores and of the new one
 * @throws ClusterError if there is no such cluster, or if it runs
 */
export async function planRecovery(directory: string, engine: DiskEngine = LEVEL_DB): Promise<RecoveryPlan> {
  const record = readClusterFile(directory);
  if (record === undefined) throw new ClusterError(`there is no cluster in ${directory}`);
  if (record.addresses.size === 0) throw new ClusterError(`all stores in ${directory} have left the cluster`);
  const folders = { directory, engine };
  const disks = await openDisks(folders, 'store', record);
  const members = await openDisks(folders, 'scheduler', record);
  const { pieces, lost } = chooseCopies(disks.copies);
  const { status, diagnosis } = await survey(directory, record, disks, members);
  return {
    record,
    status,
    diagnosis,
    unreadable: disks.unreadable,
    lost,
    incomplete: pieces.filter(({ isWhole }) => !isWhole).map(({ range }) => range),
    write() {
      assert(diagnosis.mayRecover, 'the diagnosis allows no recovery on this machine');
      return writeCluster(folders, record, pieces, { disks, members });
    },
    async close() {
      for (const disk of [...disks.engines.values(), ...members.engines.values()]) await disk.close();
    },
  };
}

/**
 * Copies the data from the surviving disks into one new store, which forms the new cluster. The old folders are kept.
 * The new cluster has a new identity, so that it refuses the old stores and clients: they know writes and regions that
 * it does not have.
 */
async function writeCluster(
  folders: Folders,
  known: ClusterFile,
  pieces: readonly Piece[],
  { disks, members }: { readonly disks: Disks; readonly members: Disks },
): Promise<Recovery> {
  const { directory } = folders;
  const storeId = Math.max(...known.addresses.keys(), ...(known.removed ?? [])) + 1;
  const { entries, inData } = await writeStore(folders, storeId, pieces, disks.engines);
  const times = await recoveredTimes(members, inData, known.scheduler !== undefined);
  await writeScheduler(folders, storeId, disks.copies, times);
  copyFileSync(join(directory, 'cluster.json'), join(directory, 'cluster-before-recovery.json'));
  const identity = newIdentity();
  for (const kind of ['store', 'scheduler'])
    markFolder(join(directory, `${kind}-${storeId}`), { cluster: identity, storeId });
  writeClusterFile(directory, { ...recoveredFile(known, storeId), identity });
  return { storeId, entries };
}

/** The directory of a cluster, and the engine of its folders. */
interface Folders {
  readonly directory: string;
  readonly engine: DiskEngine;
}

async function openDisks(folders: Folders, kind: 'store' | 'scheduler', known: ClusterFile): Promise<Disks> {
  const { directory } = folders;
  const { addresses } = known;
  const cluster = identityOfDirectory(directory, known) ?? UPGRADED;
  const engines = new Map<number, Engine>();
  const copies: RegionCopy[] = [];
  const unreadable = new Map<number, string>();
  for (const storeId of addresses.keys()) {
    const folder = join(directory, `${kind}-${storeId}`);
    const engine = folders.engine.make({ directory: folder });
    try {
      // This check comes first because it reports a folder that we may not read, which would seem to have no data.
      checkFolder(folder, { cluster, storeId });
      if (!hasData(folder)) throw new Error(`${folder} has no data`);
      await engine.open();
      // Skip a database without a store identity, because it is empty. An attempt to start a store whose disk was lost
      // leaves such a database behind.
      if (!(await hasIdentity(engine))) throw new Error(`${folder} has no data`);
      copies.push(...(await loadPeers(engine)).flatMap((peer) => copiesOf(storeId, peer)));
      engines.set(storeId, engine);
    } catch (error) {
      await engine.close();
      const { message } = error as Error;
      if (isLocked(error))
        throw new ClusterError(`${directory} is in use. Stop the cluster first: npx typekv cluster stop`);
      // A recovery without an intact store would lose writes needlessly.
      if (diskRemedy(message) !== undefined) throw new ClusterError(withRemedy(message));
      unreadable.set(storeId, message);
    }
  }
  return { engines, copies, unreadable };
}

async function hasIdentity(engine: Engine): Promise<boolean> {
  const reader = engine.snapshot();
  try {
    return (await reader.get(RAFT_COLUMN_FAMILY, storeIdentKey())) !== undefined;
  } finally {
    reader.close();
  }
}

function hasScheduler(copies: readonly RegionCopy[]): boolean {
  return chooseCopies(copies).pieces.some(({ copy, isWhole }) => copy.region.id === GROUP_REGION_ID && isWhole);
}

/** The times on the surviving disks of the scheduler, and in the entries of their logs that are not applied yet. */
async function timesOfMembers({ engines, copies }: Disks): Promise<ClusterTimes[]> {
  const times = [...engines.values()].map((engine) => new SchedulerDisk(engine).times());
  const ofLogs = copies.map(async ({ writes }) => {
    const engine = new MemEngine();
    await engine.open();
    await engine.write([...writes], { sync: false });
    return new SchedulerDisk(engine).times();
  });
  return Promise.all([...times, ...ofLogs]);
}

/**
 * The times with which the new scheduler begins. The clock can be behind, so the data and the old scheduler count too.
 * @param hadScheduler if so, and most of its members are lost, nobody knows the safe point. Then no old timestamp can
 *   be read any more
 */
async function recoveredTimes(members: Disks, inData: ClusterTimes, hadScheduler: boolean): Promise<ClusterTimes> {
  const known = await timesOfMembers(members);
  const latestMs = Math.max(Date.now(), ...[inData, ...known].map((times) => times.timestampBoundMs));
  const timestampBoundMs = latestMs + SKIPPED_TIMESTAMPS_MS;
  if (!hadScheduler) return { timestampBoundMs, safePoint: inData.safePoint };
  if (!hasScheduler(members.copies))
    return { timestampBoundMs, safePoint: composeTimestamp({ physicalMs: timestampBoundMs, logical: 0 }) };
  return { timestampBoundMs, safePoint: known.reduce((max, { safePoint }) => (safePoint > max ? safePoint : max), 0n) };
}

async function newDisk(
  folders: Folders,
  kind: 'store' | 'scheduler',
  storeId: number,
  region: Region,
): Promise<Engine> {
  const directory = join(folders.directory, `${kind}-${storeId}`);
  // Remove what an interrupted recovery may have left.
  rmSync(directory, { recursive: true, force: true });
  const engine = folders.engine.make({ directory });
  await engine.open();
  await bootstrap(engine, { clusterId: CLUSTER_ID, storeId, regions: [region], changesRegions: true });
  return engine;
}

/**
 * Writes the disk of the new store from the chosen copies.
 * @returns the number of entries, and how far time has come in them
 */
async function writeStore(
  folders: Folders,
  storeId: number,
  pieces: readonly Piece[],
  sources: ReadonlyMap<number, Engine>,
): Promise<{ readonly entries: number; readonly inData: ClusterTimes }> {
  const version = Math.max(...pieces.map(({ copy }) => versionOf(copy.region))) + 1;
  const peers = [{ id: storeId, storeId }];
  const region = {
    id: 1,
    startKey: EMPTY_BYTES,
    endKey: EMPTY_BYTES,
    regionEpoch: { confVer: version, version },
    peers,
  };
  const target = await newDisk(folders, 'store', storeId, region);
  try {
    for (const { range, copy } of pieces) {
      for (const cf of DATA_COLUMN_FAMILIES) await copyRange(sources.get(copy.storeId)!, target, cf, range);
      const writes = copy.writes.filter(({ key }) => contains(range, key));
      if (writes.length > 0) await target.write(writes, { sync: true });
    }
    return { entries: await countEntries(target), inData: await timesInData(target) };
  } finally {
    await target.close();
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

/**
 * Writes the disk of a new scheduler. Its ids and timestamps start above all that the old cluster may have allocated.
 */
async function writeScheduler(
  folders: Folders,
  storeId: number,
  copies: readonly RegionCopy[],
  times: ClusterTimes,
): Promise<void> {
  const engine = await newDisk(folders, 'scheduler', storeId, groupRegion([storeId]));
  try {
    const disk = new SchedulerDisk(engine);
    await disk.load({ id: CLUSTER_ID, maxPeerCount: 0 });
    const ids = copies.flatMap(({ region }) => [region.id, ...region.peers.map(({ id }) => id)]);
    await disk.putIdBound(ids.reduce((max, id) => Math.max(max, id), 0) + SKIPPED_IDS);
    await disk.raiseTimes(times);
  } finally {
    await engine.close();
  }
}

function recoveredFile(
  { addresses, removed = new Set(), scheduler, network, ranOwnCode }: ClusterFile,
  storeId: number,
): ClusterFile {
  const [address] = addresses.values();
  const ids = new Set([storeId]);
  return {
    addresses: new Map([[storeId, address!]]),
    initialized: ids,
    ranOwnCode,
    removed: new Set([...removed, ...addresses.keys()]),
    scheduler: { replicas: addresses.size, ...scheduler, founders: [storeId], initialized: ids },
    // Drop the stores of other machines, which belong to the old cluster.
    ...(network && {
      network: { ...network, listen: new Map([[storeId, [...network.listen.values()][0]!]]), others: new Map() },
    }),
  };
}
