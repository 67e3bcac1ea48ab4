// The command that moves the leadership of a region. It is not replicated.
import type { Callback } from '#kit/store/callback';
import { refusal, success } from '#kit/store/command';
import { hasPeer } from '#kit/store/region';
import { adminRefused } from '#kit/store/region-errors';
import type { RegionPeer } from '#kit/store/region-peer';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

export function transferLeader(peer: RegionPeer, command: RaftCmdRequest, callback: Callback): void {
  const { term } = peer.raft.status();
  const target = command.adminRequest?.transferLeader?.peer?.id ?? 0;
  if (!hasPeer(peer.region, target))
    return callback.answer(refusal(term, adminRefused(`region ${peer.regionId} has no peer ${target}`)));
  peer.raft.transferLeader(target);
  callback.answer(success(term, [], { cmdType: AdminCmdType.TransferLeader, transferLeader: {} }));
}
