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
 * The host calls these functions only if `config.lease` is set.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

/**
 * How long a promise lasts, in milliseconds on the clock of the node that gives
 * it: `electionTicks - 1` intervals of ticks. The node itself can campaign
 * after `electionTicks` ticks, and the first of them can follow the heartbeat
 * at once.
 */
export function promiseMs({ config }: RaftState): number {
  throw new NotImplemented('lab5b: promiseMs');
}

/**
 * How long a lease lasts, in milliseconds on the leader's clock. It must be
 * over when the first promise ends, for all clocks that count between
 * `1 - maxDrift` and `1 + maxDrift` ms in one real millisecond. It is at most
 * `tickMs` shorter than this requires.
 */
export function leaseMs(state: RaftState): number {
  throw new NotImplemented('lab5b: leaseMs');
}

/** This node answers a heartbeat of its leader: the promise begins now. */
export function promise({ config, reads }: RaftState): void {
  throw new NotImplemented('lab5b: promise');
}

/**
 * Whether a message must be ignored, because this node has promised it: no
 * response, and no new term. The host asks before it does anything else with a
 * message. While a promise lasts, a node ignores vote requests and pre-votes,
 * also those of later terms.
 *
 * - A node that restarts does not know what it has promised. So `promisedAt` is
 *   at first the time of its start.
 * - The exception is a leader transfer, whose vote requests have the context
 *   `TRANSFER_CONTEXT` (part 5a): that leader has given up its lease.
 */
export function ignoresForPromise(state: RaftState, message: Message): boolean {
  throw new NotImplemented('lab5b: ignoresForPromise');
}

/**
 * A majority has answered in the latest round. Afterwards the lease ends
 * `leaseMs` after the earliest moment at which a member can have made its
 * promise for that round.
 */
export function extendLease(state: RaftState): void {
  throw new NotImplemented('lab5b: extendLease');
}

/** Whether this leader may read without a round. */
export function hasLease({ config, reads }: RaftState): boolean {
  throw new NotImplemented('lab5b: hasLease');
}

/**
 * This leader begins to transfer its leadership. The members will vote for the
 * target in spite of their promises, and its vote requests can be late. So this
 * leader has no lease for the rest of its term.
 */
export function giveUpLease({ reads }: RaftState): void {
  throw new NotImplemented('lab5b: giveUpLease');
}
