import { handleSnapshot, sendSnapshots } from '#labs/lab2c/raft-snapshot';
import { applyConfChange, mayCampaign } from '#labs/lab3a/membership';
import type { RaftState } from '#kit/raft/state';
import type { ConfChange, Message } from '#kit/wire/raft';

import { JOINT_QUORUM } from './joint/joint-consensus';

/**
 * Hooks for the places where Raft needs a quorum. `RaftNode` calls the lab code through them. For a simple majority
 * they just run that code. With joint consensus (lab5c), the adapter in `joint/` implements them, and corrects the
 * majority decisions of the earlier labs.
 */
export interface Quorum {
  /**
   * Whether the node may start an election. Always true if membership changes are off, because each node then stays
   * a member.
   */
  mayCampaign(state: RaftState): boolean;
  /** Whether the node may start an election on `MsgTimeoutNow`. */
  mayTakeOver(state: RaftState): boolean;
  isVoter(state: RaftState, member: number): boolean;
  /**
   * Runs `act`, an event that can decide an election or a round of pre-votes. With joint consensus, the hook then
   * counts the votes itself.
   */
  deciding(state: RaftState, act: () => void): void;
  /** Runs `act`, an event that can move the commit index. With joint consensus, the hook then recomputes that index. */
  committing<Result>(state: RaftState, act: () => Result): Result;
  /**
   * Runs `handle`, which checks the term of `message` and handles it. With joint consensus, the hook also exchanges
   * commit indexes through rejected votes.
   */
  receiving(state: RaftState, message: Message, handle: () => void): void;
  /**
   * Runs `act`, which records a vote, a pre-vote or a heartbeat response. With joint consensus, the hook keeps `act`
   * from deciding by a simple majority.
   */
  recording(state: RaftState, act: () => void): void;
  /**
   * Runs `act`, which confirms ReadIndex reads. With joint consensus, the hook lets it confirm them only if the joint
   * quorum has answered.
   */
  confirming(state: RaftState, act: () => void): void;
  /**
   * Called before each tick of a leader. With joint consensus, it makes the leader's quorum check use the joint quorum.
   */
  prepareTick(state: RaftState): void;
  handleSnapshot(state: RaftState, message: Message): void;
  sendSnapshots(state: RaftState): void;
  applyConfChange(state: RaftState, change: ConfChange): void;
  /** Called after each event. With joint consensus, it lets a leader leave a joint configuration as soon as it can. */
  settle(state: RaftState): void;
}

/** Without lab5c, the parts count a majority of all members themselves. */
const ONE_MAJORITY: Quorum = {
  mayCampaign: (state) => !state.config.changesMembers || mayCampaign(state),
  mayTakeOver: ({ config }) => config.changesMembers,
  isVoter: () => true,
  deciding: (_, act) => act(),
  committing: (_, act) => act(),
  receiving: (_state, _message, handle) => handle(),
  recording: (_, act) => act(),
  confirming: (_, act) => act(),
  prepareTick: () => undefined,
  handleSnapshot: (state, message) => handleSnapshot(state, message),
  sendSnapshots: (state) => sendSnapshots(state),
  applyConfChange: (state, change) => applyConfChange(state, change),
  settle: () => undefined,
};

export function quorumOf({ config }: RaftState): Quorum {
  return config.jointConsensus ? JOINT_QUORUM : ONE_MAJORITY;
}
