// Part lab5a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5a`. `npx typekv docs lab5a` opens the lesson.
/**
 * Part 5a: elections that do not disturb a working leader. A node asks before
 * it campaigns (PreVote: Raft thesis, section 9.6), and ignores vote requests
 * while it has a leader (section 4.2.3).
 *
 * The host calls these functions only if `config.preVote` is not 'none'. It
 * fills in the `from` of all messages, and the `term` of all except
 * `MsgPreVote` and `MsgPreVoteResp`. `contextOf`, `hasContext` and
 * `TRANSFER_CONTEXT` are in `#kit/raft/context`, and `makeMessage` is in
 * `#kit/raft/message`.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

/**
 * Handles one tick of a follower or candidate, instead of lab2a's
 * `tickElection`. A round of pre-votes starts exactly when lab2a would start an
 * election.
 */
export function tickPreVote(state: RaftState): void {
  throw new NotImplemented('lab5a: tickPreVote');
}

/**
 * Asks the other members whether they would vote for this node in the next term
 * (`MsgPreVote`). That election might never happen, so afterwards this node is
 * a follower with its old term and vote. It knows no leader, and waits for a
 * new election timeout.
 *
 * The round has the next number, so that no earlier answer counts in it. This
 * node agrees with itself, and campaigns as soon as a majority agrees.
 */
export function startPreVote(state: RaftState): void {
  throw new NotImplemented('lab5a: startPreVote');
}

/**
 * Returns whether the host must drop a message, so that it gets no response and
 * does not change the term. The host calls this before it does anything else
 * with a message.
 *
 * No election may disturb a working leader, unless that leader has asked for it
 * with a transfer. A leader counts as working for itself, and for each node
 * that has heard from it less than `electionTicks` ticks ago. Only requests for
 * a vote or a pre-vote are ever dropped.
 */
export function ignoresCampaign(state: RaftState, message: Message): boolean {
  throw new NotImplemented('lab5a: ignoresCampaign');
}

/**
 * Compares the term of an incoming message with our own. The host calls it
 * instead of lab2a's `checkTerm`.
 *
 * A term that was only asked about must depose nobody, so such a message is
 * always handled, and changes nothing here. If the sender really is in the
 * message's term, lab2a's rules hold.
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
 * Answers a pre-vote of any term with a `MsgPreVoteResp`. The answer is yes
 * exactly if the sender's log deserves a vote (Raft, section 5.4.1) in a term
 * that this node has not reached yet. It promises nothing, so nothing else
 * changes.
 *
 * The sender must be able to tell to which round the answer belongs. A yes
 * names the term that was asked about, and a no names this node's own.
 */
export function handlePreVote(
  state: RaftState,
  { from, term, index, logTerm, context }: Message,
): void {
  throw new NotImplemented('lab5a: handlePreVote');
}

/**
 * Handles the answer to a pre-vote. This node campaigns as soon as a majority
 * of the current members has agreed to its latest question, if lab3a allows it
 * to campaign.
 *
 * Answers can arrive late and twice. The question is obsolete once this node
 * has heard from a leader or changed its term, and then no answer may start an
 * election. A node that forgets a silent leader always gets a new
 * `preVoteRound`.
 */
export function handlePreVoteResponse(
  state: RaftState,
  message: Message,
): void {
  throw new NotImplemented('lab5a: handlePreVoteResponse');
}

/**
 * Handles `MsgTimeoutNow`: the leader transfers its leadership to this node.
 * lab3a's rules for that message still hold, and there is no pre-vote.
 *
 * The voters still hear from the leader, so they must be able to recognize this
 * election. Its vote requests, and no other messages, have the context
 * `TRANSFER_CONTEXT`.
 */
export function campaignForTransfer(state: RaftState): void {
  throw new NotImplemented('lab5a: campaignForTransfer');
}
