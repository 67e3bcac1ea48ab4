/**
 * The roles of a region's peers. The roles determine the configuration of its Raft group (`ConfStateV2`), so a region
 * on disk, in a snapshot or in a heartbeat needs no separate record of that configuration.
 */
import { ascending } from '#kit/raft/conf-state';
import { type Peer, PeerRole, type Region } from '#kit/wire/meta';
import { type ConfState, ConfChangeType } from '#kit/wire/raft';
import type { ChangePeerRequest, ChangePeerV2Request } from '#kit/wire/raft-command';

import { confVerOf, versionOf } from './region';

export function roleOf({ role = PeerRole.Voter }: Peer): PeerRole {
  return role;
}

export function isLearner(peer: Peer): boolean {
  return roleOf(peer) === PeerRole.Learner;
}

/** Whether the region is in a joint configuration: the old and the new voters decide together. */
export function isJoint({ peers }: Pick<Region, 'peers'>): boolean {
  return peers.some((peer) => roleOf(peer) === PeerRole.IncomingVoter || roleOf(peer) === PeerRole.DemotingVoter);
}

/** Whether all peers vote, and none is about to change its role. */
export function areVoters(peers: readonly Peer[]): boolean {
  return peers.every((peer) => roleOf(peer) === PeerRole.Voter);
}

/** The configuration of the region's Raft group. */
export function confStateOf(region: Pick<Region, 'peers'>): ConfState {
  const { peers } = region;
  const idsOf = (...roles: readonly PeerRole[]): number[] =>
    ascending(peers.filter((peer) => roles.includes(roleOf(peer))).map(({ id }) => id));
  const nodes = peers.map(({ id }) => id);
  if (areVoters(peers)) return { nodes };
  const autoLeave = isJoint(region);
  const v2 = {
    voters: idsOf(PeerRole.Voter, PeerRole.IncomingVoter),
    votersOutgoing: autoLeave ? idsOf(PeerRole.Voter, PeerRole.DemotingVoter) : [],
    learners: idsOf(PeerRole.Learner),
    learnersNext: idsOf(PeerRole.DemotingVoter),
    autoLeave,
  };
  return { nodes, v2 };
}

/**
 * The region after a change of roles. Like every change of peers, it increases the confVer by 1.
 * @param request `AddNode` makes a voter, `AddLearnerNode` a learner, which can be a new peer. Several changes lead to
 *   a joint configuration. Without changes, the region leaves it
 */
export function withChangedRoles(region: Region, { changes }: ChangePeerV2Request): Region {
  const peers =
    changes.length === 0 ? region.peers.map(settled) : changes.reduce(changed(changes.length > 1), region.peers);
  return { ...region, peers, regionEpoch: { confVer: confVerOf(region) + 1, version: versionOf(region) } };
}

function settled(peer: Peer): Peer {
  const becomesLearner = isLearner(peer) || roleOf(peer) === PeerRole.DemotingVoter;
  return withRole(peer, becomesLearner ? PeerRole.Learner : PeerRole.Voter);
}

function changed(isJointChange: boolean): (peers: Peer[], change: ChangePeerRequest) => Peer[] {
  return (peers, { changeType, peer }) => {
    const before = peers.find(({ id }) => id === peer!.id);
    const role = nextRole(
      before !== undefined && !isLearner(before),
      changeType === ConfChangeType.AddNode,
      isJointChange,
    );
    return [...peers.filter(({ id }) => id !== peer!.id), withRole(peer!, role)].sort(
      (left, right) => left.id - right.id,
    );
  };
}

function nextRole(votes: boolean, willVote: boolean, isJointChange: boolean): PeerRole {
  if (votes === willVote || !isJointChange) return willVote ? PeerRole.Voter : PeerRole.Learner;
  return willVote ? PeerRole.IncomingVoter : PeerRole.DemotingVoter;
}

/** Returns the peer with another role. A voter's record omits the role, so it is encoded as before roles existed. */
export function withRole({ id, storeId }: Peer, role: PeerRole): Peer {
  return role === PeerRole.Voter ? { id, storeId } : { id, storeId, role };
}
