import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { hasPeer } from '#kit/store/region';
import { isJoint, isLearner } from '#kit/store/roles';
import type { Peer, RegionEpoch } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import type { ChangePeer, RegionHeartbeatResponse } from '#kit/wire/scheduler';

/** Why an operator was made. */
export type OperatorPurpose =
  | 'add replica'
  | 'remove replica'
  | 'replace down store'
  | 'leave store'
  | 'spread replicas'
  | 'balance region'
  | 'balance leader'
  | 'scatter region';

/**
 * A change that the scheduler wants to make to one region. An operator describes the goal, not the steps. The next
 * order is computed from the goal and the last heartbeat, so lost orders, repeated orders and leader changes need no
 * special handling.
 */
export interface Operator {
  readonly regionId: number;
  readonly purpose: OperatorPurpose;
  /** The region's epoch when the operator was made. */
  readonly epoch: RegionEpoch;
  /** The peer to add. It is added first. */
  readonly add?: Peer;
  /** The peer to remove. If it leads the region, the leadership is transferred first. */
  readonly remove?: Peer;
  /** The peer to transfer the leadership to. */
  readonly transferTo?: Peer;
  /**
   * Whether the new peer joins as a learner. One joint-consensus change then promotes it and demotes the old peer, so
   * the region never tolerates fewer failures during the move. All stores of the region must support joint consensus.
   */
  readonly usesLearners?: boolean;
}

/** The scheduler's instruction to the leader of a region. An empty order means that there is nothing to do now. */
export type RegionOrder = Pick<RegionHeartbeatResponse, 'changePeer' | 'changePeerV2' | 'transferLeader'>;

/** The steps of an operator, in their order. Most operators have only some of them. */
export enum Step {
  Add,
  /** Wait until the new peer has received its snapshot. */
  CatchUp,
  Transfer,
  /** Promote the new peer from learner to voter, and demote the old peer to learner. */
  Promote,
  /** Wait until the leader has left the joint configuration. It does so without a command from the scheduler. */
  LeaveJoint,
  Remove,
}

/** The step that the region does next. */
export function nextStep({ add, remove }: Operator, info: RegionInfo): Step {
  const { peers } = info.region;
  const added = peers.find(({ id }) => id === add?.id);
  if (add !== undefined && added === undefined) return Step.Add;
  if (added !== undefined && isPending(info, added.id)) return Step.CatchUp;
  if (isJoint(info.region)) return Step.LeaveJoint;
  const removesLeader = remove?.id === info.leader.id;
  if (added !== undefined && isLearner(added))
    return removesLeader && !isOnlyVoter(peers, remove) ? Step.Transfer : Step.Promote;
  return remove !== undefined && !removesLeader ? Step.Remove : Step.Transfer;
}

function isOnlyVoter(peers: readonly Peer[], { id }: Peer): boolean {
  return peers.every((peer) => peer.id === id || isLearner(peer));
}

/**
 * The order that makes the region take the operator's next step.
 * @param mayLead whether an up-to-date peer is an acceptable target of a leadership transfer
 */
export function nextOrder(operator: Operator, info: RegionInfo, mayLead: (peer: Peer) => boolean): RegionOrder {
  const { add, remove, transferTo, usesLearners } = operator;
  switch (nextStep(operator, info)) {
    case Step.Add:
      if (usesLearners)
        return { changePeerV2: { changes: [{ peer: add, changeType: ConfChangeType.AddLearnerNode }] } };
      return { changePeer: { peer: add, changeType: ConfChangeType.AddNode } };
    case Step.CatchUp:
    case Step.LeaveJoint:
      return {};
    case Step.Promote:
      return { changePeerV2: { changes: promotion(operator, info) } };
    case Step.Remove:
      return { changePeer: { peer: remove, changeType: ConfChangeType.RemoveNode } };
    case Step.Transfer: {
      const successor = transferTo ?? successors(operator, info).find(mayLead);
      return successor === undefined ? {} : { transferLeader: { peer: successor } };
    }
  }
}

/**
 * The role changes that promote the new peer and demote the old one. If the old peer is the only voter, it is the
 * leader, so it is not demoted.
 */
function promotion({ add, remove }: Operator, { region: { peers } }: RegionInfo): ChangePeer[] {
  const promoted = { peer: add, changeType: ConfChangeType.AddNode };
  const old = peers.find(({ id }) => id === remove?.id);
  const staysVoter = old === undefined || isLearner(old) || isOnlyVoter(peers, old);
  return staysVoter ? [promoted] : [promoted, { peer: old, changeType: ConfChangeType.AddLearnerNode }];
}

/**
 * The candidates to take over the leadership from the peer that will be removed. The new peer comes first, because
 * `influenceOn` assumes that it becomes the leader.
 */
function successors({ add, remove }: Operator, info: RegionInfo): Peer[] {
  const voters = info.region.peers.filter(
    (peer) => peer.id !== remove?.id && !isPending(info, peer.id) && !isLearner(peer),
  );
  return [...voters.filter(({ id }) => id === add?.id), ...voters.filter(({ id }) => id !== add?.id)];
}

/** Whether the region has reached the operator's goal. */
export function isDone({ add, remove, transferTo }: Operator, info: RegionInfo): boolean {
  if (remove !== undefined) return !hasPeer(info.region, remove.id);
  if (add !== undefined)
    return info.region.peers.some((peer) => peer.id === add.id && !isLearner(peer)) && !isPending(info, add.id);
  return info.leader.id === transferTo?.id;
}

/**
 * Whether the operator is obsolete: the region's epoch shows a split or a membership change that the operator did not
 * make.
 */
export function isOvertaken(operator: Operator, info: RegionInfo): boolean {
  const { epoch } = operator;
  const { version, confVer } = info.region.regionEpoch!;
  return version !== epoch.version || !ownChanges(operator, info).includes(confVer - epoch.confVer);
}

/**
 * The possible numbers of membership changes that the operator itself has made, judging by the region's current peers.
 * Each change increments `confVer`.
 */
function ownChanges({ add, remove }: Operator, { region }: RegionInfo): number[] {
  const [added, old] = [add, remove].map((peer) => region.peers.find(({ id }) => id === peer?.id));
  const isRemoved = remove !== undefined && old === undefined;
  if (added === undefined) return [Number(isRemoved)];
  if (isLearner(added)) return [1];
  if (isJoint(region)) return [2];
  if (old !== undefined && isLearner(old)) return [3];
  if (isRemoved) return [2, 3, 4];
  // One change has added the new peer. With only two peers there may have been a second change: the old peer was the
  // only voter, and the new one was promoted without a joint configuration.
  return region.peers.length === 2 ? [1, 2] : [1];
}
