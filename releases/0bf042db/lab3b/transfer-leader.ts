/** Part 3b: the command that transfers the leadership of a region to another peer. */
import type { Callback } from '#kit/store/callback';
import { refusal, success } from '#kit/store/command';
import { hasPeer } from '#kit/store/region';
import { adminRefused } from '#kit/store/region-errors';
import type { RegionPeer } from '#kit/store/region-peer';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Starts to transfer the leadership to the peer that the command names (`peer.raft.transferLeader`). The store calls it
 * on a leader, after `checkEpoch`. A transfer does not go through the log: nothing is proposed, and the callback is
 * answered at once, with `success` or `refusal` from `#kit/store/command`.
 *
 * Success means that the transfer has started. It can still fail, for example because the other peer is down. The
 * sender finds out by looking at who leads the region later.
 *
 * If the region has no peer with that id, no transfer starts, and the answer is `adminRefused` from
 * `#kit/store/region-errors`.
 */
export function transferLeader(peer: RegionPeer, command: RaftCmdRequest, callback: Callback): void {
  const target = command.adminRequest!.transferLeader!.peer!;
  const { term } = peer.raft.status();
  if (!hasPeer(peer.region, target.id))
    return callback.answer(refusal(term, adminRefused(`region ${peer.regionId} has no peer ${target.id}: its leadership stays`)));
  peer.raft.transferLeader(target.id);
  callback.answer(success(term, [], { cmdType: AdminCmdType.TransferLeader, transferLeader: {} }));
}
