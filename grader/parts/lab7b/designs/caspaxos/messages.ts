import type { Operation, Result } from '#kit/design/replicated-store';

import type { Ballot } from './ballot';
import type { Register } from './register';

interface Attempt {
  readonly key: string;
  readonly ballot: Ballot;
}

export interface Prepare extends Attempt {
  readonly type: 'prepare';
}

/** The acceptor will accept no smaller ballot. It has last accepted `register`, with the ballot `accepted`. */
export interface Promised extends Attempt {
  readonly type: 'promised';
  readonly accepted: Ballot;
  readonly register: Register;
}

export interface Accept extends Attempt {
  readonly type: 'accept';
  readonly register: Register;
}

export interface Accepted extends Attempt {
  readonly type: 'accepted';
}

/** The acceptor has promised a greater ballot. */
export interface Refused extends Attempt {
  readonly type: 'refused';
  readonly promised: Ballot;
}

export type Answer = Promised | Accepted | Refused;

export type Message =
  | { readonly type: 'request'; readonly sequence: number; readonly operation: Operation }
  | { readonly type: 'reply'; readonly sequence: number; readonly result: Result }
  | Prepare
  | Accept
  | Answer;

export type Send = (to: number, message: Message) => void;
