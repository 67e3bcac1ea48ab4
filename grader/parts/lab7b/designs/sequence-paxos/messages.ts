/** The messages of Sequence Paxos and of its ballot leader election. */
import type { Operation, Result } from '#kit/design/replicated-store';

/** An operation, named by its client and by its number among the operations of that client. */
export interface Command {
  readonly client: number;
  readonly sequence: number;
  readonly operation: Operation;
}

/** The latest update of a client that was executed. */
export interface Session {
  readonly sequence: number;
  readonly result: Result;
}

/** The state after the first `length` commands of the log. */
export interface Snapshot {
  readonly length: number;
  readonly values: readonly (readonly [string, string])[];
  readonly sessions: readonly (readonly [number, Session])[];
}

/** The end of a log, from position `start` on. It has a snapshot if commands that were asked for are compacted. */
export interface Tail {
  readonly snapshot: Snapshot | null;
  readonly start: number;
  readonly commands: readonly Command[];
}

export type Message =
  | { type: 'request'; command: Command }
  | { type: 'reply'; client: number; sequence: number; result: Result }
  | { type: 'ping'; round: number }
  | { type: 'pong'; round: number; promised: number; isLeader: boolean; seesLeader: boolean }
  | { type: 'prepare'; ballot: number; decided: number }
  | { type: 'promise'; ballot: number; acceptedBallot: number; tail: Tail }
  // Extends a log that is known to be a prefix of the leader's. Without commands, it is a heartbeat.
  | { type: 'accept'; ballot: number; tail: Tail; decided: number; probe: number }
  | { type: 'accepted'; ballot: number; length: number; probe: number }
  // A follower that cannot use an `accept` asks for a `sync`, which replaces the undecided part of its log.
  | { type: 'behind'; ballot: number; start: number }
  | { type: 'sync'; ballot: number; tail: Tail };

export type MessageOf<Type extends Message['type']> = Extract<Message, { type: Type }>;

/** The length of the log that ends with `tail`. */
export function endOf(tail: Tail): number {
  return tail.start + tail.commands.length;
}

export function majorityOf(servers: readonly number[]): number {
  return Math.floor(servers.length / 2) + 1;
}
