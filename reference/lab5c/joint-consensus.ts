/**
 * Part 5c, joint consensus: changes of several members, and members that do not vote (Raft, section
 * 6; Raft thesis, sections 4.2.1 and 4.3).
 *
 * The earlier parts send, receive and record as before. They know only `state.members`: all nodes
 * that receive the log. This part decides what a majority is, and so who leads and what is
 * committed.
 *
 * The host calls these functions only if `config.jointConsensus` is set. It fills in the `from` and
 * `term` of all messages.
 */
import { becomeFollower, becomeLeader, broadcastHeartbeat } from '#labs/lab2a/election';
import { commitTo, entriesBetween, lastIndex, termAt } from '#labs/lab2a/log';
import { propose } from '#labs/lab2a/replication';
import { TypeKVError } from '#kit/errors';
import { newConfState } from '#kit/raft/conf-state';
import type { RaftState } from '#kit/raft/state';
import { type ConfState, ConfChangeTransition, ConfChangeV2, EntryType } from '#kit/wire/raft';

import { changeConfiguration, hasMajority, isVoter, membersOf } from './configuration';

/**
 * Commits the highest index that a majority has, if that entry has the leader's current term (Raft,
 * section 5.4.2). It replaces lab2a's `maybeCommit`: the host calls it after each event of a
 * leader, and lets nothing else move a leader's commit index.
 *
 * @hint
 * The index is the match of some member. For each match, ask `hasMajority` whether enough nodes
 * have reached it.
 */
export function maybeCommitJoint(state: RaftState): void {
  const { confState, progress, log } = state;
  const matchOf = (node: number): number => progress.get(node)?.match ?? 0;
  const indexes = membersOf(confState).map(matchOf);
  const onMajority = Math.max(
    ...indexes.filter((index) => hasMajority(confState, (node) => matchOf(node) >= index)),
  );
  if (termAt(log, onMajority) === state.term) commitTo(log, onMajority);
}

/**
 * Decides an election: this candidate becomes the leader if a majority has voted for it, and a
 * follower that knows no leader if a majority is no longer possible. The host calls it after each
 * event of a candidate. `state.votes` has all answers so far, including those of learners.
 *
 * @hint
 * A majority is still possible as long as the nodes that have not voted no form a majority.
 */
export function countVotesJoint(state: RaftState): void {
  const { confState, votes, term } = state;
  if (hasMajority(confState, (node) => votes.get(node) === true)) {
    becomeLeader(state);
  } else if (!hasMajority(confState, (node) => votes.get(node) !== false)) {
    becomeFollower(state, term, 0);
  }
}

/**
 * Returns whether this node may start an election: it is a voter, and it has applied every change
 * that it knows to be committed. It replaces lab3a's `mayCampaign`, and has the same reason: the
 * majorities of two consecutive configurations overlap, but those of others may not.
 */
export function mayCampaignJoint({ config, confState, log }: RaftState): boolean {
  const waiting = entriesBetween(log, log.applied, log.committed);
  return (
    isVoter(confState, config.id) &&
    waiting.every(({ entryType }) => entryType === EntryType.EntryNormal)
  );
}

/**
 * Appends an `EntryConfChangeV2` to the leader's log, whose data is
 * `ConfChangeV2.encode(change).finish()`. The configuration does not change yet. A refusal appends
 * nothing.
 *
 * @returns the index and term of the entry
 * @throws TypeKVError `NotLeader` if this node is not the leader, or is transferring its leadership
 * @throws TypeKVError `ConfChangeRefused` if an entry that could be an earlier change is not
 *   applied yet, or if `changeConfiguration` refuses the change
 *
 * @hint
 * As in lab3a, let `propose` throw `NotLeader`, compare `pendingConfIndex` with the applied index,
 * and set it to the new entry's index. Call `changeConfiguration` to try the change, and drop its
 * result.
 */
