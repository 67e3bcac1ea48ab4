// Terms, votes, timers and heartbeats of Raft.
import { makeMessage } from '#kit/raft/message';
import type { RaftState, Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { commitTo, isUpToDate, lastIndex, lastTerm } from '#labs/lab2a/log';

const SENT_BY_LEADERS: readonly MessageType[] = [
  MessageType.MsgAppend,
  MessageType.MsgHeartbeat,
  MessageType.MsgSnapshot,
  MessageType.MsgTimeoutNow,
  MessageType.MsgReadIndexResp,
];

/** For each request, the type of the message that refuses it. */
const REFUSALS: Readonly<Partial<Record<MessageType, MessageType>>> = {
  [MessageType.MsgRequestVote]: MessageType.MsgRequestVoteResponse,
  [MessageType.MsgAppend]: MessageType.MsgAppendResponse,
  [MessageType.MsgHeartbeat]: MessageType.MsgAppendResponse,
  [MessageType.MsgSnapshot]: MessageType.MsgAppendResponse,
};

export function quorum(state: RaftState): number {
  return (state.members.length >> 1) + 1;
}

export function others(state: RaftState): readonly number[] {
  return state.members.filter((member) => member !== state.config.id);
}

function isMajority(state: RaftState, counts: (member: number) => boolean): boolean {
  return state.members.filter(counts).length >= quorum(state);
}

// Choice: the maps of the old role are replaced, not cleared.
function enter(state: RaftState, role: Role, term: number, leader: number): void {
  if (term !== state.term) state.vote = 0;
  state.term = term;
  state.role = role;
  state.leader = leader;
  state.votes = new Map();
  state.progress = new Map();
  state.heartbeatElapsed = state.transferTarget = state.transferElapsed = 0;
  resetElectionTimer(state);
}

export function becomeFollower(state: RaftState, term: number, leader: number): void {
  enter(state, 'follower', term, leader);
}

export function becomeCandidate(state: RaftState): void {
  enter(state, 'candidate', state.term + 1, 0);
  state.vote = state.config.id;
  state.votes.set(state.vote, true);
}

export function becomeLeader(state: RaftState): void {
  const { id } = state.config;
  const last = lastIndex(state.log);
  enter(state, 'leader', state.term, id);
  // Choice: the page says only that the leader counts itself. Its own `active` is never set.
  for (const member of state.members) {
    state.progress.set(member, {
      match: member === id ? last : 0,
      next: last + 1,
      probing: member !== id,
      inflight: [],
      active: false,
    });
  }
}

export function resetElectionTimer(state: RaftState): void {
  const { electionTicks, random } = state.config;
  state.electionElapsed = 0;
  // Choice: any uniform draw from the interval will do. This one counts down from its end.
  state.electionTimeout = 2 * electionTicks - 1 - random(electionTicks);
}

export function tickElection(state: RaftState): void {
  if (++state.electionElapsed >= state.electionTimeout) campaign(state);
}

export function campaign(state: RaftState): void {
  if (!state.members.includes(state.config.id)) return resetElectionTimer(state);
  becomeCandidate(state);
  const last = { index: lastIndex(state.log), logTerm: lastTerm(state.log) };
  // Choice: no order of messages is required. Broadcasts begin with the highest id.
  for (const to of others(state).toReversed()) state.messages.push(makeMessage(MessageType.MsgRequestVote, to, last));
  countVotes(state);
}

function countVotes(state: RaftState): void {
  if (isMajority(state, (member) => state.votes.get(member) === true)) becomeLeader(state);
  else if (isMajority(state, (member) => state.votes.get(member) === false)) becomeFollower(state, state.term, 0);
}

export function checkTerm(state: RaftState, message: Message): boolean {
  const { msgType, from, term } = message;
  if (term > state.term) becomeFollower(state, term, SENT_BY_LEADERS.includes(msgType) ? from : 0);
  if (term === state.term) return true;
  const refusal = REFUSALS[msgType];
  if (refusal !== undefined) state.messages.push(makeMessage(refusal, from, { reject: true }));
  return false;
}

export function recognizeLeader(state: RaftState, leader: number): void {
  becomeFollower(state, state.term, leader);
}

export function handleRequestVote(state: RaftState, message: Message): void {
  // Choice: a node that has not voted "may refuse a candidate" if it knows the leader. It does.
  const isFree = state.vote === message.from || (state.vote === 0 && state.leader === 0);
  const grants = isFree && isUpToDate(state.log, message.index, message.logTerm);
  state.messages.push(makeMessage(MessageType.MsgRequestVoteResponse, message.from, { reject: !grants }));
  if (!grants) return;
  state.vote = message.from;
  resetElectionTimer(state);
}

export function handleRequestVoteResponse(state: RaftState, message: Message): void {
  if (state.role !== 'candidate' || !state.members.includes(message.from)) return;
  state.votes.set(message.from, state.votes.get(message.from) === true || !message.reject);
  countVotes(state);
}

export function tickHeartbeat(state: RaftState): void {
  const { id, checkQuorum, electionTicks, heartbeatTicks } = state.config;
  if (++state.electionElapsed >= electionTicks) {
    const isHeard = isMajority(state, (member) => member === id || state.progress.get(member)?.active === true);
    if (checkQuorum && !isHeard) return becomeFollower(state, state.term, 0);
    state.electionElapsed = 0;
    for (const progress of state.progress.values()) progress.active = false;
  }
  if (++state.heartbeatElapsed >= heartbeatTicks) broadcastHeartbeat(state);
}

export function broadcastHeartbeat(state: RaftState): void {
  state.heartbeatElapsed = 0;
  for (const to of others(state).toReversed()) {
    const commit = Math.min(state.progress.get(to)?.match ?? 0, state.log.committed);
    state.messages.push(makeMessage(MessageType.MsgHeartbeat, to, { commit }));
  }
}

export function handleHeartbeat(state: RaftState, message: Message): void {
  recognizeLeader(state, message.from);
  if (message.commit > state.log.committed) commitTo(state.log, message.commit);
  state.messages.push(makeMessage(MessageType.MsgHeartbeatResponse, message.from));
}

export function handleHeartbeatResponse(state: RaftState, message: Message): void {
  const progress = state.progress.get(message.from);
  if (progress) progress.active = true;
}
