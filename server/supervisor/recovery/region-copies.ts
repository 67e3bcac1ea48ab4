import type { LoadedPeer } from '#cluster/store/disk/load-peers';
import type { WriteOperation } from '#kit/engine';
import { commandOf, decodeCommand } from '#kit/store/command';
import { contains } from '#kit/store/key-range';
import { confVerOf, versionOf } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest, type SplitRequest } from '#kit/wire/raft-command';

/** One store's copy of a region: the data on its disk, and the unapplied writes in its log. */
export interface RegionCopy {
  readonly storeId: number;
  /** The region as it is after all entries of the log. */
  readonly region: Region;
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** The unapplied writes, in log order. After a split, some of their keys belong to other regions. */
  readonly writes: readonly WriteOperation[];
}

/**
 * The region copies on a peer's disk: its own region, and the regions that unapplied splits in its log create. All log
 * entries are applied, even those that may be uncommitted. We can no longer tell which were committed, and a client
 * requested each of them.
 */
export function copiesOf(
  storeId: number,
  { region: applied, raftState, applyState, storage }: LoadedPeer,
): RegionCopy[] {
  let region = applied;
  const writes: WriteOperation[] = [];
  const splitOff: RegionCopy[] = [];
  for (const entry of storage.entries()) {
    const data = commandOf(entry);
    if (entry.index <= applyState.appliedIndex || data.length === 0) continue;
    const command = decodeCommand(data);
    if (!isValid(region, command)) continue;
    const { cmdType, split } = command.adminRequest ?? {};
    if (cmdType === AdminCmdType.ChangePeer || cmdType === AdminCmdType.ChangePeerV2)
      region = withEpoch(region, versionOf(region), confVerOf(region) + 1);
    if (cmdType === AdminCmdType.Split) {
      const [left, right] = halves(region, split!);
      region = left;
      // Give the split-off right half an empty log, so that a store which has really applied the split counts as having
      // the newer copy.
      splitOff.push({ storeId, region: right, lastTerm: 0, lastIndex: 0, writes: [...writes] });
    }
    writes.push(...writesOf(region, command));
  }
  const { lastTerm, lastIndex } = raftState;
  return [{ storeId, region, lastTerm, lastIndex, writes }, ...splitOff];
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

function halves(region: Region, { splitKey, newRegionId }: SplitRequest): [Region, Region] {
  const changed = withEpoch(region, versionOf(region) + 1, confVerOf(region));
  return [
    { ...changed, endKey: splitKey },
    { ...changed, id: newRegionId, startKey: splitKey },
  ];
}

function withEpoch(region: Region, version: number, confVer: number): Region {
  return { ...region, regionEpoch: { version, confVer } };
}

function writesOf(region: Region, { requests }: RaftCmdRequest): WriteOperation[] {
  const writes = requests.flatMap(({ put, delete: remove }): WriteOperation[] => [
    ...(put === undefined ? [] : [{ type: 'put', ...put } as const]),
    ...(remove === undefined ? [] : [{ type: 'delete', ...remove } as const]),
  ]);
  // As on a store, the whole command is rejected if any key is outside of the region.
  return writes.every(({ key }) => contains(rangeOf(region), key)) ? writes : [];
}

/**
 * Whether the log of `copy` is more up-to-date than that of `other`, by Raft's election rule. If so, it has every entry
 * that the other knew to be committed.
 */
export function isNewer(copy: RegionCopy, other: RegionCopy): boolean {
  return (copy.lastTerm - other.lastTerm || copy.lastIndex - other.lastIndex) > 0;
}