export function proposeConfChangeV2(
  state: RaftState,
  change: ConfChangeV2,
): { index: number; term: number } {
  // Otherwise `propose` refuses. Only a leader knows whether a change is possible.
  if (state.role === 'leader' && state.transferTarget === 0) checkChange(state, change);
  const entry = propose(state, ConfChangeV2.encode(change).finish(), EntryType.EntryConfChangeV2);
  state.pendingConfIndex = entry.index;
  return entry;
}

function checkChange({ pendingConfIndex, log, confState }: RaftState, change: ConfChangeV2): void {
  if (pendingConfIndex > log.applied) {
    const message =
      `entry ${pendingConfIndex} may be an earlier change, ` +
      `and only entries up to ${log.applied} are applied: try again later`;
    throw new TypeKVError('ConfChangeRefused', message);
  }
  changeConfiguration(confState, change);
}

/**
 * Applies `change` to `confState`, and updates `members` to match. The host calls it when it
 * applies the entry of `change`, and calls `advance` for the entry afterwards.
 *
 * A leader treats added and removed members as in lab3a, and keeps the progress of all others. A
 * transfer ends exactly if its target no longer votes. A leader that no longer votes, in either
 * group, sends the members a last heartbeat and becomes a follower that knows no leader (Raft,
 * section 6).
 *
 * @hint
 * On a leader, first delete the progress of former members. Give each new member this progress:
 * match 0, next after the last entry, probing, and active. Then check the target, and this node,
 * with `isVoter`. Call `broadcastHeartbeat` before `becomeFollower`, which discards the progress.
 */
export function applyConfChangeV2(state: RaftState, change: ConfChangeV2): void {
  state.confState = changeConfiguration(state.confState, change);
  state.members = membersOf(state.confState);
  if (state.role === 'leader') changeProgress(state);
}

function changeProgress(state: RaftState): void {
  const { config, confState, members, progress, log, transferTarget } = state;
  for (const id of [...progress.keys()]) if (!members.includes(id)) progress.delete(id);
  for (const id of members) {
    if (!progress.has(id)) {
      progress.set(id, {
        match: 0,
        next: lastIndex(log) + 1,
        probing: true,
        inflight: [],
        active: true,
      });
    }
  }
  if (!isVoter(confState, transferTarget)) state.transferTarget = 0;
  if (isVoter(confState, config.id)) return;
  broadcastHeartbeat(state);
  becomeFollower(state, state.term, 0);
}

/**
 * Proposes to leave a joint configuration that has `autoLeave`: once, and as soon as the leader can
 * accept a change. A new leader does so if its predecessor could not. The host calls this on a
 * leader after each event.
 *
 * @hint
 * Do nothing during a transfer, or while `pendingConfIndex` is above the applied index. Otherwise
 * call `proposeConfChangeV2` with no changes and the transition `Auto`.
 */
export function maybeLeaveJoint(state: RaftState): void {
  const { confState, transferTarget, pendingConfIndex, log } = state;
  if (!confState.autoLeave || transferTarget !== 0 || pendingConfIndex > log.applied) return;
  proposeConfChangeV2(state, {
    transition: ConfChangeTransition.Auto,
    changes: [],
    context: new Uint8Array(0),
  });
}

/**
 * Returns the members (`nodes`) and the configuration (`v2`) for a snapshot of the data as of the
 * applied index. The host calls it for each snapshot that is sent.
 */
export function saveConfState({ members, confState }: RaftState): ConfState {
  return { nodes: [...members], v2: confState };
}

/**
 * Sets `confState` and `members` from a snapshot. The host calls it after lab2c has restored this
 * node's log from that snapshot. A snapshot from a node without this part has no `v2`, and then all
 * its `nodes` vote (see `newConfState` in `#kit/raft/conf-state`).
 */
export function restoreConfState(state: RaftState, { nodes, v2 }: ConfState): void {
  state.confState = v2 ?? newConfState(nodes);
  state.members = membersOf(state.confState);
}
