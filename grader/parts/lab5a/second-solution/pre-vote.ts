// PreVote: a node asks before it starts an election, and a node with a leader does not listen.
import { TRANSFER_CONTEXT, contextOf, hasContext } from '#kit/raft/context';
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { becomeFollower, campaign, checkTerm, others, quorum } from '#labs/lab2a/election';
import { isUpToDate, lastIndex, lastTerm } from '#labs/lab2a/log';
import { handleTimeoutNow } from '#labs/lab3a/leader-transfer';
import { mayCampaign } from '#labs/lab3a/membership';

export function tickPreVote(state: RaftState): void {
  if (++state.electionElapsed >= state.electionTimeout) startPreVote(state);
}

export function startPreVote(state: RaftState): void {
  const { log, term } = state;
  becomeFollower(state, term, 0);
  state.preVotes = new Set();
  const question = {
    term: term + 1,
    index: lastIndex(log),
    logTerm: lastTerm(log),
    context: contextOf(++state.preVoteRound),
  };
  for (const to of others(state).toReversed()) state.messages.push(makeMessage(MessageType.MsgPreVote, to, question));
  countYes(state, state.config.id);
}

function countYes(state: RaftState, from: number): void {
  state.preVotes.add(from);
  const agreeing = state.members.filter((member) => state.preVotes.has(member));
  if (agreeing.length >= quorum(state) && mayCampaign(state)) campaign(state);
}

export function ignoresCampaign(state: RaftState, message: Message): boolean {
  const isVoteRequest = message.msgType === MessageType.MsgRequestVote && !hasContext(message, TRANSFER_CONTEXT);
  if (!isVoteRequest && message.msgType !== MessageType.MsgPreVote) return false;
  // Choice: the page also accepts a node that "ignores just the requests of later terms", as etcd does.
  if (message.term <= state.term) return false;
  return state.role === 'leader' || (state.leader !== 0 && state.electionElapsed < state.config.electionTicks);
}

export function checkTermWithPreVote(state: RaftState, message: Message): boolean {
  const { msgType, reject } = message;
  return (
    msgType === MessageType.MsgPreVote ||
    (msgType === MessageType.MsgPreVoteResp && !reject) ||
    checkTerm(state, message)
  );
}

export function handlePreVote(state: RaftState, { from, term, index, logTerm, context }: Message): void {
  // Choice: the page also accepts "a yes for the node's own term, if it could still vote for the sender in this term".
  const couldStillVote = term === state.term && (state.vote === from || (state.vote === 0 && state.leader === 0));
  const agrees = (term > state.term || couldStillVote) && isUpToDate(state.log, index, logTerm);
  state.messages.push(
    makeMessage(MessageType.MsgPreVoteResp, from, { term: agrees ? term : state.term, reject: !agrees, context }),
  );
}

export function handlePreVoteResponse(state: RaftState, message: Message): void {
  const isAsking = state.role === 'follower' && state.leader === 0;
  const isCurrent = message.term === state.term + 1 && hasContext(message, contextOf(state.preVoteRound));
  if (isAsking && isCurrent && !message.reject) countYes(state, message.from);
}

export function campaignForTransfer(state: RaftState): void {
  const earlier = state.messages.length;
  handleTimeoutNow(state);
  // Choice: the new requests are replaced by marked copies, not modified.
  const requests = state.messages.splice(earlier);
  state.messages.push(...requests.map((request) => ({ ...request, context: TRANSFER_CONTEXT })));
}
