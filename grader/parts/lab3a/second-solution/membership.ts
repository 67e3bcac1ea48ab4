// Adds and removes members, one at a time.
import { TypeKVError } from '#kit/errors';
import { ascending } from '#kit/raft/conf-state';
import type { RaftState } from '#kit/raft/state';
import { type ConfChange, ConfChangeType, EntryType, type Message, MessageType } from '#kit/wire/raft';
import { becomeFollower, broadcastHeartbeat, resetElectionTimer } from '#labs/lab2a/election';
import { entriesBetween, lastIndex } from '#labs/lab2a/log';
import { maybeCommit, propose } from '#labs/lab2a/replication';

export function proposeConfChange(
  state: RaftState,
  change: ConfChange,
  data: Uint8Array,
): { index: number; term: number } {
  // A node that accepts no proposals gets its `NotLeader` from `propose`, whatever the change is.
  const objection = state.role === 'leader' && state.transferTarget === 0 ? objectionTo(state, change) : undefined;
  if (objection !== undefined) throw new TypeKVError('ConfChangeRefused', objection);
  const position = propose(state, data, EntryType.EntryConfChange);
  state.pendingConfIndex = position.index;
  return position;
}

// Choice: the reasons have no order. Those that waiting cannot cure come first.
function objectionTo(
  { members, config, log, pendingConfIndex }: RaftState,
  { changeType, nodeId }: ConfChange,
): string | undefined {
  const removes = changeType === ConfChangeType.RemoveNode;
  if (members.includes(nodeId) !== removes) return `node ${nodeId} is ${removes ? 'not' : 'already'} a member`;
  if (removes && members.length === 1) return `node ${nodeId} is the last member`;
  if (removes && members.length === 2 && nodeId === config.id)
    return `node ${nodeId} leads a group of two: transfer the leadership first`;
  return pendingConfIndex > log.applied
    ? `entry ${pendingConfIndex} may be a change, and is not applied yet`
    : undefined;
}

export function applyConfChange(state: RaftState, change: ConfChange): void {
  const removes = change.changeType === ConfChangeType.RemoveNode;
  if (state.members.includes(change.nodeId) !== removes) return;
  if (removes) removeMember(state, change.nodeId);
  else addMember(state, change.nodeId);
}

function addMember(state: RaftState, node: number): void {
  state.members = ascending([node, ...state.members]);
  if (state.role !== 'leader') return;
  state.progress.set(node, { match: 0, next: lastIndex(state.log) + 1, probing: true, inflight: [], active: true });
}

function removeMember(state: RaftState, node: number): void {
  state.members = state.members.filter((member) => member !== node);
  state.votes.delete(node);
  state.progress.delete(node);
  if (state.role !== 'leader') return;
  if (state.transferTarget === node) state.transferTarget = 0;
  maybeCommit(state);
  if (node !== state.config.id) return;
  broadcastHeartbeat(state);
  becomeFollower(state, state.term, 0);
}

export function startTerm(state: RaftState): void {
  state.pendingConfIndex = lastIndex(state.log);
}

export function mayCampaign({ config, members, log }: RaftState): boolean {
  const unapplied = entriesBetween(log, log.applied, log.committed);
  return members.includes(config.id) && unapplied.every(({ entryType }) => entryType === EntryType.EntryNormal);
}

export function tickWithoutCampaign(state: RaftState): void {
  if (++state.electionElapsed < state.electionTimeout) return;
  state.leader = 0;
  resetElectionTimer(state);
}

export function ignoresVoteRequest(state: RaftState, message: Message): boolean {
  if (message.msgType !== MessageType.MsgRequestVote || state.members.includes(message.from)) return false;
  return state.role === 'leader' || (state.leader !== 0 && state.electionElapsed < state.config.electionTicks);
}
