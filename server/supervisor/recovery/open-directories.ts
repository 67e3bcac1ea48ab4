/** Opens the disks in the directories of a stopped cluster. It changes no data, but an engine may migrate them. */
import { join } from 'node:path';

import { canBeSameCluster, isIdentity, UPGRADED } from '#cluster/cluster-identity';
import type { Engine } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, storeIdentKey } from '#kit/store/layout';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { isOldCopy } from '#server/directory/folder-generation';
import { checkFolder, hasData, identityOfDirectory } from '#server/directory/folder-identity';
import { allAddresses } from '#server/directory/network-record';
import { diskRemedy, isLocked, withRemedy } from '#server/leveldb/level-error';
import { ClusterError } from '#server/system/cluster-error';
import { restrictToOwner } from '#server/system/private-files';

import { type Disks, readDisk, type StoreDisk } from './region-copies';

/** The directory of one machine. */
export interface Source {
  readonly directory: string;
  /** Makes the engine of one of its folders. Each machine can use another kind of engine. */
  readonly engine: (folder: string) => Engine;
}

export interface RecordedSource extends Source {
  readonly record: ClusterFile;
  /** An identity, or `UPGRADED`. */
  readonly cluster: string;
}

/** @throws ClusterError if a directory has no cluster or another one than the first, or if a store is there twice */
export function readRecords(sources: readonly Source[]): RecordedSource[] {
  const recorded: RecordedSource[] = [];
  for (const source of sources) {
    const { directory } = source;
    const record = readClusterFile(directory);
    if (record === undefined) throw new ClusterError(`there is no cluster in ${directory}: it has no cluster.json`);
    const next = { ...source, record, cluster: identityOfDirectory(directory, record) ?? UPGRADED };
    for (const earlier of recorded) checkBelongTogether(earlier, next, earlier === recorded[0]);
    recorded.push(next);
  }
  return recorded;
}

function checkBelongTogether(earlier: RecordedSource, next: RecordedSource, isFirst: boolean): void {
  // A directory of an earlier release has no identity. But two directories of one cluster name a store in common.
  const addresses = allAddresses(earlier.record);
  const sharesStore = [...allAddresses(next.record)].some(([id, address]) => addresses.get(id) === address);
  const areIdentified = isIdentity(earlier.cluster) && isIdentity(next.cluster);
  if (!canBeSameCluster(earlier.cluster, next.cluster) || (isFirst && !areIdentified && !sharesStore))
    throw new ClusterError(
      `${next.directory} belongs to another cluster than ${earlier.directory}, so nothing was changed. A recovery ` +
        'makes a new cluster, so one of them may have been recovered already. Then start that one. Or, if it has no ' +
        'new writes, undo its recovery: replace its cluster.json with its cluster-before-recovery.json.',
    );
  const twice = [...next.record.addresses.keys()].find((id) => earlier.record.addresses.has(id));
  if (twice !== undefined)
    throw new ClusterError(
      `store ${twice} is given twice, the second time in ${next.directory}, so nothing was changed. ` +
        'Name the directory of each other machine once, and not that of this machine.',
    );
}

/**
 * @param opened gets each engine that must be closed, even if the function throws
 * @throws ClusterError if a disk is in use, or if its error does not come from damage
 */
export async function openDisks(
  sources: readonly RecordedSource[],
  kind: 'store' | 'scheduler',
  opened: Engine[],
): Promise<Disks> {
  const readable: StoreDisk[] = [];
  const unreadable = new Map<number, string>();
  for (const { directory, record, cluster, engine: makeEngine } of sources)
    for (const storeId of record.addresses.keys()) {
      const folder = join(directory, `${kind}-${storeId}`);
      try {
        // This check comes first because it reports a folder that we may not read, which would seem to have no data.
        checkFolder(folder, { cluster, storeId });
        if (!hasData(folder)) throw new Error(`${folder} has no data`);
        // Opening writes files, and a copy from another machine may have got the usual permissions.
        restrictToOwner(folder);
        const engine = makeEngine(folder);
        opened.push(engine);
        await engine.open();
        // An attempt to start a store whose disk was lost leaves an empty database behind.
        if (!(await isBootstrapped(engine))) throw new Error(`${folder} has no data`);
        readable.push(await readDisk(storeId, engine, isOldCopy(folder, record)));
      } catch (error) {
        const { message } = error as Error;
        if (isLocked(error))
          throw new ClusterError(
            `${directory} is in use. Stop the cluster first: npx typekv cluster stop --directory ${directory}`,
          );
        // A recovery without an intact store would lose writes needlessly.
        if (diskRemedy(message) !== undefined) throw new ClusterError(withRemedy(message));
        unreadable.set(storeId, message);
      }
    }
  return { readable, unreadable };
}

async function isBootstrapped(engine: Engine): Promise<boolean> {
  const reader = engine.snapshot();
  try {
    return (await reader.get(RAFT_COLUMN_FAMILY, storeIdentKey())) !== undefined;
  } finally {
    reader.close();
  }
}
