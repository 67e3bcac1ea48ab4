/**
 * Calls the election code of the labs: the basic elections of part 2aa, or their variants from later parts (membership
 * changes, PreVote, leases), depending on the node's configuration.
 */
import { becomeFollower, campaign, checkTerm, tickElection, tickHeartbeat } from '#labs/lab2a/election';
import { tickTransfer } from '#labs/lab3a/leader-transfer';
import { ignoresVoteRequest, tickWithoutCampaign } from '#labs/lab3a/membership';
import { checkTermWithPreVote, ignoresCampaign, startPreVote, tickPreVote } from '#labs/lab5a/pre-vote';
import { ignoresForPromise } from '#labs/lab5b/lease';
import { tickWithReads } from '#labs/lab5b/read-index';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { quorumOf } from './quorum';

/**
 * The PreVote messages. Part 5a sets their `term` itself, because a pre-vote carries the term of a future election and
 * not the sender's current term.
 */
export const PRE_VOTE_MESSAGES: ReadonlySet<MessageType> = new Set([
  MessageType.MsgPreVote,
  MessageType.MsgPreVoteResp,
]);

/** Advances time by one tick. */
export function tick(state: RaftState): void {
  if (state.role === 'leader') tickLeader(state);
  else if (!quorumOf(state).mayCampaign(state)) tickFollower(state);
  else if (state.config.preVote === 'asks') tickPreVote(state);
  else tickElection(state);
}

export function tickLeader(state: RaftState): void {
  quorumOf(state).prepareTick(state);
  if (state.config.readsWithoutLog) tickWithReads(state);
  else tickHeartbeat(state);
  // The call above may have made the leader step down. That cancels its leadership transfer, so `transferTarget` is
  // then 0.
  if (state.transferTarget !== 0) tickTransfer(state);
}

/**
 * One tick of a node that may not campaign. If the node forgets its leader, its last round of pre-votes ends. That
 * round began before the node heard from the leader, so late answers to it must not count.
 */
export function tickFollower(state: RaftState): void {
  const { leader } = state;
  tickWithoutCampaign(state);
  if (state.config.preVote !== 'none' && leader !== 0 && state.leader === 0) endPreVoteRound(state);
}

/** See `RaftNode.forgetLeader`. */
export function forgetLeader(state: RaftState): void {
  if (state.role !== 'follower') return;
  becomeFollower(state, state.term, 0);
  endPreVoteRound(state);
}

function endPreVoteRound(state: RaftState): void {
  state.preVoteRound++;
  state.preVotes = new Set();
}

/** Starts an election, if the node may. */
export function startElection(state: RaftState): void {
  if (state.role === 'leader' || !quorumOf(state).mayCampaign(state)) return;
  if (state.config.preVote === 'asks') startPreVote(state);
  else campaign(state);
}

/** Whether a message must be dropped before its term is checked. */
export function isIgnored(state: RaftState, message: Message): boolean {
  const { lease, preVote, changesMembers } = state.config;
  if (lease !== null && ignoresForPromise(state, message)) return true;
  // `ignoresCampaign` replaces lab3a's `ignoresVoteRequest`, and also protects against removed members. It accepts the
  // target of a leader transfer, even if this node does not know yet that the target is a member.
  if (preVote !== 'none') return ignoresCampaign(state, message);
  if (changesMembers && ignoresVoteRequest(state, message)) return true;
  return PRE_VOTE_MESSAGES.has(message.msgType);
}

/**
 * Compares the term of a message with the node's own, and adopts a higher one.
 * @returns whether to handle the message
 */
export function hasCurrentTerm(state: RaftState, message: Message): boolean {
  return state.config.preVote === 'none' ? checkTerm(state, message) : checkTermWithPreVote(state, message);
}
