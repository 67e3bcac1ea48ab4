/**
 * The rules by which a command changes a region. They are implemented independently of the solution, in order to check
 * it.
 */
import type { MemTree } from '#kit/engines/mem-tree';
import { printEnds } from '#kit/print-ends';
import { contains } from '#kit/store/key-range';
import { printRange } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import { AdminCmdType, type ChangePeerRequest, type RaftCmdRequest, type SplitRequest } from '#kit/wire/raft-command';

/** The effect of a committed command on a region. */
export interface RegionChange {
  /** The region afterwards. */
  readonly region: Region;
  /** The region that a split creates. */
  readonly created?: Region;
  /** The data of the region before the command. */
  readonly data: MemTree;
}

/**
 * The reason why a command must be ignored: it is for another epoch of the region, or for keys outside it. `undefined`
 * if it takes effect.
 */
export function whyNotCurrent(region: Region, { header, requests, adminRequest }: RaftCmdRequest): string | undefined {
  const sent = header?.regionEpoch ?? { version: 0, confVer: 0 };
  const { version, confVer } = region.regionEpoch!;
  const otherVersion =
    sent.version === version ? undefined : `its command has version ${sent.version}, and the region version ${version}`;
  const otherConfVer =
    sent.confVer === confVer ? undefined : `its command has confVer ${sent.confVer}, and the region confVer ${confVer}`;
  const outside = (key: Uint8Array | undefined): string | undefined =>
    key === undefined || contains(rangeOf(region), key)
      ? undefined
      : `the key ${printEnds(key)} is not in the region, which has ${printRange(region)}`;
  switch (adminRequest?.cmdType) {
    case undefined:
      return (
        otherVersion ??
        requests.map(({ put, delete: remove }) => outside((put ?? remove)?.key)).find((why) => why !== undefined)
      );
    case AdminCmdType.ChangePeer:
      return otherVersion ?? otherConfVer;
    case AdminCmdType.ChangePeerV2:
      // A command without changes leaves a joint configuration. Raft itself proposes it, so its epoch is not checked.
      return adminRequest.changePeerV2!.changes.length === 0 ? undefined : (otherVersion ?? otherConfVer);
    case AdminCmdType.Split:
      return otherVersion ?? otherConfVer ?? outside(adminRequest.split!.splitKey);
    default:
      return undefined;
  }
}

export function changedPeers(region: Region, { changeType, peer }: ChangePeerRequest): Region {
  const peers = new Map(region.peers.map((each) => [each.id, each]));
  if (changeType === ConfChangeType.AddNode) peers.set(peer!.id, peer!);
  else peers.delete(peer!.id);
  const { confVer, version } = region.regionEpoch!;
  const inOrder = [...peers.keys()].sort((left, right) => left - right).map((id) => peers.get(id)!);
  return { ...region, peers: inOrder, regionEpoch: { confVer: confVer + 1, version } };
}

/** The two regions that result from a split: the left half and the right half. */
export function splitHalves(region: Region, { splitKey, newRegionId, newPeerIds }: SplitRequest): [Region, Region] {
  const { endKey, peers, regionEpoch } = region;
  const epoch = { confVer: regionEpoch!.confVer, version: regionEpoch!.version + 1 };
  const newPeers = peers.map((peer, i) => ({ ...peer, id: newPeerIds[i] ?? 0 }));
  const right = { id: newRegionId, startKey: splitKey, endKey, regionEpoch: epoch, peers: newPeers };
  return [{ ...region, endKey: splitKey, regionEpoch: epoch }, right];
}
