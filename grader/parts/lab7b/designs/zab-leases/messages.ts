/** The messages of Zab with leases, the data that they carry, and the times on which all servers agree. */
import type { Operation, Result } from '#kit/design/replicated-store';

export const PING_MS = 100;
/** For this long after a ping of its leader, a follower helps nobody else to become the leader. */
export const LEASE_MS = 800;

/** Names a state: that with which the leader of `epoch` began, plus its first `counter` transactions. */
export interface Zxid {
  readonly epoch: number;
  readonly counter: number;
}

export function isLater(a: Zxid, b: Zxid): boolean {
  return a.epoch === b.epoch ? a.counter > b.counter : a.epoch > b.epoch;
}

/** The last update of a client. */
export type Session = { readonly sequence: number; readonly result: Result };

/** The outcome of an update that the leader has executed. A `cas` that has failed writes only the session. */
export interface Transaction {
  readonly counter: number;
  readonly client: number;
  readonly session: Session;
  readonly write: { readonly key: string; readonly value: string } | null;
}

export interface Snapshot {
  readonly zxid: Zxid;
  readonly values: readonly (readonly [string, string])[];
  readonly sessions: readonly (readonly [number, Session])[];
}

export type Message =
  // Between a client and the leader, directly or through one follower.
  | { readonly type: 'request'; readonly client: number; readonly sequence: number; readonly operation: Operation }
  | { readonly type: 'response'; readonly client: number; readonly sequence: number; readonly result: Result }
  // Discovery.
  | { readonly type: 'probe' }
  | { readonly type: 'follower-info' | 'new-epoch' | 'refuse'; readonly epoch: number }
  | { readonly type: 'ack-epoch'; readonly epoch: number; readonly snapshot: Snapshot }
  // Synchronization and broadcast. `sentAt` is a time on the clock of the leader.
  | { readonly type: 'snap'; readonly epoch: number; readonly snapshot: Snapshot }
  | { readonly type: 'propose'; readonly epoch: number; readonly transactions: readonly Transaction[] }
  | { readonly type: 'ack'; readonly durable: Zxid }
  | { readonly type: 'ping'; readonly epoch: number; readonly counter: number; readonly sentAt: number }
  | { readonly type: 'pong'; readonly epoch: number; readonly sentAt: number; readonly stuckAt: Zxid | null };

export type MessageOf<Type extends Message['type']> = Message & { readonly type: Type };
