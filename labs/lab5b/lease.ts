// Part lab5b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5b`. `npx typekv docs lab5b` opens the lesson.
/**
 * Part 5b: leases (Raft thesis, section 6.4.1). A node that answers a heartbeat
 * **promises** to vote for no other node for some time. So after a majority has
 * answered, no other leader can be elected for that time, and the leader may
 * read without asking anyone: it has a **lease**.
 *
 * Each node measures this time with its own clock. So a lease is safe only if
 * no clock drifts more than `maxDrift`. ReadIndex needs no clock.
 *
 * These functions are for the case that `config.lease` is set. The host calls
 * `ignoresForPromise` and `giveUpLease`, and your read-index.ts calls
 * `promise`, `extendLease` and `hasLease`.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

/**
 * Returns how long a promise lasts, in milliseconds on the clock of the node
 * that makes it: `electionTicks - 1` times `tickMs`. It cannot be longer,
 * because the node itself can campaign after `electionTicks` ticks, and the
 * first of them can follow the heartbeat at once.
 */
export function promiseMs({ config }: RaftState): number {
  throw new NotImplemented('lab5b: promiseMs');
}

/**
 * Returns how long a lease lasts, in milliseconds on the leader's clock. It
 * must be over when the first promise ends, for all clocks that count between
 * `1 - maxDrift` and `1 + maxDrift` ms in one real millisecond. It may be up to
 * `tickMs` shorter than the longest safe length.
 */
export function leaseMs(state: RaftState): number {
  throw new NotImplemented('lab5b: leaseMs');
}

/**
 * Begins a promise now (`reads.promisedAt`), because this node is answering its
 * leader's heartbeat.
 */
export function promise({ config, reads }: RaftState): void {
  throw new NotImplemented('lab5b: promise');
}

/**
 * Returns whether the host must drop a message because of this node's promise,
 * so that it gets no response and does not change the term. The host calls this
 * before it does anything else with a message. While a promise lasts, a node
 * ignores vote requests and pre-votes, even those of later terms.
 *
 * - A node that restarts does not know what it has promised. So the host sets
 *   `promisedAt` to the time of the start.
 * - The exception is a leader transfer, whose vote requests have the context
 *   `TRANSFER_CONTEXT` (from `#kit/raft/context`), because that leader has
 *   given up its lease.
 */
export function ignoresForPromise(state: RaftState, message: Message): boolean {
  throw new NotImplemented('lab5b: ignoresForPromise');
}

/**
 * Extends the lease (`reads.leaseEndsAt`), because a majority has answered the
 * latest round. The lease then ends `leaseMs` after the earliest moment at
 * which a member can have made its promise for that round.
 */
export function extendLease(state: RaftState): void {
  throw new NotImplemented('lab5b: extendLease');
}

/**
 * Returns whether this leader may read without a round: its lease has not
 * ended, and it has not given it up.
 */
export function hasLease({ config, reads }: RaftState): boolean {
  throw new NotImplemented('lab5b: hasLease');
}

/**
 * The host calls this when the leader begins to transfer its leadership. The
 * members will vote for the target in spite of their promises, and the target's
 * vote requests can arrive at any later time. So this leader has no lease for
 * the rest of its term (`reads.hasTransferred`).
 */
export function giveUpLease({ reads }: RaftState): void {
  throw new NotImplemented('lab5b: giveUpLease');
}
