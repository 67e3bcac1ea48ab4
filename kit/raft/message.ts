import { EMPTY_BYTES, printBytes } from '#kit/bytes';
import { describeRanges } from '#kit/index-ranges';
import { TRANSFER_CONTEXT, hasContext } from '#kit/raft/context';
import {
  type ConfChange,
  type ConfChangeSingle,
  ConfChangeTransition,
  ConfChangeType,
  type ConfChangeV2,
  type Entry,
  EntryType,
  type Message,
  MessageType,
} from '#kit/wire/raft';

/**
 * Creates a message for the node `to`: `makeMessage(MessageType.MsgHeartbeat, 2, { commit: 5 })`. The fields that you
 * leave out are 0, false or empty. The host fills in `from` and `term`.
 */
export function makeMessage(msgType: MessageType, to: number, fields: Partial<Message> = {}): Message {
  return {
    msgType,
    to,
    from: 0,
    term: 0,
    logTerm: 0,
    index: 0,
    entries: [],
    commit: 0,
    snapshot: undefined,
    reject: false,
    ...fields,
  };
}

/** Creates a log entry. The term comes first: `makeEntry(2, 7)` is the entry at index 7 of term 2, without data. */
export function makeEntry(
  term: number,
  index: number,
  data: Uint8Array = EMPTY_BYTES,
  entryType = EntryType.EntryNormal,
): Entry {
  return { entryType, term, index, data };
}

/** The names of the message types, as traces show them. */
const NAMES: Readonly<Record<MessageType, string>> = {
  [MessageType.MsgHup]: 'hup',
  [MessageType.MsgBeat]: 'beat',
  [MessageType.MsgPropose]: 'propose',
  [MessageType.MsgAppend]: 'append',
  [MessageType.MsgAppendResponse]: 'append response',
  [MessageType.MsgRequestVote]: 'vote',
  [MessageType.MsgRequestVoteResponse]: 'vote response',
  [MessageType.MsgSnapshot]: 'snapshot',
  [MessageType.MsgHeartbeat]: 'heartbeat',
  [MessageType.MsgHeartbeatResponse]: 'heartbeat response',
  [MessageType.MsgTransferLeader]: 'transfer',
  [MessageType.MsgTimeoutNow]: 'timeout now',
  [MessageType.MsgReadIndex]: 'read index',
  [MessageType.MsgReadIndexResp]: 'read index response',
  [MessageType.MsgPreVote]: 'pre-vote',
  [MessageType.MsgPreVoteResp]: 'pre-vote response',
};

/** The name of a message type, as traces show it: `append`. */
export function messageName(msgType: MessageType): string {
  return NAMES[msgType] ?? `type ${msgType}`;
}

/** Describes an entry's data in human-readable form. */
export type DescribeData = (data: Uint8Array) => string;

/**
 * One human-readable line: `append 1→2 term 3: entries 5..7 after 4@2, commit 4`. Up to three entries are shown with
 * their data.
 */
export function describeMessage(message: Message, describeData?: DescribeData): string {
  const { msgType, from, to, term } = message;
  const content = describeContent(message, describeData);
  return `${messageName(msgType)} ${from}→${to} term ${term}${content && `: ${content}`}`;
}

/** The part of that line after the term: `entries 5..7 after 4@2, commit 4`. It may be empty. */
export function describeContent(message: Message, describeData?: DescribeData): string {
  const { msgType, term, index, logTerm, entries, commit, reject, context } = message;
  const round = context === undefined ? '' : `round ${printBytes(context)}`;
  const read = context === undefined ? '' : `read ${printBytes(context)}`;
  switch (msgType) {
    case MessageType.MsgAppend:
      return `${describeEntries(entries, describeData)} after ${index}@${logTerm}, commit ${commit}`;
    case MessageType.MsgAppendResponse:
      return reject ? `rejected, try ${index}@${logTerm}` : `matches to ${index}`;
    case MessageType.MsgRequestVote:
      return `log ends at ${index}@${logTerm}${hasContext(message, TRANSFER_CONTEXT) ? ', for a leader transfer' : ''}`;
    case MessageType.MsgRequestVoteResponse:
      return reject ? 'rejected' : 'granted';
    case MessageType.MsgPreVote:
      return `asks for an election in term ${term}, log ends at ${index}@${logTerm}${round && `, ${round}`}`;
    case MessageType.MsgPreVoteResp:
      return (
        (reject ? `no, the voter is in term ${term}` : `yes to an election in term ${term}`) +
        `${round && `, ${round}`}`
      );
    case MessageType.MsgHeartbeat:
      return `commit ${commit}${round && `, ${round}`}`;
    case MessageType.MsgHeartbeatResponse:
      return round;
    case MessageType.MsgReadIndex:
      return read;
    case MessageType.MsgReadIndexResp:
      return `index ${index}${read && ` for ${read}`}`;
    default:
      return '';
  }
}

const FEW = 3;

function describeEntries(entries: readonly Entry[], describeData?: DescribeData): string {
  if (entries.length === 0) return 'no entries';
  const place = ({ index, term }: Entry): string => `${index}@${term}`;
  if (entries.length > FEW) return `entries ${describeRanges(entries, place, '..')}`;
  const describe = (entry: Entry): string =>
    describeData === undefined ? place(entry) : `${place(entry)} (${describeData(entry.data)})`;
  return `entries ${entries.map(describe).join(' ')}`;
}

const CHANGES: Readonly<Record<ConfChangeType, string>> = {
  [ConfChangeType.AddNode]: 'add',
  [ConfChangeType.RemoveNode]: 'remove',
  [ConfChangeType.AddLearnerNode]: 'make a learner of',
};

/** Describes a change of the members: `add node 4`. */
export function describeConfChange({ changeType, nodeId }: ConfChange | ConfChangeSingle): string {
  return `${CHANGES[changeType]} node ${nodeId}`;
}

/** Describes a change of several members: `add node 4, remove node 3`, or `leave the joint configuration`. */
export function describeConfChangeV2({ changes, transition }: ConfChangeV2): string {
  const isAuto = transition === ConfChangeTransition.Auto;
  if (changes.length === 0) return isAuto ? 'leave the joint configuration' : 'enter a joint configuration';
  return `${changes.map(describeConfChange).join(', ')}${isAuto ? '' : ` (${ConfChangeTransition[transition]})`}`;
}
