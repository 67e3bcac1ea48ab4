import { handleSnapshot, sendSnapshots } from '#labs/lab2c/raft-snapshot';
import { applyConfChange, mayCampaign } from '#labs/lab3a/membership';
import type { RaftState } from '#kit/raft/state';
import type { ConfChange, Message } from '#kit/wire/raft';

import { JOINT_QUORUM } from './joint/joint-consensus';

/**
 * The points at which a quorum matters. `RaftNode` wraps its calls of the parts in these hooks. They do nothing special
 * for a simple majority; with lab5c they are the adapter in `joint/`.
 */
export interface Quorum {
  /** Whether the node may start an election. Without membership changes, `campaign` itself checks all that matters. */
  mayCampaign(state: RaftState): boolean;
  /** Whether the node may start an election on `MsgTimeoutNow`. */
  mayTakeOver(state: RaftState): boolean;
  isVoter(state: RaftState, member: number): boolean;
  /** Wraps an event that can decide an election or a round of pre-votes. */
  deciding(state: RaftState, act: () => void): void;
  /** Wraps an event that can move the commit index. */
  committing<Result>(state: RaftState, act: () => Result): Result;
  /** Wraps the handling of a message, before its term is checked. */
  receiving(state: RaftState, message: Message, handle: () => void): void;
  /** Wraps the recording of a vote, a pre-vote or a heartbeat response. */
  recording(state: RaftState, act: () => void): void;
  /** Wraps the confirmation of reads without the log. */
  confirming(state: RaftState, act: () => void): void;
  /** Called before each tick of a leader. */
  prepareTick(state: RaftState): void;
  handleSnapshot(state: RaftState, message: Message): void;
  sendSnapshots(state: RaftState): void;
  applyConfChange(state: RaftState, change: ConfChange): void;
  /** Called after each event. */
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
