// Elections, commits and changes of a group with learners and joint configurations.
import { TypeKVError } from '#kit/errors';
import { newConfState } from '#kit/raft/conf-state';
import type { RaftState } from '#kit/raft/state';
import { ConfChangeV2, type ConfState, ConfStateV2, EntryType } from '#kit/wire/raft';
import { becomeFollower, becomeLeader, broadcastHeartbeat } from '#labs/lab2a/election';
import { commitTo, entriesBetween, lastIndex, termAt } from '#labs/lab2a/log';
import { propose } from '#labs/lab2a/replication';
import { changeConfiguration, hasMajority, isVoter, membersOf } from '#labs/lab5c/configuration';

export function maybeCommitJoint(state: RaftState): void {
  const { log, progress, confState } = state;
  // Choice: no sorting. The match index of each member is tried, and `commitTo` keeps the highest.
  for (const { match } of progress.values()) {
    if (match <= log.committed || termAt(log, match) !== state.term) continue;
    if (hasMajority(confState, (node) => (progress.get(node)?.match ?? 0) >= match)) commitTo(log, match);
  }
}

export function countVotesJoint(state: RaftState): void {
  const { confState, votes } = state;
  if (!hasMajority(confState, (node) => votes.get(node) !== false)) becomeFollower(state, state.term, 0);
  else if (hasMajority(confState, (node) => votes.get(node) === true)) becomeLeader(state);
}

export function mayCampaignJoint({ config, confState, log }: RaftState): boolean {
  const unapplied = entriesBetween(log, log.applied, log.committed);
  return isVoter(confState, config.id) && unapplied.every(({ entryType }) => entryType === EntryType.EntryNormal);
}

export function proposeConfChangeV2(state: RaftState, change: ConfChangeV2): { index: number; term: number } {
  // A node that accepts no proposals gets its `NotLeader` from `propose`, whatever the change is.
  if (acceptsProposals(state)) {
    if (awaitsChange(state))
      throw new TypeKVError('ConfChangeRefused', `entry ${state.pendingConfIndex} is not applied yet`);
    // Throws if the change is impossible.
    changeConfiguration(state.confState, change);
  }
  const position = propose(state, ConfChangeV2.encode(change).finish(), EntryType.EntryConfChangeV2);
  state.pendingConfIndex = position.index;
  return position;
}

function acceptsProposals({ role, transferTarget }: RaftState): boolean {
  return role === 'leader' && transferTarget === 0;
}

function awaitsChange({ pendingConfIndex, log }: RaftState): boolean {
  return pendingConfIndex > log.applied;
}

export function applyConfChangeV2(state: RaftState, change: ConfChangeV2): void {
  adopt(state, changeConfiguration(state.confState, change));
  if (state.role !== 'leader') return;
  const { confState, members, progress, log } = state;
  // Choice: the progress is a new map with the present members, instead of additions and deletions.
  state.progress = new Map(
    members.map((id) => [
      id,
      progress.get(id) ?? { match: 0, next: lastIndex(log) + 1, probing: true, inflight: [], active: true },
    ]),
  );
  if (!isVoter(confState, state.transferTarget)) state.transferTarget = 0;
  if (isVoter(confState, state.config.id)) return;
  broadcastHeartbeat(state);
  becomeFollower(state, state.term, 0);
}

export function maybeLeaveJoint(state: RaftState): void {
  if (state.confState.autoLeave && acceptsProposals(state) && !awaitsChange(state))
    proposeConfChangeV2(state, ConfChangeV2.create());
}

export function saveConfState({ members, confState }: RaftState): ConfState {
  return { nodes: [...members], v2: ConfStateV2.fromPartial(confState) };
}

export function restoreConfState(state: RaftState, { nodes, v2 }: ConfState): void {
  adopt(state, v2 ? ConfStateV2.fromPartial(v2) : newConfState(nodes));
}

function adopt(state: RaftState, confState: ConfStateV2): void {
  state.confState = confState;
  state.members = membersOf(confState);
}
