import { type LoadedPeer, loadPeers } from '#cluster/store/disk/load-peers';
import { loadTombstones } from '#cluster/store/disk/load-tombstones';
import type { Engine, WriteOperation } from '#kit/engine';
import { commandOf, decodeCommand } from '#kit/store/command';
import { contains } from '#kit/store/key-range';
import { confVerOf, versionOf } from '#kit/store/region';
import { withChangedRoles } from '#kit/store/roles';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest, type RaftCmdRequest } from '#kit/wire/raft-command';

/** One store's copy of a region: the data on its disk, and the unapplied writes in its log. */
export interface RegionCopy extends LoadedPeer {
  readonly storeId: number;
  /** The region as it is after all entries of the log. `region` is the one whose keys the disk has. */
  readonly afterLog: Region;
  /** The unapplied writes, in log order. */
  readonly writes: readonly WriteOperation[];
  /** See `StoreDisk`. */
  readonly isOld?: boolean;
}

/** The open disk of a store, or of its member of the scheduler. */
export interface StoreDisk {
  readonly storeId: number;
  readonly engine: Engine;
  readonly copies: readonly RegionCopy[];
  readonly tombstones: readonly Region[];
  /** Whether the folder is known to be an older copy, which may lack writes that its store has acknowledged. */
  readonly isOld?: boolean;
}

/** The disks of one kind, those of the stores or those of the scheduler. */
export interface Disks {
  readonly readable: readonly StoreDisk[];
  /** The ids of the other stores, each with the reason. */
  readonly unreadable: ReadonlyMap<number, string>;
}

export async function readDisk(storeId: number, engine: Engine, isOld = false): Promise<StoreDisk> {
  const copies = (await loadPeers(engine)).map((peer) => ({ ...copyOf(storeId, peer), isOld }));
  return { storeId, engine, copies, isOld, tombstones: (await loadTombstones(engine)).tombstones };
}

export function copiesOf({ readable }: Disks): RegionCopy[] {
  return readable.flatMap(({ copies }) => copies);
}

/**
 * Replays the unapplied entries of a peer, even those that may be uncommitted. We can no longer tell which were
 * committed, and a client requested each of them.
 */
export function copyOf(storeId: number, peer: LoadedPeer): RegionCopy {
  let { region } = peer;
  const writes: WriteOperation[] = [];
  for (const entry of peer.storage.entries()) {
    const data = commandOf(entry);
    if (entry.index <= peer.applyState.appliedIndex || data.length === 0) continue;
    const command = decodeCommand(data);
    if (!isValid(region, command)) continue;
    if (command.adminRequest !== undefined) region = changedRegion(region, command.adminRequest);
    for (const write of writesOf(region, command)) writes.push(write);
  }
  return { ...peer, storeId, afterLog: region, writes };
}

/**
 * Whether a command passes the epoch check of lab3b (`checkEpoch`). The rules are repeated here, because a solution may
 * not implement them.
 */
function isValid(region: Region, { header, adminRequest }: RaftCmdRequest): boolean {
  const sent = header?.regionEpoch;
  // The command that leaves a joint configuration is valid in any epoch.
  if (adminRequest?.changePeerV2?.changes.length === 0) return true;
  // The command has no epoch, as in a cluster with one fixed region. Accept it, unless it is an admin command.
  if (sent === undefined) return adminRequest === undefined;
  const isSameVersion = sent.version === versionOf(region);
  return adminRequest === undefined ? isSameVersion : isSameVersion && sent.confVer === confVerOf(region);
}

/** The region after an admin command. Of a split, it is the left half, which continues the log. */
function changedRegion(region: Region, { cmdType, split, changePeer, changePeerV2 }: AdminRequest): Region {
  const [version, confVer] = [versionOf(region), confVerOf(region)];
  if (cmdType === AdminCmdType.Split)
    return { ...region, endKey: split!.splitKey, regionEpoch: { version: version + 1, confVer } };
  if (cmdType === AdminCmdType.ChangePeerV2) return withChangedRoles(region, changePeerV2!);
  if (cmdType !== AdminCmdType.ChangePeer) return region;
  const others = region.peers.filter(({ id }) => id !== changePeer!.peer!.id);
  const peers = changePeer!.changeType === ConfChangeType.AddNode ? [...others, changePeer!.peer!] : others;
  return { ...region, peers, regionEpoch: { version, confVer: confVer + 1 } };
}

function writesOf(region: Region, { requests }: RaftCmdRequest): WriteOperation[] {
  const writes = requests.flatMap(({ put, delete: remove }): WriteOperation[] => [
    ...(put === undefined ? [] : [{ type: 'put', ...put } as const]),
    ...(remove === undefined ? [] : [{ type: 'delete', ...remove } as const]),
  ]);
  // As on a store, the whole command is rejected if any key is outside of the region.
  return writes.every(({ key }) => contains(rangeOf(region), key)) ? writes : [];
}
