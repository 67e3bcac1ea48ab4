import { copyFileSync } from 'node:fs';
import { join } from 'node:path';

import { assert } from '#kit/assert';
import type { Engine } from '#kit/engine';
import { writeClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { markFolder, newIdentity } from '#server/directory/folder-identity';
import { portOffset } from '#server/supervisor/place-stores';
import { ClusterError } from '#server/system/cluster-error';
import { removeFolder, replaceFile, syncFolder } from '#server/system/files';
import { listNames } from '#server/system/list-files';

import { type Choice, chooseCopies } from './choose-copies';
import { openDisks, readRecords, type RecordedSource, type Source } from './open-directories';
import { copiesOf } from './region-copies';
import { askStores, survey, type Survey } from './survey';
import { type Remains, writeDisks } from './write-disks';

/** What a recovery would do. The disks stay open, and so locked, until `close` is called. */
export interface RecoveryPlan extends Survey, Pick<Choice, 'lost' | 'incomplete'> {
  /** The directory of this machine, and then the given ones. */
  readonly sources: readonly RecordedSource[];
  /** The stores that could not be read, and why. */
  readonly unreadable: ReadonlyMap<number, string>;
  /** The stores whose folder of data is an older copy. */
  readonly oldCopies: readonly number[];
  /** Carries out the recovery. The diagnosis must allow it. */
  write<Report>(repair: Repair<Report>): Promise<Recovery<Report>>;
  close(): Promise<void>;
}

/** Corrects the data of a higher layer in the new store, before that store becomes the cluster. */
type Repair<Report> = (store: Engine) => Promise<Report>;

export interface Recovery<Report> {
  /** The id of the new store, which holds all recovered data. */
  readonly storeId: number;
  readonly record: ClusterFile;
  readonly entries: number;
  readonly report: Report;
}

/** The new folders are written in this one, and then moved. So no cluster has ever used what it contains. */
const UNFINISHED = 'unfinished-recovery';
const KINDS = ['store', 'scheduler'] as const;

/**
 * Reads the disks of stopped machines, and asks whether any store still runs. It changes no data.
 * @param own the directory of this machine, which gets the new cluster
 * @param given copies of the directories of other machines
 * @throws ClusterError if the directories are not those of one cluster, or if one of them is in use
 */
export async function planRecovery(own: Source, given: readonly Source[] = []): Promise<RecoveryPlan> {
  const sources = readRecords([own, ...given]);
  const home = sources[0]!;
  if (home.record.addresses.size === 0) throw new ClusterError(`all stores in ${own.directory} have left the cluster`);
  const opened: Engine[] = [];
  const close = async (): Promise<void> => {
    for (const engine of opened) await engine.close();
  };
  try {
    const disks = await openDisks(sources, 'store', opened);
    const members = await openDisks(sources, 'scheduler', opened);
    const { pieces, lost, incomplete } = chooseCopies(copiesOf(disks));
    const found = survey(sources, { disks, members }, await askStores(sources, members));
    const write = <Report>(repair: Repair<Report>): Promise<Recovery<Report>> => {
      assert(found.diagnosis.mayRecover, 'the diagnosis allows no recovery');
      return writeCluster(sources, { disks, members: home.record.scheduler && members, pieces }, repair);
    };
    const oldCopies = disks.readable.filter(({ isOld }) => isOld).map(({ storeId }) => storeId);
    return { ...found, sources, unreadable: disks.unreadable, oldCopies, lost, incomplete, write, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Copies the data from the surviving disks into one new store, which forms the new cluster. The old folders are kept.
 * The new cluster has a new identity, so that it refuses the old stores and clients: they know writes and regions that
 * it does not have. The directory belongs to the old cluster until the last step, so an interruption loses nothing.
 */
async function writeCluster<Report>(
  sources: readonly RecordedSource[],
  remains: Remains,
  repair: Repair<Report>,
): Promise<Recovery<Report>> {
  const { directory, record, engine } = sources[0]!;
  const storeId = unusedId(directory, record);
  const unfinished = join(directory, UNFINISHED);
  removeFolder(unfinished);
  const target = {
    storeId,
    store: engine(join(unfinished, 'store')),
    scheduler: engine(join(unfinished, 'scheduler')),
  };
  let entries: number;
  let report: Report;
  try {
    for (const kind of KINDS) await target[kind].open();
    entries = await writeDisks(remains, target);
    report = await repair(target.store);
  } finally {
    for (const kind of KINDS) await target[kind].close();
  }
  const identity = newIdentity();
  for (const kind of KINDS) {
    markFolder(join(unfinished, kind), { cluster: identity, storeId });
    replaceFile(join(unfinished, kind), join(directory, `${kind}-${storeId}`));
  }
  removeFolder(unfinished);
  copyFileSync(join(directory, 'cluster.json'), join(directory, 'cluster-before-recovery.json'));
  syncFolder(directory);
  const recovered = {
    ...recoveredFile(
      sources.map((source) => source.record),
      storeId,
    ),
    identity,
  };
  writeClusterFile(directory, recovered);
  return { storeId, record: recovered, entries, report };
}

/** A folder that `cluster.json` does not name may have data too, such as that of a recovery which was undone. */
function unusedId(directory: string, { addresses, removed = new Set() }: ClusterFile): number {
  const ofFolders = listNames(directory).flatMap((name) => /^(?:store|scheduler)-(\d{1,9})$/.exec(name)?.[1] ?? []);
  return Math.max(...addresses.keys(), ...removed, ...ofFolders.map(Number)) + 1;
}

/** The new store takes the place of this machine's first store. */
function recoveredFile(records: readonly ClusterFile[], storeId: number): ClusterFile {
  const known = records[0]!;
  const { addresses, removed = new Set(), scheduler, network } = known;
  const [oldId, address] = [...addresses][0]!;
  const ids = new Set([storeId]);
  // A machine that has joined with version 0.11.0 or earlier may not know the size of regions.
  const [regionMaxBytes] = records.flatMap((record) => record.scheduler?.regionMaxBytes ?? []);
  return {
    addresses: new Map([[storeId, address]]),
    basePortStore: storeId - portOffset(oldId, known),
    initialized: ids,
    ranOwnCode: records.some(({ ranOwnCode }) => ranOwnCode) || undefined,
    removed: new Set([...removed, ...addresses.keys()]),
    scheduler: { replicas: addresses.size, ...scheduler, regionMaxBytes, founders: [storeId], initialized: ids },
    // Drop the stores of other machines, which belong to the old cluster.
    ...(network && {
      network: { ...network, listen: new Map([[storeId, network.listen.get(oldId)!]]), others: new Map() },
    }),
  };
}
