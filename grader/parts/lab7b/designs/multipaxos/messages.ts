import type { Operation, Result } from '#kit/design/replicated-store';

export interface Command {
  readonly client: number;
  readonly sequence: number;
  readonly operation: Operation;
}

/** The value of a slot. `null` fills a gap. */
export type Decree = Command | null;

export interface Vote {
  readonly slot: number;
  readonly ballot: number;
  readonly decree: Decree;
}

/** The latest update of a client that was applied. */
export interface Session {
  readonly sequence: number;
  readonly result: Result;
}

/** The state after the slot `applied`. */
export interface Snapshot {
  readonly applied: number;
  readonly data: readonly (readonly [key: string, value: string])[];
  readonly sessions: readonly (readonly [client: number, session: Session])[];
}

export type Message =
  // A server forwards a client's request to the leader, and passes the reply back.
  | { type: 'request'; command: Command }
  | { type: 'forward'; command: Command }
  | { type: 'reply'; client: number; sequence: number; result: Result; leader: number }
  // Before it starts a ballot, a server asks whether a majority misses the leader, too.
  | { type: 'canvass'; nonce: number }
  | { type: 'support'; nonce: number; promised: number }
  // Phase 1. Applied slots have no votes, so an acceptor that is ahead sends a snapshot.
  | { type: 'prepare'; ballot: number; applied: number }
  | { type: 'promise'; ballot: number; votes: Vote[]; snapshot: Snapshot | null }
  // Phase 2.
  | { type: 'accept'; ballot: number; slot: number; decree: Decree; applied: number }
  | { type: 'accepted'; ballot: number; slot: number }
  | { type: 'reject'; promised: number }
  // Heartbeats, which also confirm reads.
  | { type: 'ping'; ballot: number; round: number; applied: number }
  | { type: 'pong'; ballot: number; round: number; applied: number; isBehind: boolean }
  // Chosen slots, for a server that is behind.
  | { type: 'decrees'; first: number; decrees: Decree[] }
  | { type: 'snapshot'; snapshot: Snapshot };

export type MessageOf<Type> = Extract<Message, { type: Type }>;

/** Also sends to the server itself. */
export type Send = (to: number, message: Message) => void;
