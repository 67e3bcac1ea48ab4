/**
 * Lets part 5c decide what a majority is. The earlier parts count one majority of all members, and act on it at once.
 * So this host lets them record what they have learned, and prevents or undoes their decision.
 */
import { becomeFollower, campaign } from '#labs/lab2a/election';
import { termAt } from '#labs/lab2a/log';
import { handleSnapshot, sendSnapshots } from '#labs/lab2c/raft-snapshot';
import { hasMajority, isVoter } from '#labs/lab5c/configuration';
import {
  applyConfChangeV2,
  countVotesJoint,
  maybeCommitJoint,
  mayCampaignJoint,
  maybeLeaveJoint,
  restoreConfState,
  saveConfState,
} from '#labs/lab5c/joint-consensus';
import type { RaftState } from '#kit/raft/state';
import { type ConfChange, ConfChangeTransition, type Message, MessageType } from '#kit/wire/raft';

import { learnCommitted } from '#cluster/raft/learn-committed';

/** The `Quorum` of a node with `jointConsensus`. */
export const JOINT_QUORUM = {
  mayCampaign: (state: RaftState): boolean => mayCampaignJoint(state),
  mayTakeOver: (state: RaftState): boolean => mayCampaignJoint(state),
  isVoter: ({ confState }: RaftState, member: number): boolean => isVoter(confState, member),
  deciding,
  committing,
  receiving: tellingCommitted,
  recording: recordAnswer,
  confirming,
  prepareTick: prepareQuorumCheck,
  handleSnapshot: handleSnapshotJoint,
  sendSnapshots: sendSnapshotsJoint,
  applyConfChange: (state: RaftState, change: ConfChange): void =>
    applyConfChangeV2(state, { transition: ConfChangeTransition.Auto, changes: [change], context: change.context }),
  settle: leaveJoint,
};

/**
 * An earlier part handles an answer: a vote, a pre-vote, or the response to a heartbeat. It may count a majority of all
 * members itself. We add phantom members so that its count never succeeds, and the joint quorum decides instead.
 */
function recordAnswer(state: RaftState, record: () => void): void {
  const { members } = state;
  state.members = [...members, ...members.map((id) => -id)];
  record();
  state.members = members;
}

/**
 * The node handles a message. If it does not vote any more, its refusals of votes name its last applied entry, and
 * their receivers commit up to there.
 *
 * Otherwise a group can stop forever. A leader applies the change that removes it, and its last heartbeats are lost.
 * The others still need its vote. It refuses, because its log is longer, and it never campaigns. (In raft-rs, votes
 * carry the commit index for the same reason.)
 */
function tellingCommitted(state: RaftState, message: Message, handle: () => void): void {
  const { config, log, messages } = state;
  const { length } = messages;
  // What is committed does not depend on the term of the message.
  if (isRefusal(message)) learnCommitted(state, { index: message.commit, term: message.logTerm });
  handle();
  const refusal = state.messages.slice(length).find(isRefusal);
  if (refusal === undefined || isVoter(state.confState, config.id)) return;
  refusal.commit = log.applied;
  refusal.logTerm = termAt(log, log.applied) ?? 0;
}

function isRefusal({ msgType, reject }: Message): boolean {
  return reject && (msgType === MessageType.MsgRequestVoteResponse || msgType === MessageType.MsgPreVoteResp);
}

/** The node handles an event. An election may end, or a round of pre-votes. */
function deciding(state: RaftState, act: () => void): void {
  const { preVoteRound, preVotes } = state;
  const { size } = preVotes;
  act();
  const hasMorePreVotes = state.preVoteRound !== preVoteRound || state.preVotes.size > size;
  if (hasMorePreVotes && state.role === 'follower') countPreVotes(state);
  // It has learned of a change since its election began, which may have removed it.
  if (state.role === 'candidate' && !mayCampaignJoint(state)) becomeFollower(state, state.term, 0);
  if (state.role === 'candidate') countVotesJoint(state);
}

function countPreVotes(state: RaftState): void {
  if (hasMajority(state.confState, (node) => state.preVotes.has(node)) && mayCampaignJoint(state)) campaign(state);
}

/**
 * The node handles an event. If it leads afterwards, only part 5c has moved its commit index, and the messages have
 * that index.
 */
function committing<Result>(state: RaftState, act: () => Result): Result {
  const { committed } = state.log;
  const { length } = state.messages;
  const result = act();
  if (state.role !== 'leader') return result;
  const hasMoved = state.log.committed > committed;
  state.log.committed = committed;
  maybeCommitJoint(state);
  // lab2a may announce its new commit index at once. If we have undone the move, each response would cause the same
  // move and announcement again.
  if (hasMoved && state.log.committed === committed)
    state.messages.push(...state.messages.splice(length).filter((message) => !isEmptyAppend(message)));
  for (const message of state.messages.slice(length))
    message.commit =
      message.msgType === MessageType.MsgAppend ? state.log.committed : Math.min(message.commit, state.log.committed);
  return result;
}

function isEmptyAppend({ msgType, entries }: Message): boolean {
  return msgType === MessageType.MsgAppend && entries.length === 0;
}

/**
 * The next tick of a leader may check its quorum. It counts all members as active if a majority is, and otherwise none.
 */
function prepareQuorumCheck({ config, electionElapsed, progress, confState }: RaftState): void {
  if (electionElapsed + 1 < config.electionTicks) return;
  const isActive = hasMajority(confState, (node) => node === config.id || progress.get(node)?.active === true);
  for (const ofMember of progress.values()) ofMember.active = isActive;
}

/**
 * Confirms reads without the log. lab5b counts one majority of all members. So while a round is in flight, we show it
 * the answers of all members if the voters have a majority, and otherwise none. A new round is recognized by its
 * number: lab5b may replace the set of answers, or clear it.
 */
function confirming(state: RaftState, act: () => void): void {
  const { reads, confState, members } = state;
  const { answered, round } = reads;
  const isConfirmed = (): boolean =>
    reads.confirming.length > 0 && hasMajority(confState, (node) => reads.answered.has(node));
  if (reads.confirming.length > 0) reads.answered = new Set(isConfirmed() ? members : []);
  act();
  if (reads.round === round) {
    if (reads.confirming.length > 0) reads.answered = answered;
  } else if (isConfirmed()) {
    // The leader is the only voter, so the new round needs no answer.
    confirming(state, act);
  }
}

/** The node handles a snapshot. If it replaces the log, it also replaces the configuration. */
function handleSnapshotJoint(state: RaftState, message: Message): void {
  const { pendingSnapshot: before } = state;
  handleSnapshot(state, message);
  const { pendingSnapshot } = state;
  if (pendingSnapshot !== undefined && pendingSnapshot !== before)
    restoreConfState(state, pendingSnapshot.metadata!.confState!);
}

/** Sends snapshots as part 2c does. They have the configuration, too. */
function sendSnapshotsJoint(state: RaftState): void {
  const { length } = state.messages;
  sendSnapshots(state);
  for (const { snapshot } of state.messages.slice(length)) snapshot!.metadata!.confState = saveConfState(state);
}

/** A leader leaves a joint configuration by itself, as soon as it can. */
function leaveJoint(state: RaftState): void {
  if (state.role === 'leader') committing(state, () => maybeLeaveJoint(state));
}
