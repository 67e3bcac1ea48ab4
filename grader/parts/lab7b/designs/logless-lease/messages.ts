/** The messages. A leader sends whole states, so there are none for logs or snapshots. */
import type { Result } from '#kit/design/replicated-store';
import type { Command, State } from './state';

/** Names a state: the term of the leader that has made it, and a number that grows with each new state. */
export interface Stamp {
  readonly term: number;
  readonly version: number;
}

export type Message =
  | { type: 'request'; command: Command }
  | { type: 'reply'; client: number; sequence: number; result: Result }
  // A poll asks whether an election could succeed, without raising any term.
  | { type: 'poll'; term: number; stamp: Stamp; nonce: number }
  | { type: 'opinion'; term: number; nonce: number; isInFavor: boolean }
  | { type: 'elect'; term: number; stamp: Stamp }
  | { type: 'vote'; term: number }
  // `state` is left out if the follower is known to have it. `sentAt` is a time of the leader's clock.
  | { type: 'push'; term: number; version: number; state: State | null; sentAt: number }
  | { type: 'stored'; term: number; stamp: Stamp; sentAt: number }
  | { type: 'outdated'; term: number };

export type MessageOf<Type extends Message['type']> = Extract<Message, { type: Type }>;

/** Positive if `left` is newer than `right`, and zero if they are the same. */
export function compareStamps(left: Stamp, right: Stamp): number {
  return left.term - right.term || left.version - right.version;
}
