/**
 * Part 5b: leases (Raft thesis, section 6.4.1). A node that answers a heartbeat **promises** to
 * vote for no other node for some time. So after a majority has answered, no other leader can be
 * elected for that time, and the leader may read without asking anyone: it has a **lease**.
 *
 * Each node measures this time with its own clock. So a lease is safe only if no clock drifts more
 * than `maxDrift`. ReadIndex needs no clock.
 *
 * These functions are for the case that `config.lease` is set. The host calls `ignoresForPromise`
 * and `giveUpLease`, and your read-index.ts calls `promise`, `extendLease` and `hasLease`.
 */
import { TRANSFER_CONTEXT, hasContext } from '#kit/raft/context';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

/**
 * Returns how long a promise lasts, in milliseconds on the clock of the node that makes it:
 * `electionTicks - 1` times `tickMs`. It cannot be longer, because the node itself can campaign
 * after `electionTicks` ticks, and the first of them can follow the heartbeat at once.
 */
export function promiseMs({ config }: RaftState): number {
  return (config.electionTicks - 1) * config.lease!.tickMs;
}

/**
 * Returns how long a lease lasts, in milliseconds on the leader's clock. It must be over when the
 * first promise ends, for all clocks that count between `1 - maxDrift` and `1 + maxDrift` ms in one
 * real millisecond. It may be up to `tickMs` shorter than the longest safe length.
 *
 * @hint
 * In the worst case the clock of the promising node is the fastest possible one, and the leader's
 * is the slowest. Divide the promise by the first rate to get real time, and multiply by the
 * second.
 */
export function leaseMs(state: RaftState): number {
  const { maxDrift } = state.config.lease!;
  return (promiseMs(state) / (1 + maxDrift)) * (1 - maxDrift);
}

/**
 * Begins a promise now (`reads.promisedAt`), because this node is answering its leader's heartbeat.
 */
export function promise({ config, reads }: RaftState): void {
  reads.promisedAt = config.lease!.now();
}

/**
 * Returns whether the host must drop a message because of this node's promise, so that it gets no
 * response and does not change the term. The host calls this before it does anything else with a
 * message. While a promise lasts, a node ignores vote requests and pre-votes, even those of later
 * terms.
 *
 * - A node that restarts does not know what it has promised. So the host sets `promisedAt` to the
 *   time of the start.
 * - The exception is a leader transfer, whose vote requests have the context `TRANSFER_CONTEXT`
 *   (from `#kit/raft/context`), because that leader has given up its lease.
 */
export function ignoresForPromise(state: RaftState, message: Message): boolean {
  const asksForVote =
    message.msgType === MessageType.MsgRequestVote || message.msgType === MessageType.MsgPreVote;
  const isPromised = state.config.lease!.now() - state.reads.promisedAt < promiseMs(state);
  return asksForVote && isPromised && !hasContext(message, TRANSFER_CONTEXT);
}

/**
 * Extends the lease (`reads.leaseEndsAt`), because a majority has answered the latest round. The
 * lease then ends `leaseMs` after the earliest moment at which a member can have made its promise
 * for that round.
 *
 * @hint
 * The lease begins when the round began (`reads.roundBeganAt`), and not when the answers came: the
 * promises are older than the answers.
 */
export function extendLease(state: RaftState): void {
  state.reads.leaseEndsAt = state.reads.roundBeganAt + leaseMs(state);
}

/**
 * Returns whether this leader may read without a round: its lease has not ended, and it has not
 * given it up.
 */
export function hasLease({ config, reads }: RaftState): boolean {
  return !reads.hasTransferred && config.lease!.now() < reads.leaseEndsAt;
}

/**
 * The host calls this when the leader begins to transfer its leadership. The members will vote for
 * the target in spite of their promises, and the target's vote requests can arrive at any later
 * time. So this leader has no lease for the rest of its term (`reads.hasTransferred`).
 */
export function giveUpLease({ reads }: RaftState): void {
  reads.hasTransferred = true;
}
