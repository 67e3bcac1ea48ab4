// Promises of followers, and the lease that they give to a leader.
import { assert } from '#kit/assert';
import { TRANSFER_CONTEXT, hasContext } from '#kit/raft/context';
import type { LeaseClock } from '#kit/raft/reads';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

function clockOf({ lease }: RaftState['config']): LeaseClock {
  assert(lease !== null, 'this node has no leases');
  return lease;
}

export function promiseMs({ config }: RaftState): number {
  return (config.electionTicks - 1) * clockOf(config).tickMs;
}

export function leaseMs(state: RaftState): number {
  const { maxDrift } = clockOf(state.config);
  return promiseMs(state) * ((1 - maxDrift) / (1 + maxDrift));
}

export function promise({ config, reads }: RaftState): void {
  reads.promisedAt = clockOf(config).now();
}

export function ignoresForPromise(state: RaftState, message: Message): boolean {
  const isVoteRequest = message.msgType === MessageType.MsgRequestVote && !hasContext(message, TRANSFER_CONTEXT);
  if (!isVoteRequest && message.msgType !== MessageType.MsgPreVote) return false;
  return clockOf(state.config).now() < state.reads.promisedAt + promiseMs(state);
}

export function extendLease(state: RaftState): void {
  const { reads } = state;
  if (!reads.hasTransferred) reads.leaseEndsAt = reads.roundBeganAt + leaseMs(state);
}

export function hasLease({ config, reads }: RaftState): boolean {
  return config.lease !== null && !reads.hasTransferred && config.lease.now() < reads.leaseEndsAt;
}

export function giveUpLease({ reads }: RaftState): void {
  reads.hasTransferred = true;
  reads.leaseEndsAt = -Infinity;
}
