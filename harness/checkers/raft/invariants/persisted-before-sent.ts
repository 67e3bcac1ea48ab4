import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import type { DurableLog } from '#harness/checkers/raft/durable-log';
import { type ActorOfNode, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';

/** The state that a message depends on, as of when the node handed the message out. */
export interface Basis {
  readonly term: number;
  readonly vote: number;
  /** The term of the entry that an append response acknowledges; `undefined` if the log no longer has it. */
  readonly matchTerm: number | undefined;
}

export function basisOf(message: Message, { term, vote, log }: Readonly<RaftState>): Basis {
  const { index } = message;
  const matchTerm = index === log.snapshotIndex ? log.snapshotTerm : log.entries[index - log.snapshotIndex - 1]?.term;
  return { term, vote, matchTerm };
}

const PROPERTY = 'persisted before sent';
const SECTION = 'figure 2: "updated on stable storage before responding to RPCs"';

/**
 * Checks that a message depends only on durable state: the term of every message, the vote of a vote request or
 * response, and the entries that an append response acknowledges.
 *
 * Only a real vote must be durable. A response that grants something else, such as a pre-vote, depends on no vote.
 */
export function checkPersisted(message: Message, basis: Basis, durable: DurableLog, actorOf = nodeActor): void {
  if (isAboutLaterTerm(message)) return;
  const { term, vote } = durable.hardState();
  if (term < message.term) {
    const writer =
      durable.split === undefined
        ? ''
        : ` That term was written by ${durable.split.description}, which has created the sender's peer.`;
    throw violated(
      PROPERTY,
      SECTION,
      `${who(message, actorOf)} has term ${message.term}, but the durable term is ${term}.${writer}`,
    );
  }
  if (message.term !== basis.term) return;
  const grantedTo = voteOf(message);
  if (grantedTo !== undefined && grantedTo === basis.vote && term === message.term && vote !== grantedTo) {
    throw violated(
      PROPERTY,
      SECTION,
      `${who(message, actorOf)} depends on a vote for ${actorOf(grantedTo)} in term ${term}, but the durable vote is ` +
        `${vote === 0 ? '0' : `for ${actorOf(vote)}`}.`,
    );
  }
  if (message.msgType === MessageType.MsgAppendResponse && !message.reject)
    checkEntries(message, basis, durable, actorOf);
}

/**
 * Whether the message is a pre-vote request or a granted pre-vote. These carry a future term, which need not be
 * durable.
 */
function isAboutLaterTerm({ msgType, reject }: Message): boolean {
  return msgType === MessageType.MsgPreVote || (msgType === MessageType.MsgPreVoteResp && !reject);
}

/**
 * The candidate for which the sender of this message must have voted: itself for a vote request, the receiver for a
 * granted vote. `undefined` for other messages.
 */
function voteOf({ msgType, reject, from, to }: Message): number | undefined {
  if (msgType === MessageType.MsgRequestVote) return from;
  return msgType === MessageType.MsgRequestVoteResponse && !reject ? to : undefined;
}

function checkEntries(message: Message, { matchTerm }: Basis, durable: DurableLog, actorOf: ActorOfNode): void {
  const { index } = message;
  // Without `matchTerm` there is nothing to check: the entry is no longer in the log. This can happen if a store
  // applies entries in the batch that persists them, and compacts the log before it sends the response.
  if (matchTerm === undefined || durable.has(index, matchTerm)) return;
  const missing = durable.lastIndex < index ? `ends at ${durable.lastIndex}` : `does not have entry ${index}`;
  const found = durable.termAt(index) === undefined ? missing : 'has another entry there';
  throw violated(
    PROPERTY,
    SECTION,
    `${who(message, actorOf)} acknowledges the log up to ${index}, but its durable log ${found}.`,
  );
}

function who({ msgType, from, to }: Message, actorOf: ActorOfNode): string {
  return `A message of type ${MessageType[msgType] ?? msgType} from ${actorOf(from)} to ${actorOf(to)}`;
}
