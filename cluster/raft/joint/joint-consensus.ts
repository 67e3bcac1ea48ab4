/**
 * The adapter that lets lab5c decide what a quorum is (decision 11 in `docs/decisions`).
 *
 * lab2a, lab5a and lab5b count a simple majority of `state.members`, and act on the result at once. That is wrong with
 * learners, and in a joint configuration. Students have already written these parts, so we cannot change them. Instead,
 * this file manipulates the state around each call:
 *
 * | the part would | the adapter | function |
 * | --- | --- | --- |
 * | win an election or a pre-vote | adds phantom members, so that the count fails | `recordAnswer` |
 * | move the commit index | rolls the index back | `committing` |
 * | check that a quorum is active | forges the `active` flags | `prepareQuorumCheck` |
 * | confirm a read | replaces the set of answers | `confirming` |
 *
 * The parts still record votes and match indexes. lab5c then makes the real decision from these records. All of this
 * happens within one synchronous call of `RaftNode`, so no message and no ready contains a false decision.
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
import { ascending } from '#kit/raft/conf-state';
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
 * Lets a part record an answer: a vote, a pre-vote, or the response to a heartbeat. The part would then count a
 * majority of all members. We add one phantom member with a negative id per real member, so that its count never
 * succeeds. The joint quorum decides afterwards (`deciding`, `confirming`).
 */
function recordAnswer(state: RaftState, record: () => void): void {
  const { members } = state;
  state.members = ascending([...members, ...members.map((id) => -id)]);
  record();
  state.members = members;
}

/**
 * Handles a message, and exchanges commit indexes through rejected votes. A node that is no longer a voter puts its
 * last applied entry into each rejection, and the receiver commits up to that entry.
 *
 * Without this, a group can stop forever. A leader applies the change that removes it, and its last heartbeats are
 * lost. The others do not know that the change is committed, so they still need its vote. It rejects them, because its
 * log is longer, and it never campaigns itself. (In raft-rs, votes carry the commit index for the same reason.)
 */
function tellingCommitted(state: RaftState, message: Message, handle: () => void): void {
  const { config, log, messages } = state;
  const { length } = messages;
  // A committed entry stays committed, so even a message of an old term counts.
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

/** Runs an event, and then lets lab5c count the pre-votes and the votes that the parts have recorded. */
function deciding(state: RaftState, act: () => void): void {
  const { preVoteRound, preVotes } = state;
  const { size } = preVotes;
  act();
  const hasMorePreVotes = state.preVoteRound !== preVoteRound || state.preVotes.size > size;
  if (hasMorePreVotes && state.role === 'follower') countPreVotes(state);
  // A candidate can learn during its election that a committed membership change has removed it. It then steps down.
  if (state.role === 'candidate' && !mayCampaignJoint(state)) becomeFollower(state, state.term, 0);
  if (state.role === 'candidate') countVotesJoint(state);
}

function countPreVotes(state: RaftState): void {
  if (hasMajority(state.confState, (node) => state.preVotes.has(node)) && mayCampaignJoint(state)) campaign(state);
}

/**
 * Runs an event that can move the commit index of a leader. lab2a moves the index when a majority of all members has an
 * entry, which may be too soon. We roll that move back, let lab5c compute the index, and correct it in the messages
 * that the event has produced.
 */
function committing<Result>(state: RaftState, act: () => Result): Result {
  const { committed } = state.log;
  const { length } = state.messages;
  const result = act();
  if (state.role !== 'leader') return result;
  const hasMoved = state.log.committed > committed;
  state.log.committed = committed;
  maybeCommitJoint(state);
  // lab2a may announce a new commit index at once, with empty appends. If we have undone its change of the commit
  // index, we drop these appends. Otherwise each response to them would make lab2a advance and announce the index
  // again, forever.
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
 * Called before a tick in which lab2a may run its quorum check, which counts the `active` flags of all members. We
 * forge the flags: all are set if the joint quorum is active, and none otherwise. lab2a clears them after the check.
 */
function prepareQuorumCheck({ config, electionElapsed, progress, confState }: RaftState): void {
  if (electionElapsed + 1 < config.electionTicks) return;
  const isActive = hasMajority(confState, (node) => node === config.id || progress.get(node)?.active === true);
  for (const ofMember of progress.values()) ofMember.active = isActive;
}

/**
 * Lets lab5b confirm reads. lab5b counts a majority of all members among the answers to its round. So for the time of
 * the call we replace the answers: with all members if the joint quorum has answered, and otherwise with none. The real
 * answers are restored unless lab5b has started a new round, which we recognize by its number.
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

/**
 * Handles a snapshot with lab2c, which knows no roles. If the snapshot replaces the log, lab5c restores its
 * configuration.
 */
function handleSnapshotJoint(state: RaftState, message: Message): void {
  const { pendingSnapshot: before } = state;
  handleSnapshot(state, message);
  const { pendingSnapshot } = state;
  if (pendingSnapshot !== undefined && pendingSnapshot !== before)
    restoreConfState(state, pendingSnapshot.metadata!.confState!);
}

/** Sends snapshots with lab2c, and adds the full configuration to their metadata. */
function sendSnapshotsJoint(state: RaftState): void {
  const { length } = state.messages;
  sendSnapshots(state);
  for (const { snapshot } of state.messages.slice(length)) snapshot!.metadata!.confState = saveConfState(state);
}

/** A leader leaves a joint configuration by itself, as soon as it can. */
function leaveJoint(state: RaftState): void {
  if (state.role === 'leader') committing(state, () => maybeLeaveJoint(state));
}
