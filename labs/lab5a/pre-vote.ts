// Part lab5a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5a`. `npx typekv docs lab5a` opens the lesson.
/**
 * Part 5a: elections that do not disturb a leader that works: PreVote (Raft
 * thesis, section 9.6), and vote requests that are ignored while there is a
 * leader (section 4.2.3).
 *
 * A node whose election timeout has elapsed first asks the others: would you
 * vote for me in the next term? It starts an election only if a majority says
 * yes. Question and answer change no term and no vote. A node that asks is
 * still a follower, so that the earlier parts need not know of it. It knows no
 * leader: as soon as it hears from one, the answers do not count any more.
 *
 * The host calls these functions only if `config.preVote` is not 'none'. It
 * fills in the `from` of all messages, and the `term` of all except
 * `MsgPreVote` and `MsgPreVoteResp`.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

/**
 * One tick of a follower or candidate that asks before it campaigns, instead of
 * `tickElection` of part 2aa. When the election timeout has elapsed, it starts
 * a round of pre-votes.
 */
export function tickPreVote(state: RaftState): void {
  throw new NotImplemented('lab5a: tickPreVote');
}

/**
 * Starts a round of pre-votes. This node becomes a follower that knows no
 * leader, in the same term and with the same vote, and its election timer
 * restarts. It sends `MsgPreVote` to every other member, with
 *
 * - the term that the election would have: its own plus 1;
 * - the index and term of its last entry;
 * - the context of a new round: `contextOf` the next `preVoteRound`.
 *
 * It agrees with itself. So the only member of a group starts the election at
 * once.
 */
export function startPreVote(state: RaftState): void {
  throw new NotImplemented('lab5a: startPreVote');
}

/**
 * Whether a message must be ignored: no response, and no new term. The host
 * asks before it does anything else with a message.
 *
 * A node ignores vote requests and pre-votes if it leads, or if it has heard
 * from a leader less than `electionTicks` ticks ago. The exception is the vote
 * request of a leader transfer, which has the context `TRANSFER_CONTEXT`: that
 * leader wants to be replaced.
 */
export function ignoresCampaign(state: RaftState, message: Message): boolean {
  throw new NotImplemented('lab5a: ignoresCampaign');
}

/**
 * Compares the term of an incoming message with our own, as `checkTerm` of part
 * 2aa does. The host calls it instead of that function.
 *
 * A message whose term is only that of a possible election changes nothing
 * here, and is always handled. A term that the sender is really in is checked
 * as before.
 *
 * @returns true if the caller should handle the message
 */
export function checkTermWithPreVote(
  state: RaftState,
  message: Message,
): boolean {
  throw new NotImplemented('lab5a: checkTermWithPreVote');
}

/**
 * Answers a pre-vote of any term. This node agrees exactly if the term of the
 * request is higher than its own, and the log of the sender is at least as up
 * to date as its own (Raft, section 5.4.1).
 *
 * The answer yes has the term of the request. The answer no (`reject`) has the
 * term of this node. Both have the context of the request. Nothing else
 * changes.
 */
export function handlePreVote(
  state: RaftState,
  { from, term, index, logTerm, context }: Message,
): void {
  throw new NotImplemented('lab5a: handlePreVote');
}

/**
 * Handles the answer to a pre-vote. This node starts an election as soon as a
 * majority of the present members has agreed to its latest question, unless it
 * has heard from a leader since it asked, or may not campaign (part 3a).
 * Answers can arrive late and twice.
 *
 * When a node forgets its leader, a new round begins, or the host increases
 * `preVoteRound`.
 */
export function handlePreVoteResponse(
  state: RaftState,
  message: Message,
): void {
  throw new NotImplemented('lab5a: handlePreVoteResponse');
}

/**
 * Handles `MsgTimeoutNow`: the leader transfers its leadership to this node. It
 * starts an election as in part 3a, without a pre-vote. The vote requests of
 * this election, and no other messages, have the context `TRANSFER_CONTEXT`.
 */
export function campaignForTransfer(state: RaftState): void {
  throw new NotImplemented('lab5a: campaignForTransfer');
}
