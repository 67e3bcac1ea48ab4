/**
 * The messages of the store, and the data that they carry. Sections are those of Ongaro and
 * Ousterhout (2014).
 */
import type { Operation, Result } from '#kit/design/replicated-store';

/**
 * An operation with its identity. A client numbers its operations from 1, and a retry keeps the
 * number.
 */
export interface Command {
  readonly client: number;
  readonly sequence: number;
  readonly operation: Operation;
}

/** An entry of the log. Its index is its position. */
export interface Entry {
  readonly term: number;
  /** `null` in the empty entry with which a leader begins its term. */
  readonly command: Command | null;
}

/** The latest write of a client that was applied. */
export interface Session {
  readonly sequence: number;
  readonly result: Result;
}

/** The state machine as plain data, for the disk and the network. */
export interface MachineState {
  readonly values: readonly (readonly [key: string, value: string])[];
  readonly sessions: readonly (readonly [client: number, session: Session])[];
}

/** The state after the entry with this index and term (section 7). */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly state: MachineState;
}

/** From a client to a server. The sender's id completes the identity of the command. */
export interface Request {
  readonly type: 'request';
  readonly sequence: number;
  readonly operation: Operation;
}

/** From the leader to a client: the operation with this number has taken effect. */
export interface Reply {
  readonly type: 'reply';
  readonly sequence: number;
  readonly result: Result;
}

/**
 * From a server that does not lead to a client. An earlier copy of the request may still take
 * effect.
 */
export interface Redirect {
  readonly type: 'redirect';
  readonly sequence: number;
  /** `null` if the server knows no leader. */
  readonly leader: number | null;
}

/** From a candidate to all other servers, with the end of its log (section 5.2). */
export interface RequestVote {
  readonly type: 'requestVote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** A granted vote. A server that refuses does not answer. */
export interface Vote {
  readonly type: 'vote';
  readonly term: number;
}

/** Without entries, this is a heartbeat. */
export interface Append {
  readonly type: 'append';
  readonly term: number;
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
  /**
   * The answer repeats this number. So the leader knows which reads had arrived before it sent this
   * message.
   */
  readonly round: number;
}

/** Sent instead of entries that the leader has compacted. The answer is `Appended`. */
export interface InstallSnapshot {
  readonly type: 'installSnapshot';
  readonly term: number;
  readonly snapshot: Snapshot;
  readonly round: number;
}

/** The follower's log equals the leader's up to `matchIndex`, and is on its disk. */
export interface Appended {
  readonly type: 'appended';
  readonly term: number;
  readonly matchIndex: number;
  readonly round: number;
}

/**
 * The follower does not have the leader's entry at `previousIndex`. The leader should continue
 * after `hintIndex`.
 */
export interface Rejected {
  readonly type: 'rejected';
  readonly term: number;
  readonly previousIndex: number;
  readonly hintIndex: number;
  readonly round: number;
}

/** Tells a leader of an earlier term that it was replaced. */
export interface NewerTerm {
  readonly type: 'newerTerm';
  readonly term: number;
}

/** A message between servers. Each one carries its sender's term. */
export type PeerMessage =
  | RequestVote
  | Vote
  | Append
  | InstallSnapshot
  | Appended
  | Rejected
  | NewerTerm;

/** Everything that a server or a client sends. */
export type Message = Request | Reply | Redirect | PeerMessage;
