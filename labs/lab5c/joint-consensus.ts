// Part lab5c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5c`. `npx typekv docs lab5c` opens the lesson.
/**
 * Part 5c, joint consensus: changes of several members, and members that do not
 * vote (Raft, section 6; Raft thesis, sections 4.2.1 and 4.3).
 *
 * The earlier parts send, receive and record as before. They know only
 * `state.members`: all nodes that receive the log. This part decides what a
 * majority is, and so who leads and what is committed.
 *
 * The host calls these functions only if `config.jointConsensus` is set. It
 * fills in the `from` and `term` of all messages.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { ConfState, ConfChangeV2 } from '#kit/wire/raft';

/**
 * Commits all that lab2a's rule for commits allows (Raft, section 5.4.2), with
 * the majorities of `state.confState`. It replaces `maybeCommit`: the host
 * calls it after each event of a leader, and lets nothing else move a leader's
 * commit index.
 */
export function maybeCommitJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: maybeCommitJoint');
}

/**
 * Ends this candidate's election as soon as its result is certain. A winner
 * leads, and a loser is a follower that knows no leader. The host calls it
 * after each event of a candidate. `state.votes` has all answers so far,
 * including those of learners.
 */
export function countVotesJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: countVotesJoint');
}

/**
 * Returns whether this node may start an election. It replaces lab3a's
 * `mayCampaign`. A node without a vote must never lead. Nor may a node campaign
 * with a configuration that it knows to be outdated: the majorities of two
 * consecutive configurations overlap, but those of others may not. Nothing else
 * delays an election.
 */
export function mayCampaignJoint({
  config,
  confState,
  log,
}: RaftState): boolean {
  throw new NotImplemented('lab5c: mayCampaignJoint');
}

/**
 * Appends an `EntryConfChangeV2` to the leader's log, whose data is
 * `ConfChangeV2.encode(change).finish()`. The configuration does not change
 * yet. As in lab3a, `pendingConfIndex` is afterwards the index of this entry. A
 * refusal changes nothing.
 *
 * @returns the index and term of the entry
 * @throws TypeKVError `NotLeader` if this node is not the leader, or is
 *   transferring its leadership
 * @throws TypeKVError `ConfChangeRefused` if an entry that could be an earlier
 *   change is not applied yet, or if `changeConfiguration` refuses the change
 */
export function proposeConfChangeV2(
  state: RaftState,
  change: ConfChangeV2,
): { index: number; term: number } {
  throw new NotImplemented('lab5c: proposeConfChangeV2');
}

/**
 * Makes the configuration after `change` this node's own, in `confState` and
 * `members`. The host calls it when it applies the entry of `change`, and calls
 * `advance` for the entry afterwards.
 *
 * A leader treats added and removed members as in lab3a, and forgets nothing
 * about the others. Only a voter can lead, or be the target of a transfer
 * (Raft, section 6). So a leader that has lost its vote ends as a follower that
 * knows no leader, after a last heartbeat has told the members that the change
 * is committed.
 */
export function applyConfChangeV2(
  state: RaftState,
  change: ConfChangeV2,
): void {
  throw new NotImplemented('lab5c: applyConfChangeV2');
}

/**
 * Makes sure that a joint configuration with `autoLeave` ends, whichever leader
 * has entered it. The change that leaves it is proposed once, as soon as the
 * leader can accept a change. The host calls this on a leader after each event,
 * also during a transfer, and expects no error.
 */
export function maybeLeaveJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: maybeLeaveJoint');
}

/**
 * Returns the members (`nodes`) and the configuration (`v2`) for a snapshot of
 * the data as of the applied index. The host calls it for each snapshot that is
 * sent.
 */
export function saveConfState({ members, confState }: RaftState): ConfState {
  throw new NotImplemented('lab5c: saveConfState');
}

/**
 * Makes the configuration of a snapshot this node's own, in `confState` and
 * `members`. The host calls it after lab2c has restored this node's log from
 * that snapshot. A snapshot from a node without this part has no `v2`, and then
 * all its `nodes` vote.
 */
export function restoreConfState(
  state: RaftState,
  { nodes, v2 }: ConfState,
): void {
  throw new NotImplemented('lab5c: restoreConfState');
}
