/**
 * Part 5a: elections that do not disturb a working leader. A node asks before it campaigns
 * (PreVote: Raft thesis, section 9.6), and ignores vote requests while it has a leader (section
 * 4.2.3).
 *
 * A node whose election timeout has elapsed first asks the others: would you vote for me in the
 * next term? It starts an election only if a majority says yes. Neither the question nor the answer
 * changes a term or a vote. A node that asks is a follower without a leader, so the earlier parts
 * need no new role. As soon as it hears from a leader, the answers stop counting.
 *
 * The host calls these functions only if `config.preVote` is not 'none'. It fills in the `from` of
 * all messages, and the `term` of all except `MsgPreVote` and `MsgPreVoteResp`. `contextOf`,
 * `hasContext` and `TRANSFER_CONTEXT` are in `#kit/raft/context`, and `makeMessage` is in
 * `#kit/raft/message`.
 */
import { becomeFollower, campaign, checkTerm, others, quorum } from '#labs/lab2a/election';
import { isUpToDate, lastIndex, lastTerm } from '#labs/lab2a/log';
import { handleTimeoutNow } from '#labs/lab3a/leader-transfer';
import { mayCampaign } from '#labs/lab3a/membership';
import { TRANSFER_CONTEXT, contextOf, hasContext } from '#kit/raft/context';
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

/**
 * Handles one tick of a follower or candidate that asks before it campaigns. The host calls it
 * instead of lab2a's `tickElection`. When the election timeout has elapsed, it starts a round of
 * pre-votes.
 */
export function tickPreVote(state: RaftState): void {
  state.electionElapsed++;
  if (state.electionElapsed >= state.electionTimeout) startPreVote(state);
}

/**
 * Starts a round of pre-votes. This node becomes a follower that knows no leader, in the same term
 * and with the same vote, and its election timer restarts. It sends `MsgPreVote` to every other
 * member, with
 *
 * - the term that the election would have: its own plus 1;
 * - the index and term of its last entry;
 * - the context of the new round: increase `preVoteRound`, and pass it to `contextOf`.
 *
 * The node counts as agreeing with itself, so the only member of a group starts the election at
 * once.
 */
export function startPreVote(state: RaftState): void {
  becomeFollower(state, state.term, 0);
  state.preVoteRound++;
  state.preVotes = new Set([state.config.id]);
  const request = {
    term: state.term + 1,
    index: lastIndex(state.log),
    logTerm: lastTerm(state.log),
    context: contextOf(state.preVoteRound),
  };
  for (const member of others(state)) {
    state.messages.push(makeMessage(MessageType.MsgPreVote, member, request));
  }
  maybeCampaign(state);
}

/**
 * Returns whether the host must drop a message, so that it gets no response and does not change the
 * term. The host calls this before it does anything else with a message.
 *
 * A node ignores vote requests and pre-votes if it leads, or if it has heard from a leader less
 * than `electionTicks` ticks ago. The exception is the vote request of a leader transfer, which has
 * the context `TRANSFER_CONTEXT`, because in that case the leader wants to be replaced.
 */
export function ignoresCampaign(state: RaftState, message: Message): boolean {
  const asksForVote =
    message.msgType === MessageType.MsgRequestVote || message.msgType === MessageType.MsgPreVote;
  const hearsFromLeader = state.leader !== 0 && state.electionElapsed < state.config.electionTicks;
  return asksForVote && hearsFromLeader && !hasContext(message, TRANSFER_CONTEXT);
}

/**
 * Compares the term of an incoming message with our own, as lab2a's `checkTerm` does. The host
 * calls it instead of that function.
 *
 * If the term of the message belongs to an election that was only asked about, nothing changes
 * here, and the message is always handled. If the sender really is in that term, the message is
 * checked as in lab2a.
 *
 * @returns true if the caller should handle the message
 * @hint
 * A pre-vote and a yes carry the term of an election that may never take place. A no carries the
 * voter's real term, so check it like any other message.
 */
export function checkTermWithPreVote(state: RaftState, message: Message): boolean {
  const { msgType, reject } = message;
  if (msgType === MessageType.MsgPreVote || (msgType === MessageType.MsgPreVoteResp && !reject)) {
    return true;
  }
  return checkTerm(state, message);
}

/**
 * Answers a pre-vote of any term. This node agrees exactly if the request's term is higher than its
 * own, and the sender's log is at least as up to date as its own (Raft, section 5.4.1).
 *
 * The answer is a `MsgPreVoteResp`. A yes has the request's term. A no has `reject` set, and this
 * node's term. Both have the request's context. Nothing else changes.
 *
 * @hint
 * A yes is not a promise, so several nodes can get a yes. The term in a no lets a sender in a lower
 * term catch up, so that it can win later.
 */
export function handlePreVote(
  state: RaftState,
  { from, term, index, logTerm, context }: Message,
): void {
  const agrees = term > state.term && isUpToDate(state.log, index, logTerm);
  const response = { term: agrees ? term : state.term, reject: !agrees, context };
  state.messages.push(makeMessage(MessageType.MsgPreVoteResp, from, response));
}

/**
 * Handles the answer to a pre-vote. This node starts an election as soon as a majority of the
 * current members has agreed to its latest question, unless it has heard from a leader since it
 * asked, or lab3a's `mayCampaign` forbids it. Answers can arrive late and twice.
 *
 * You need not worry about a leader that came and went: whenever a node forgets its leader,
 * `preVoteRound` increases.
 *
 * @hint
 * An answer counts only if it is a yes, for the term after the current one, with the context of the
 * latest round, and this node knows no leader. Collect the senders in `preVotes`, count those that
 * are members, and ask `mayCampaign`.
 */
export function handlePreVoteResponse(state: RaftState, message: Message): void {
  const isAwaited =
    state.leader === 0 &&
    message.term === state.term + 1 &&
    hasContext(message, contextOf(state.preVoteRound));
  if (message.reject || !isAwaited) return;
  state.preVotes.add(message.from);
  maybeCampaign(state);
}

/**
 * The members may have changed since the round began, or a change may be committed that this node
 * has not applied (part 3a).
 */
function maybeCampaign(state: RaftState): void {
  const agreeing = state.members.filter((member) => state.preVotes.has(member));
  if (agreeing.length >= quorum(state) && mayCampaign(state)) campaign(state);
}

/**
 * Handles `MsgTimeoutNow`: the leader transfers its leadership to this node. It starts an election
 * as in lab3a, without a pre-vote. The vote requests of this election, and no other messages, have
 * the context `TRANSFER_CONTEXT`.
 *
 * @hint
 * The others still hear from the leader, and would ignore a pre-vote or an ordinary vote request.
 * Call `handleTimeoutNow`, and set the context of the messages that it has added.
 */
export function campaignForTransfer(state: RaftState): void {
  const { length } = state.messages;
  handleTimeoutNow(state);
  for (const message of state.messages.slice(length)) message.context = TRANSFER_CONTEXT;
}
