/** The messages of a store that has a separate Paxos log for each key. */
import type { Operation, Result } from '#kit/design/replicated-store';

/** An operation with its identity. A client numbers its operations 1, 2, 3, and so on. */
export interface Command {
  readonly client: number;
  readonly sequence: number;
  readonly operation: Operation;
}

/** The value of a slot. If it is chosen, its author owns the next slot. */
export interface Batch {
  readonly author: number;
  readonly commands: readonly Command[];
}

export interface Vote {
  readonly ballot: number;
  readonly batch: Batch;
}

/** The latest operation of a client on a key. The value that a `get` has read is not kept. */
export interface Session {
  readonly sequence: number;
  readonly result: boolean | null;
}

/** What the chosen slots of a key amount to. It is equal on all servers that are at the same slot. */
export interface KeyState {
  /** The first slot that is not applied. */
  readonly slot: number;
  /** The only server that may use ballot 0 in this slot. */
  readonly owner: number;
  readonly value: string | null;
  readonly sessions: Readonly<Record<number, Session>>;
}

/** `waiting` has the commands that an acceptor knows of, so that the proposer serves clients that cannot reach it. */
export type PeerMessage = { readonly key: string; readonly slot: number } & (
  | { type: 'prepare'; ballot: number }
  | { type: 'promise'; ballot: number; vote: Vote | null; waiting: Command[] }
  | { type: 'accept'; ballot: number; batch: Batch }
  | { type: 'accepted'; ballot: number; waiting: Command[] }
  | { type: 'rejected'; promised: number }
  | { type: 'chosen'; batch: Batch }
  | { type: 'lagging' }
  | { type: 'catchUp'; state: KeyState }
);

/** What a server knows about a key. `hasVote` says that `slot` may be chosen without its knowledge. */
export interface ReadReply {
  readonly type: 'readReply';
  readonly sequence: number;
  readonly slot: number;
  readonly value: string | null;
  readonly hasVote: boolean;
}

export type Message =
  | PeerMessage
  | ReadReply
  | { type: 'read'; sequence: number; key: string }
  | { type: 'request'; command: Command }
  | { type: 'reply'; sequence: number; result: Result };
