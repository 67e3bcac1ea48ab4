import { handleSnapshot, sendSnapshots } from '#labs/lab2c/raft-snapshot';
import { applyConfChange, mayCampaign } from '#labs/lab3a/membership';
import type { RaftState } from '#kit/raft/state';
import type { ConfChange, Message } from '#kit/wire/raft';

import { JOINT_QUORUM } from './joint/joint-consensus';

/**
 * Who decides what a majority is. `RaftNode` calls each of these functions at its point of an event. The actions call
 * the parts.
 */
export interface Quorum {
  /** Whether the node may start an election. Without membership changes, `campaign` itself checks all that matters. */
  mayCampaign(state: RaftState): boolean;
  /** Whether the node may follow the order of a leader to start an election. */
  mayTakeOver(state: RaftState): boolean;
  isVoter(state: RaftState, member: number): boolean;
  /** The node handles an event, in which an election or a round of pre-votes may end. */
  deciding(state: RaftState, act: () => void): void;
  /** The node handles an event that may move the commit index. */
  committing<Result>(state: RaftState, act: () => Result): Result;
  /** The node handles a message of any term. */
  receiving(state: RaftState, message: Message, handle: () => void): void;
  /** The node records an answer that counts for a majority. */
  recording(state: RaftState, act: () => void): void;
  /** The node confirms reads. */
  confirming(state: RaftState, act: () => void): void;
  /** Called before each tick of a leader. */
  prepareTick(state: RaftState): void;
  handleSnapshot(state: RaftState, message: Message): void;
  sendSnapshots(state: RaftState): void;
  applyConfChange(state: RaftState, change: ConfChange): void;
  /** Called after each event. */
  settle(state: RaftState): void;
}

/** The earlier parts count one majority of all members. */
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
