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
 * Commits the highest index that a majority has, if that entry has the leader's
 * current term (Raft, section 5.4.2). It replaces lab2a's `maybeCommit`: the
 * host calls it after each event of a leader, and lets nothing else move a
 * leader's commit index.
 */
export function maybeCommitJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: maybeCommitJoint');
}

/**
 * Decides an election: this candidate becomes the leader if a majority has
 * voted for it, and a follower that knows no leader if a majority is no longer
 * possible. The host calls it after each event of a candidate. `state.votes`
 * has all answers so far, including those of learners.
 */
export function countVotesJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: countVotesJoint');
}

/**
 * Returns whether this node may start an election: it is a voter, and it has
 * applied every change that it knows to be committed. It replaces lab3a's
 * `mayCampaign`, and has the same reason: the majorities of two consecutive
 * configurations overlap, but those of others may not.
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
 * yet. A refusal appends nothing.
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
 * Applies `change` to `confState`, and updates `members` to match. The host
 * calls it when it applies the entry of `change`, and calls `advance` for the
 * entry afterwards.
 *
 * A leader treats added and removed members as in lab3a, and keeps the progress
 * of all others. A transfer ends exactly if its target no longer votes. A
 * leader that no longer votes, in either group, sends the members a last
 * heartbeat and becomes a follower that knows no leader (Raft, section 6).
 */
export function applyConfChangeV2(
  state: RaftState,
  change: ConfChangeV2,
): void {
  throw new NotImplemented('lab5c: applyConfChangeV2');
}

/**
 * Proposes to leave a joint configuration that has `autoLeave`: once, and as
 * soon as the leader can accept a change. A new leader does so if its
 * predecessor could not. The host calls this on a leader after each event.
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
 * Sets `confState` and `members` from a snapshot. The host calls it after lab2c
 * has restored this node's log from that snapshot. A snapshot from a node
 * without this part has no `v2`, and then all its `nodes` vote (see
 * `newConfState` in `#kit/raft/conf-state`).
 */
export function restoreConfState(
  state: RaftState,
  { nodes, v2 }: ConfState,
): void {
  throw new NotImplemented('lab5c: restoreConfState');
}
