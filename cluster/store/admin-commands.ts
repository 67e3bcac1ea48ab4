/** Passes each admin command to the part that owns it: when a leader proposes it, and when a peer applies it. */
import { proposeCommand } from '#labs/lab2b/propose';
import { applyCompactLog } from '#labs/lab2c/compact-log';
import { applyChangePeer, proposeChangePeer } from '#labs/lab3b/change-peer';
import { applySplit, proposeSplit } from '#labs/lab3b/split';
import { transferLeader } from '#labs/lab3b/transfer-leader';
import { assert } from '#kit/assert';
import type { WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import { refusal } from '#kit/store/command';
import type { RegionPeer } from '#kit/store/region-peer';
import { adminRefused } from '#kit/store/region-errors';
import { isJoint } from '#kit/store/roles';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { Entry } from '#kit/wire/raft';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { applyChangeRoles, type ChangingPeer, proposeChangeRoles } from '#cluster/raft/joint/change-roles';
import { type RoleKeeper, rolesAfterSplit, rolesOf } from '#cluster/raft/joint/keep-roles';
import type { StoreConfig } from './store-config';

type CommandPeer = RegionPeer & ChangingPeer;

/** Proposes an admin command. The caller has checked that the peer leads, and that the epoch matches. */
export function proposeAdmin(
  peer: CommandPeer,
  command: RaftCmdRequest,
  callback: Callback,
  { changesRegions, jointConsensus }: Pick<StoreConfig, 'changesRegions' | 'jointConsensus'>,
): void {
  const refuse = (why: string): void => callback.answer(refusal(peer.raft.status().term, adminRefused(why)));
  switch (changesRegions ? command.adminRequest?.cmdType : undefined) {
    case AdminCmdType.ChangePeer:
      if (isJoint(peer.region)) return refuse(`the peers of region ${peer.regionId} are changing`);
      return proposeChangePeer(peer, command, callback);
    case AdminCmdType.ChangePeerV2:
      if (!jointConsensus) return refuse('this store has no learners: lab5c is missing');
      return proposeChangeRoles(peer, command, callback);
    case AdminCmdType.Split:
      return proposeSplit(peer, command, callback);
    case AdminCmdType.TransferLeader:
      return transferLeader(peer, command, callback);
    default:
      return proposeCommand(peer, command, callback);
  }
}

/** Applies the admin command of a committed entry. lab2b applies all other commands itself. */
export function applyAdmin(
  peer: CommandPeer,
  entry: Entry,
  { adminRequest }: RaftCmdRequest,
  batch: WriteOperation[],
  { roles, jointConsensus }: { readonly roles: RoleKeeper; readonly jointConsensus: boolean },
): AppliedAdmin {
  switch (adminRequest?.cmdType) {
    case AdminCmdType.CompactLog:
      return { response: applyCompactLog(peer, adminRequest.compactLog!, batch) };
    case AdminCmdType.ChangePeer:
      return roles.keep(rolesOf, batch, () => applyChangePeer(peer, entry, adminRequest.changePeer!, batch));
    case AdminCmdType.ChangePeerV2:
      assert(jointConsensus, `region ${peer.regionId} gets a learner: this store needs lab5c`);
      return applyChangeRoles(peer, adminRequest.changePeerV2!, batch);
    case AdminCmdType.Split: {
      const { newPeerIds } = adminRequest.split!;
      return roles.keep(
        (peers) => rolesAfterSplit(peers, newPeerIds),
        batch,
        () => applySplit(peer, adminRequest.split!, batch),
      );
    }
    default:
      assert(false, `no part applies admin commands of type ${adminRequest?.cmdType}`);
  }
}
