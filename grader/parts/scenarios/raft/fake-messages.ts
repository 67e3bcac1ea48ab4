import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, type HardState, type Message, MessageType } from '#kit/wire/raft';

/** The fields that every message has. */
export interface Envelope {
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

type LogEnd = Pick<Message, 'index' | 'logTerm'>;

/**
 * Turns two drawn numbers into a possible end of a log. Only an empty log ends at index 0 or in term 0, and all entries
 * of a candidate are older than its election.
 */
export function possibleEnd({ index, logTerm }: LogEnd, electionTerm = Infinity): LogEnd {
  const end = { index, logTerm: Math.min(logTerm, electionTerm - 1) };
  return end.index > 0 && end.logTerm > 0 ? end : { index: 0, logTerm: 0 };
}

export function voteRequest({ from, to, term }: Envelope, log = { index: 0, logTerm: 0 }): Message {
  return makeMessage(MessageType.MsgRequestVote, to, { from, term, ...log });
}

export function vote({ from, to, term }: Envelope, reject = false): Message {
  return makeMessage(MessageType.MsgRequestVoteResponse, to, { from, term, reject });
}

export function heartbeat({ from, to, term }: Envelope, commit = 0): Message {
  return makeMessage(MessageType.MsgHeartbeat, to, { from, term, commit });
}

export function heartbeatResponse({ from, to, term }: Envelope): Message {
  return makeMessage(MessageType.MsgHeartbeatResponse, to, { from, term });
}

/** The fields of an append. `index` and `logTerm` identify the entry that precedes `entries`. */
export interface AppendFields {
  readonly index: number;
  readonly logTerm: number;
  readonly entries?: Entry[];
  readonly commit?: number;
}

export function appendMessage({ from, to, term }: Envelope, fields: AppendFields): Message {
  const content = { from, term, ...fields };
  return makeMessage(MessageType.MsgAppend, to, content);
}

export function snapshot({ from, to, term }: Envelope, index: number, logTerm = term): Message {
  const metadata = { index, term: logTerm, confState: { nodes: [from, to] } };
  return makeMessage(MessageType.MsgSnapshot, to, { from, term, snapshot: { data: EMPTY_BYTES, metadata } });
}

/** The response of a follower whose log matches up to `index`. */
export function appendResponse({ from, to, term }: Envelope, index: number): Message {
  return makeMessage(MessageType.MsgAppendResponse, to, { from, term, index });
}

export function appendRejection({ from, to, term }: Envelope, index: number): Message {
  return makeMessage(MessageType.MsgAppendResponse, to, { from, term, index, reject: true });
}

/**
 * Creates entries with these terms, starting at index `first`. The data of each entry contains its index, its term and
 * `note`.
 */
export function entriesOf(terms: readonly number[], first = 1, note = ''): Entry[] {
  return terms.map((term, i) => makeEntry(term, first + i, bytesOf(`${first + i}@${term}${note}`)));
}

export function repeated<Value>(value: Value, times: number): Value[] {
  return Array.from({ length: times }, () => value);
}

/** The storage of a node whose log has entries of these terms. Its term is the last entry's. */
export function storageWith(terms: readonly number[], hardState: Partial<HardState> = {}): MemoryRaftStorage {
  const storage = new MemoryRaftStorage();
  storage.append(entriesOf(terms));
  storage.setHardState({ term: terms.at(-1) ?? 0, vote: 0, commit: 0, ...hardState });
  return storage;
}

/** Marks the entries up to `index` as applied and compacts them. 0 compacts nothing. */
export function compactTo(storage: MemoryRaftStorage, index: number): MemoryRaftStorage {
  if (index === 0) return storage;
  storage.setAppliedIndex(index);
  storage.truncate(index);
  return storage;
}
