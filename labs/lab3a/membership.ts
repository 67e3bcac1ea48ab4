// Part lab3a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3a`. `npx typekv docs lab3a` opens the lesson.
/**
 * Part 3a: membership changes (Raft, section 6; Raft thesis, chapter 4).
 * Members are added and removed one at a time, so a majority of the old members
 * and a majority of the new ones always have a member in common.
 *
 * A change is an entry of the log (`EntryConfChange`). Its data is a command of
 * the host; Raft does not read it. A change takes effect on a node when the
 * node applies its entry, as in etcd's raft: the host then calls
 * `applyConfChange`.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { ConfChange, Message } from '#kit/wire/raft';

/**
 * Appends an `EntryConfChange` for `change` to the leader's log. The members do
 * not change yet. A refusal appends nothing, sends nothing, and delays no later
 * change.
 *
 * @param data the command of the host; becomes the data of the entry
 * @returns the index and term of the entry
 * @throws TypeKVError `NotLeader` if this node is not the leader, or is
 *   transferring its leadership, whatever the change is
 * @throws TypeKVError `ConfChangeRefused`, with the reason as its message, if
 *   an entry that could be an earlier change is not applied yet, or if the
 *   change has no effect, removes the last member, or removes the leader of a
 *   group of two
 */
export function proposeConfChange(
  state: RaftState,
  change: ConfChange,
  data: Uint8Array,
): { index: number; term: number } {
  throw new NotImplemented('lab3a: proposeConfChange');
}

/**
 * Changes the members of this node. The host calls it when it applies the entry
 * of `change`, and calls `advance` for the entry afterwards. A change that was
 * applied before changes nothing. `members` stays ascending.
 *
 * An added member counts for no entry that it has not acknowledged. A leader
 * probes it, and counts it as active in the next quorum check.
 *
 * A removed member is sent nothing, counts for nothing, and is no longer the
 * target of a transfer. On return, a leader has committed what a majority of
 * the remaining members holds. A leader that removes itself sends the others a
 * last heartbeat in its term, and ends as a follower that knows no leader.
 */
export function applyConfChange(state: RaftState, change: ConfChange): void {
  throw new NotImplemented('lab3a: applyConfChange');
}

/**
 * Prepares a new leader: it accepts no change until it has applied the log with
 * which it was elected, because any of these entries could be a change of an
 * earlier leader. The host calls this when a node has become leader, before the
 * no-op of its term.
 */
export function startTerm(state: RaftState): void {
  throw new NotImplemented('lab3a: startTerm');
}

/**
 * Whether this node may start an election: it is a member, and it has applied
 * every change that it knows to be committed. Nothing else delays an election.
 *
 * The host asks before `campaign`, and before each tick of a follower or
 * candidate. If the answer is no, it calls `tickWithoutCampaign` instead of
 * `tickElection`.
 */
export function mayCampaign({ config, members, log }: RaftState): boolean {
  throw new NotImplemented('lab3a: mayCampaign');
}

/**
 * One tick of a node that may not campaign. When the election timeout has
 * elapsed, the node no longer knows a leader, and the timer restarts.
 */
export function tickWithoutCampaign(state: RaftState): void {
  throw new NotImplemented('lab3a: tickWithoutCampaign');
}

/**
 * Whether `message` is a vote request of a non-member that would disturb a
 * working leader (Raft thesis, section 4.2.3). Such a request gets no response,
 * and causes no new term. The host asks for each message, before `checkTerm`.
 *
 * A node has a working leader if it leads, or if it knows a leader and its
 * election timer restarted less than `electionTicks` ticks ago.
 */
export function ignoresVoteRequest(
  state: RaftState,
  message: Message,
): boolean {
  throw new NotImplemented('lab3a: ignoresVoteRequest');
}
