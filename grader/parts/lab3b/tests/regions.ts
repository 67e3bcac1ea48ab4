/** Regions and commands of the tests. */
import { deleteOperation, putOperation } from '#grader/parts/scenarios/store/commands';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import type { WriteOperation } from '#kit/engine';
import { adminCommand, readCommand, writeCommand } from '#kit/store/command';
import type { Peer, Region, RegionEpoch } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest, type RaftCmdRequest, type RaftRequestHeader } from '#kit/wire/raft-command';

export interface RegionOptions {
  readonly id?: number;
  readonly start?: Data;
  readonly end?: Data;
  readonly version?: number;
  readonly confVer?: number;
  /** The stores that have a peer of the region. Default: 1 to 3. A peer's id is 10 * region id + store id. */
  readonly stores?: readonly number[];
}

/**
 * By default, region 7 with the keys from "d" to "m", version 4, confVer 6, and the peers 71 to 73 on stores 1 to 3.
 */
export function makeRegion({
  id = 7,
  start = 'd',
  end = 'm',
  version = 4,
  confVer = 6,
  stores = [1, 2, 3],
}: RegionOptions = {}): Region {
  const peers = stores.map((storeId) => peerOf(id, storeId));
  return { id, startKey: dataBytes(start), endKey: dataBytes(end), regionEpoch: { confVer, version }, peers };
}

export function peerOf(regionId: number, storeId: number): Peer {
  return { id: regionId * 10 + storeId, storeId };
}

/** Deep-copies a region, so that a solution cannot reach the test's own. */
export function copyRegion({ id, startKey, endKey, regionEpoch, peers }: Region): Region {
  return {
    id,
    startKey: startKey.slice(),
    endKey: endKey.slice(),
    regionEpoch: regionEpoch && { ...regionEpoch },
    peers: peers.map((peer) => ({ ...peer })),
  };
}

/** The header of a sender that knows `region`. */
export function headerFor({ id, regionEpoch }: Region, epoch: Partial<RegionEpoch> = {}): RaftRequestHeader {
  return { regionId: id, peer: undefined, regionEpoch: { version: 0, confVer: 0, ...regionEpoch, ...epoch }, term: 0 };
}

function changePeer(changeType: ConfChangeType, peer: Peer): AdminRequest {
  return { cmdType: AdminCmdType.ChangePeer, changePeer: { changeType, peer: { ...peer } } };
}

export function addPeer(peer: Peer): AdminRequest {
  return changePeer(ConfChangeType.AddNode, peer);
}

export function removePeer(peer: Peer): AdminRequest {
  return changePeer(ConfChangeType.RemoveNode, peer);
}

/** @param stores the stores of the new peers. Default: 1 to 3 */
export function splitAt(key: Data, newRegionId: number, stores: readonly number[] = [1, 2, 3]): AdminRequest {
  const newPeerIds = stores.map((storeId) => peerOf(newRegionId, storeId).id);
  return { cmdType: AdminCmdType.Split, split: { splitKey: dataBytes(key), newRegionId, newPeerIds } };
}

export function transferTo(peer: Peer): AdminRequest {
  return { cmdType: AdminCmdType.TransferLeader, transferLeader: { peer: { ...peer } } };
}

export function compactTo(compactIndex: number): AdminRequest {
  return { cmdType: AdminCmdType.CompactLog, compactLog: { compactIndex, compactTerm: 1 } };
}

/** These functions build the commands of a sender that knows `region`. */
export function adminFor(region: Region, request: AdminRequest): RaftCmdRequest {
  return adminCommand(headerFor(region), request);
}

export function writeFor(region: Region, ...batch: WriteOperation[]): RaftCmdRequest {
  return writeCommand(headerFor(region), batch);
}

export function putFor(region: Region, key: string, value: string): RaftCmdRequest {
  return writeFor(region, putOperation(key, value));
}

export function deleteFor(region: Region, key: string): RaftCmdRequest {
  return writeFor(region, deleteOperation(key));
}

export function readFor(region: Region): RaftCmdRequest {
  return readCommand(headerFor(region));
}
