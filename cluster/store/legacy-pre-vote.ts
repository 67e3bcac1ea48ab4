/**
 * Elections together with stores of the previous release (commit fd4f6c0a), during a rolling upgrade.
 *
 * Those stores drop `MsgPreVote` without an answer and without a change of their term. Their own pre-vote is a
 * `MsgRequestVote` with the flag `preVote` in the envelope, and the answer is a `MsgRequestVoteResponse` with that
 * flag. Both carry the sender's current term. This file translates between the two forms.
 *
 * Delete this file, its test and its calls in `Peer` and `Outbox` in the first release that need not run beside
 * fd4f6c0a: the release after the one that introduces it. Then reserve the field `pre_vote` of `RaftMessage`.
 */
import type { RaftNode } from '#cluster/raft-node';
import { TRANSFER_CONTEXT, contextOf } from '#kit/raft/context';
import { makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

/**
 * The flagged copy that is sent with each `MsgPreVote`, because the sender does not know the receiver's release. The
 * copy keeps the context of the round; the requests of an old store have none.
 */
export function flaggedCopyOf(preVote: Message): Message {
  return { ...preVote, msgType: MessageType.MsgRequestVote, term: preVote.term - 1 };
}

/** Handles a message with the flag. @returns the answer, which must be sent with the flag */
export function receiveFlagged(raft: RaftNode, message: Message): Message | undefined {
  const { config, term, preVoteRound } = raft.inspect();
  const hasPreVote = config.preVote !== 'none';
  if (message.msgType === MessageType.MsgRequestVote)
    return hasPreVote && message.context !== undefined ? undefined : answer(raft, message);
  if (!hasPreVote) return undefined;
  // An old store agrees even if its term is higher. For lab5a that is a rejection, which teaches this node the term.
  const response = { ...message, msgType: MessageType.MsgPreVoteResp };
  if (message.term > term) raft.step({ ...response, reject: true });
  else if (!message.reject) raft.step({ ...response, term: term + 1, context: contextOf(preVoteRound) });
  return undefined;
}

/**
 * Does not call lab5a: an old store has its pre-vote with any solution, and cannot be elected without answers. The
 * terms are not compared, because an old store learns a higher term only from a yes. The old target of a leader
 * transfer asks the leader before it campaigns.
 */
function answer(raft: RaftNode, { from, index, logTerm }: Message): Message {
  const { config, leader, electionElapsed, transferTarget, persisted } = raft.inspect();
  const own = raft.lastEntry();
  const isUpToDate = (logTerm - own.logTerm || index - own.index) >= 0;
  const hearsLeader = leader !== 0 && electionElapsed < config.electionTicks;
  const reject = !isUpToDate || (hearsLeader && transferTarget !== from);
  return makeMessage(MessageType.MsgRequestVoteResponse, from, { from: config.id, term: persisted.term, reject });
}

/**
 * An old store does not mark the vote requests of a leader transfer, so lab5a would ignore them. We therefore treat the
 * vote request of every member as one of a transfer. That costs little: the member has already entered the new term.
 */
export function withTransferMark(raft: RaftNode, message: Message): Message {
  const isOfMember = message.msgType === MessageType.MsgRequestVote && raft.inspect().members.includes(message.from);
  return isOfMember ? { ...message, context: TRANSFER_CONTEXT } : message;
}
