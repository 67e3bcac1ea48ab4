/**
 * Part 5a: elections that do not disturb a working leader. A node asks before it campaigns
 * (PreVote: Raft thesis, section 9.6), and ignores vote requests while it has a leader (section
 * 4.2.3).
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
 * Handles one tick of a follower or candidate, instead of lab2a's `tickElection`. A round of
 * pre-votes starts exactly when lab2a would start an election.
 *
 * @hint
 * Count in `electionElapsed`, and call `startPreVote` at `electionTimeout`.
 */
export function tickPreVote(state: RaftState): void {
  state.electionElapsed++;
  if (state.electionElapsed >= state.electionTimeout) startPreVote(state);
}

/**
 * Asks the other members whether they would vote for this node in the next term (`MsgPreVote`).
 * That election might never happen, so afterwards this node is a follower with its old term and
 * vote. It knows no leader, and waits for a new election timeout.
 *
 * The round has the next number, so that no earlier answer counts in it. This node agrees with
 * itself, and campaigns as soon as a majority agrees.
 *
 * @hint
 * Call `becomeFollower` with the same term. Increase `preVoteRound`, and start `preVotes` with this
 * node's id. Send each of the `others` the term plus 1, the index and term of the last entry, and
 * `contextOf` of the round. Then count, as after an answer: the only member of a group is a
 * majority already.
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
 * No election may disturb a working leader, unless that leader has asked for it with a transfer. A
 * leader counts as working for itself, and for each node that has heard from it less than
 * `electionTicks` ticks ago. Only requests for a vote or a pre-vote are ever dropped.
 *
 * @hint
 * Check the message's type, then `leader` and `electionElapsed`, and then whether the context is
 * `TRANSFER_CONTEXT`. A leader needs no case of its own: its `leader` is its own id, and its
 * `electionElapsed` stays below `electionTicks`.
 */
export function ignoresCampaign(state: RaftState, message: Message): boolean {
  const asksForVote =
    message.msgType === MessageType.MsgRequestVote || message.msgType === MessageType.MsgPreVote;
  const hearsFromLeader = state.leader !== 0 && state.electionElapsed < state.config.electionTicks;
  return asksForVote && hearsFromLeader && !hasContext(message, TRANSFER_CONTEXT);
}

/**
 * Compares the term of an incoming message with our own. The host calls it instead of lab2a's
 * `checkTerm`.
 *
 * A term that was only asked about must depose nobody, so such a message is always handled, and
 * changes nothing here. If the sender really is in the message's term, lab2a's rules hold.
 *
 * @returns true if the caller should handle the message
 * @hint
 * A pre-vote and a yes carry the term of an election that may never take place. A no carries the
 * voter's real term, so pass it to `checkTerm` like any other message.
 */
export function checkTermWithPreVote(state: RaftState, message: Message): boolean {
  const { msgType, reject } = message;
  if (msgType === MessageType.MsgPreVote || (msgType === MessageType.MsgPreVoteResp && !reject)) {
    return true;
  }
  return checkTerm(state, message);
}

/**
 * Answers a pre-vote of any term with a `MsgPreVoteResp`. The answer is yes exactly if the sender's
 * log deserves a vote (Raft, section 5.4.1) in a term that this node has not reached yet. It
 * promises nothing, so nothing else changes.
 *
 * The sender must be able to tell to which round the answer belongs. A yes names the term that was
 * asked about, and a no names this node's own.
 *
 * @hint
 * Compare the terms, and call `isUpToDate`. Copy the request's context into the answer. Do not look
 * at `vote` or `members`, and do not restart the timer. The term in a no lets a sender in a lower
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
 * Handles the answer to a pre-vote. This node campaigns as soon as a majority of the current
 * members has agreed to its latest question, if lab3a allows it to campaign.
 *
 * Answers can arrive late and twice. The question is obsolete once this node has heard from a
 * leader or changed its term, and then no answer may start an election. A node that forgets a
 * silent leader always gets a new `preVoteRound`.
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
 * Handles `MsgTimeoutNow`: the leader transfers its leadership to this node. lab3a's rules for that
 * message still hold, and there is no pre-vote.
 *
 * The voters still hear from the leader, so they must be able to recognize this election. Its vote
 * requests, and no other messages, have the context `TRANSFER_CONTEXT`.
 *
 * @hint
 * Remember the length of `state.messages`. Call `handleTimeoutNow`, and set the context of the
 * messages that it has added.
 */
export function campaignForTransfer(state: RaftState): void {
  const { length } = state.messages;
  handleTimeoutNow(state);
  for (const message of state.messages.slice(length)) message.context = TRANSFER_CONTEXT;
}
