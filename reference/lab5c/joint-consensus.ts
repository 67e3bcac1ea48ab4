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
 * Commits all that lab2a's rule for commits allows (Raft, section 5.4.2), with the majorities of
 * `state.confState`. It replaces `maybeCommit`: the host calls it after each event of a leader, and
 * lets nothing else move a leader's commit index.
 *
 * @hint
 * The index is the match of some member. For each match, ask `hasMajority` whether enough nodes
 * have reached it. Commit the highest such index if its entry has the current term.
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
 * Ends this candidate's election as soon as its result is certain. A winner leads, and a loser is a
 * follower that knows no leader. The host calls it after each event of a candidate. `state.votes`
 * has all answers so far, including those of learners.
 *
 * @hint
 * Ask `hasMajority` twice. The candidate has won if the nodes that voted yes are a majority. It can
 * still win as long as the nodes that have not voted no are one.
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
 * Returns whether this node may start an election. It replaces lab3a's `mayCampaign`. A node
 * without a vote must never lead. Nor may a node campaign with a configuration that it knows to be
 * outdated: the majorities of two consecutive configurations overlap, but those of others may not.
 * Nothing else delays an election.
 *
 * @hint
 * Ask `isVoter`, and look at the types of the entries between the applied index and the commit
 * index. There are two types of changes now, and a change can have empty data.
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
 * `ConfChangeV2.encode(change).finish()`. The configuration does not change yet. As in lab3a,
 * `pendingConfIndex` is afterwards the index of this entry. A refusal changes nothing.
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
 * Makes the configuration after `change` this node's own, in `confState` and `members`. The host
 * calls it when it applies the entry of `change`, and calls `advance` for the entry afterwards.
 *
 * A leader treats added and removed members as in lab3a, and forgets nothing about the others. Only
 * a voter can lead, or be the target of a transfer (Raft, section 6). So a leader that has lost its
 * vote ends as a follower that knows no leader, after a last heartbeat has told the members that
 * the change is committed.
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
 * Makes sure that a joint configuration with `autoLeave` ends, whichever leader has entered it. The
 * change that leaves it is proposed once, as soon as the leader can accept a change. The host calls
 * this on a leader after each event, also during a transfer, and expects no error.
 *
 * @hint
 * Do nothing without `autoLeave`, during a transfer, or while `pendingConfIndex` is above the
 * applied index. Otherwise call `proposeConfChangeV2` with no changes and the transition `Auto`.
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
 * Makes the configuration of a snapshot this node's own, in `confState` and `members`. The host
 * calls it after lab2c has restored this node's log from that snapshot. A snapshot from a node
 * without this part has no `v2`, and then all its `nodes` vote.
 *
 * @hint
 * Take `v2`, or else `newConfState(nodes)`. Compute `members` with `membersOf`.
 */
export function restoreConfState(state: RaftState, { nodes, v2 }: ConfState): void {
  state.confState = v2 ?? newConfState(nodes);
  state.members = membersOf(state.confState);
}
