import type { LoadedPeer } from '#cluster/store/disk/load-peers';
import type { WriteOperation } from '#kit/engine';
import { commandOf, decodeCommand } from '#kit/store/command';
import { contains } from '#kit/store/key-range';
import { confVerOf, versionOf } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest, type SplitRequest } from '#kit/wire/raft-command';

/** What one store has of one region: the data on its disk, and the writes in its log that were not applied to them. */
export interface RegionCopy {
  readonly storeId: number;
  /** As of the end of the log. */
  readonly region: Region;
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** In the order of the log. They can also have keys of other regions. */
  readonly writes: readonly WriteOperation[];
}

/**
 * The copies that a peer's disk and log contain: its region, and those that were split off by entries of the log that
 * are not applied yet.
 *
 * All entries of the log are applied, also those that may not have been committed: nobody can tell any more, and each
 * of them was requested.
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
      // The right half has a log of its own. If another store has it, that copy is newer.
      splitOff.push({ storeId, region: right, lastTerm: 0, lastIndex: 0, writes: [...writes] });
    }
    writes.push(...writesOf(region, command));
  }
  const { lastTerm, lastIndex } = raftState;
  return [{ storeId, region, lastTerm, lastIndex, writes }, ...splitOff];
}

/** The rules of lab3b (`checkEpoch`). They are repeated here because a solution may not have them. */
function isValid(region: Region, { header, adminRequest }: RaftCmdRequest): boolean {
  const sent = header?.regionEpoch;
  // A region leaves a joint configuration in any epoch.
  if (adminRequest?.changePeerV2?.changes.length === 0) return true;
  // A cluster with one region checks no epochs.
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
  // Like a store, all or nothing.
  return writes.every(({ key }) => contains(rangeOf(region), key)) ? writes : [];
}

/**
 * Of two copies of a region, the one whose log is more up-to-date, as in an election: it has every entry that the other
 * one knew to be committed.
 */
export function isNewer(copy: RegionCopy, other: RegionCopy): boolean {
  return (copy.lastTerm - other.lastTerm || copy.lastIndex - other.lastIndex) > 0;
}
