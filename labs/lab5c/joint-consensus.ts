// Part lab5c: write what throws NotImplemented, then run `npx typekv grade lab5c`. `npx typekv docs lab5c` opens the page.
/**
 * Part 5c, joint consensus: changes of several members, and members that do not vote (Raft, section 6; Raft thesis, sections 4.2.1 and 4.3).
 *
 * The earlier parts send, receive and record as before. They know only `state.members`: all nodes that receive the log. This part decides what a
 * majority is, and so who leads and what is committed.
 *
 * The host calls these functions only if `config.jointConsensus` is set. It fills in the `from` and `term` of all messages.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { ConfState, ConfChangeV2 } from '#kit/wire/raft';

/**
 * Commits the highest index that a majority has, if that entry has the leader's current term (Raft, section 5.4.2). It replaces `maybeCommit` of
 * part 2ab: the host calls it after each event of a leader, and lets nothing else move a leader's commit index.
 */
export function maybeCommitJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: maybeCommitJoint');
}

/**
 * Decides an election: this candidate becomes the leader if a majority has voted for it, and a follower that knows no leader if a majority is no
 * longer possible. The host calls it after each event of a candidate. `state.votes` has all answers so far, also those of learners.
 */
export function countVotesJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: countVotesJoint');
}

/**
 * Whether this node may start an election: it votes, and it has applied every change that it knows to be committed. It replaces `mayCampaign` of
 * part 3a, for the same reason: two configurations that follow each other have common majorities, others need not.
 */
export function mayCampaignJoint({ config, confState, log }: RaftState): boolean {
  throw new NotImplemented('lab5c: mayCampaignJoint');
}

/**
 * Appends an entry for `change` to the leader's log, with `propose`, and remembers its index in `pendingConfIndex`. The entry has the type
 * `EntryConfChangeV2`, and its data is the encoded change. The configuration does not change yet.
 *
 * @returns the index and term of the entry
 * @throws TypeKVError `NotLeader` if this node is not the leader, or is transferring its leadership
 * @throws TypeKVError `ConfChangeRefused` if an earlier change may not be applied yet (`pendingConfIndex` is above the applied index), or if
 *   `changeConfiguration` refuses the change. Nothing is appended
 */
export function proposeConfChangeV2(state: RaftState, change: ConfChangeV2): { index: number; term: number } {
  throw new NotImplemented('lab5c: proposeConfChangeV2');
}

/**
 * The host applies the entry of `change`: the configuration of this node changes, and `members` with it. The host calls `advance` for the entry
 * afterwards.
 *
 * A leader also
 *
 * - starts the progress of each new member: match 0, next after the last entry, probing, and active, so that the next quorum check does not count
 *   it as lost;
 * - deletes the progress of each node that is no member any more;
 * - ends a transfer to a node that does not vote any more;
 * - if it does not vote any more itself, sends the members a last heartbeat with the commit index, so that they learn of the change, and becomes a
 *   follower that knows no leader. In a joint configuration, a leader that votes only in the old one still leads (Raft, section 6).
 */
export function applyConfChangeV2(state: RaftState, change: ConfChangeV2): void {
  throw new NotImplemented('lab5c: applyConfChangeV2');
}

/**
 * Leaves a joint configuration that has `autoLeave`: proposes the change that leaves it. The host calls this on a leader after each event.
 *
 * It does nothing while a transfer is in progress, or while an earlier change may not be applied yet. So it proposes once, and a new leader proposes
 * again if its predecessor could not.
 */
export function maybeLeaveJoint(state: RaftState): void {
  throw new NotImplemented('lab5c: maybeLeaveJoint');
}

/** The members and the configuration for a snapshot of the data as of the applied index. The host calls it for each snapshot that is sent. */
export function saveConfState({ members, confState }: RaftState): ConfState {
  throw new NotImplemented('lab5c: saveConfState');
}

/**
 * This node's state was replaced by a snapshot (`restore` of part 2c). Restores the configuration and the members from it. A snapshot of a node
 * without this part has no `v2`: all `nodes` vote.
 */
export function restoreConfState(state: RaftState, { nodes, v2 }: ConfState): void {
  throw new NotImplemented('lab5c: restoreConfState');
}
