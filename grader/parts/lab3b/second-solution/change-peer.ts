// Adds a peer to a region, or removes one.
import { assert } from '#kit/assert';
import type { WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import type { Callback } from '#kit/store/callback';
import { encodeCommand, refusal } from '#kit/store/command';
import { putRegion, putTombstone } from '#kit/store/records';
import { confVerOf, hasPeer, peerOnStore, versionOf } from '#kit/store/region';
import { adminRefused, notLeader } from '#kit/store/region-errors';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import { ConfChange, ConfChangeType, type Entry } from '#kit/wire/raft';
import { AdminCmdType, type ChangePeerRequest, type RaftCmdRequest } from '#kit/wire/raft-command';

export function proposeChangePeer(peer: RegionPeer, command: RaftCmdRequest, callback: Callback): void {
  const { region, raft, self } = peer;
  const refuse = (error: RegionError): void => callback.answer(refusal(raft.status().term, error));
  const request = command.adminRequest?.changePeer;
  if (!request?.peer) return refuse(adminRefused('the command names no peer'));
  const { changeType, peer: subject } = request;
  const removes = changeType === ConfChangeType.RemoveNode;
  if (!removes && peerOnStore(region, subject.storeId)) {
    return refuse(adminRefused(`store ${subject.storeId} already has a peer of region ${region.id}`));
  }
  const heir = region.peers.length === 2 ? region.peers.find(({ id }) => id !== self.id) : undefined;
  if (removes && subject.id === self.id && heir) {
    raft.transferLeader(heir.id);
    return refuse(notLeader(region.id, heir));
  }
  try {
    const position = raft.proposeConfChange(
      ConfChange.create({ changeType, nodeId: subject.id }),
      encodeCommand(command),
    );
    peer.proposals = [...peer.proposals, { ...position, callback }];
  } catch (error) {
    if (error instanceof TypeKVError && error.code === 'NotLeader') refuse(notLeader(region.id, undefined));
    else if (error instanceof TypeKVError && error.code === 'ConfChangeRefused') refuse(adminRefused(error.message));
    else throw error;
  }
}

export function applyChangePeer(
  peer: RegionPeer,
  _: Entry,
  request: ChangePeerRequest,
  batch: WriteOperation[],
): AppliedAdmin {
  const { changeType, peer: subject } = request;
  assert(subject !== undefined, 'a committed change names no peer');
  const removes = changeType === ConfChangeType.RemoveNode;
  // Choice: the three changes have no order among them. Raft's members come first.
  peer.raft.applyConfChange(ConfChange.create({ changeType, nodeId: subject.id }));
  const before = peer.region;
  const region: Region = {
    ...before,
    regionEpoch: { version: versionOf(before), confVer: confVerOf(before) + 1 },
    peers: [...before.peers.filter(({ id }) => id !== subject.id), ...(removes ? [] : [subject])].sort(
      (left, right) => left.id - right.id,
    ),
  };
  peer.region = region;
  const response = { cmdType: AdminCmdType.ChangePeer, changePeer: { region } };
  // Also true for a change that follows this peer's removal in the same round: it must not overwrite the tombstone with
  // a region.
  if (!hasPeer(region, peer.self.id)) {
    batch.push(putTombstone(region, peer.self));
    return { response, afterWrite: () => peer.discard(region) };
  }
  batch.push(putRegion(region));
  return { response };
}
