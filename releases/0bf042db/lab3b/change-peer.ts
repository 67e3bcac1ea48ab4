/** Part 3b: adds peers to a region and removes them. The region and the members of its Raft group change together. */
import { TypeKVError } from '#kit/errors';
import type { WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import { encodeCommand, refusal } from '#kit/store/command';
import { putRegion, putTombstone } from '#kit/store/records';
import { confVerOf, hasPeer, peerOnStore, versionOf } from '#kit/store/region';
import { adminRefused, notLeader } from '#kit/store/region-errors';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { RegionError } from '#kit/wire/error';
import type { Peer, Region } from '#kit/wire/meta';
import { type ConfChange, ConfChangeType, type Entry } from '#kit/wire/raft';
import { AdminCmdType, type ChangePeerRequest, type RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Proposes a ChangePeer command as a membership change (`peer.raft.proposeConfChange`), and adds the proposal to
 * `peer.proposals`. The entry's data is the command, encoded with `encodeCommand` from `#kit/store/command`. The store
 * calls this function on a leader, after `checkEpoch`.
 *
 * If the change is not possible, nothing is proposed, and the callback is answered at once with a `refusal` that has
 * the current term. Its error comes from `#kit/store/region-errors`:
 *
 * - `adminRefused`, if the new peer's store already has a peer of the region, or if Raft refuses the change
 *   (`ConfChangeRefused`);
 * - `notLeader` without a peer, if this leader is transferring its leadership;
 * - `notLeader` with the other peer, if the command removes the leader of two peers. In this case, start a transfer to
 *   the other peer.
 *
 * @hint
 * Handle the two cases that Raft cannot handle first: a second peer on a store (`peerOnStore`), and the leader of two.
 * Then propose, with the peer's id as the node. Catch Raft's two refusals, and pass any other error on.
 */
export function proposeChangePeer(peer: RegionPeer, command: RaftCmdRequest, callback: Callback): void {
  const { changeType, peer: target } = command.adminRequest!.changePeer!;
  const { term } = peer.raft.status();
  const refused = refusalOf(peer, changeType, target!);
  if (refused !== undefined) return callback.answer(refusal(term, refused));
  try {
    const entry = peer.raft.proposeConfChange(confChange(changeType, target!), encodeCommand(command));
    peer.proposals.push({ ...entry, callback });
  } catch (error) {
    callback.answer(refusal(term, raftRefusal(peer, error)));
  }
}

function refusalOf(peer: RegionPeer, changeType: ConfChangeType, target: Peer): RegionError | undefined {
  const { region, self, raft } = peer;
  if (changeType === ConfChangeType.AddNode) {
    const existing = peerOnStore(region, target.storeId);
    return (
      existing && adminRefused(`store ${target.storeId} already has peer ${existing.id} of region ${region.id}: remove that peer first`)
    );
  }
  const [other, ...more] = region.peers.filter(({ id }) => id !== target.id);
  if (target.id !== self.id || other === undefined || more.length > 0) return undefined;
  raft.transferLeader(other.id);
  return notLeader(region.id, other);
}

function raftRefusal(peer: RegionPeer, error: unknown): RegionError {
  if (error instanceof TypeKVError && error.code === 'NotLeader') return notLeader(peer.regionId, undefined);
  if (error instanceof TypeKVError && error.code === 'ConfChangeRefused') return adminRefused(error.message);
  throw error;
}

function confChange(changeType: ConfChangeType, { id: nodeId }: Peer): ConfChange {
  return { changeType, nodeId, context: new Uint8Array(0) };
}

/**
 * Applies a ChangePeer command. On return, both `peer.region` and Raft's members (`peer.raft.applyConfChange`) have
 * changed, and `batch` has the region record (`putRegion` from `#kit/store/records`). The new region has its peers in
 * ascending order of their ids, a confVer that is higher by 1, and the same version. Do not modify the old epoch object
 * or the old list of peers.
 *
 * If this peer is not in the new region, the batch gets a tombstone instead (`putTombstone`, from the same module). It
 * names this peer, and has the region's range and the new epoch. Once the tombstone is on disk, the region is discarded
 * (`peer.discard`). Both also apply to each later change of the same round, after the one that removed this peer.
 *
 * @returns the response with the new region, and in `afterWrite` anything that has to wait until the batch is written
 *
 * @hint
 * Build a new region object, set `peer.region`, and call `raft.applyConfChange` at once: the next entry of the batch is
 * checked against them. Only the region is stored. After a crash, Raft's members are the peers of the region on disk,
 * which is in one batch with the applied index.
 *
 * Look for this peer's id in the new region, not for its store. If it is missing, return an `afterWrite` that discards.
 */
export function applyChangePeer(peer: RegionPeer, _: Entry, request: ChangePeerRequest, batch: WriteOperation[]): AppliedAdmin {
  const region = changedRegion(peer.region, request);
  peer.region = region;
  peer.raft.applyConfChange(confChange(request.changeType, request.peer!));
  const response = { cmdType: AdminCmdType.ChangePeer, changePeer: { region } };
  if (hasPeer(region, peer.self.id)) {
    batch.push(putRegion(region));
    return { response };
  }
  batch.push(putTombstone(region, peer.self));
  return { response, afterWrite: () => peer.discard(region) };
}

function changedRegion(region: Region, { changeType, peer }: ChangePeerRequest): Region {
  const others = region.peers.filter(({ id }) => id !== peer!.id);
  const peers = changeType === ConfChangeType.AddNode ? [...others, peer!].sort((left, right) => left.id - right.id) : others;
  return { ...region, peers, regionEpoch: { confVer: confVerOf(region) + 1, version: versionOf(region) } };
}
