import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { describeNode, describeReceived } from '#grader/parts/lab2a/contracts/node-call';
import { TRANSFER_CONTEXT, hasContext } from '#kit/raft/context';
import type { RaftState } from '#kit/raft/state';
import { MessageType } from '#kit/wire/raft';
import type * as Lease from '#labs/lab5b/lease';

import { MARGIN_MS, allowedDurations, describeTiming, roundMs, showLeaseRange } from '../tests/durations';

const PROMISE_TOO_LONG: Clause = {
  broken: 'returned more than the time after which the node itself can campaign',
  hint: 'How soon after a heartbeat can the first tick come, and how soon the tick that starts an election?',
};
const PROMISE_LENGTH: Clause = {
  detail: 'safe durations',
  broken: 'returned a wrong length for a promise',
  hint: 'All members must agree on this length. Which formula does the page give for it?',
};
const LEASE_IS_SAFE: Clause = {
  broken: 'returned a length that is not safe',
  hint: 'Two clocks measure this time. In the worst case, which of them is fast, and which is slow?',
};
const LEASE_IS_USEFUL: Clause = {
  detail: 'safe durations',
  broken: 'returned a length that is safe, but more than one tick shorter than necessary',
  hint: 'A short lease costs more rounds. How long does the shortest promise last in real time, exactly?',
};
const BEGINS_PROMISE: Clause = {
  broken: 'did not begin a promise when the node answered a heartbeat',
  hint: 'The leader counts each response as a promise. Does your code record one for every heartbeat?',
};
const KEEPS_PROMISE: Clause = {
  broken: "let a request pass during the node's promise",
  hint: 'Which two kinds of request does a promise hold against? Does anything but time or a transfer end it?',
};
const LETS_PASS: Clause = {
  broken: "ignored a message that the node's promise does not cover",
  hint: 'Which messages does a promise hold against, and at which moment is it over?',
};
const LEASE_END: Clause = {
  broken: 'left a wrong value in `leaseEndsAt` when a round ended',
  hint: 'What is the earliest moment at which a member can have made its promise for this round?',
};
const HAS_LEASE: Clause = {
  broken: 'gave the wrong answer about whether the leader has a lease',
  hint: 'At which moment is a lease over, and what else ends it?',
};
const GIVES_UP: Clause = {
  broken: 'did not give up leases for the rest of the term',
  hint: "The target's vote requests can arrive much later. What keeps the next round from giving a new lease?",
};
const KEEPS_READS: Clause = {
  broken: 'dropped reads',
  hint: 'A round needs no lease. Why should a transfer affect the reads that wait for one?',
};

/** The latest result of a node's `promiseMs`. Other functions are not blamed for using it. */
const ownPromisesMs = new WeakMap<RaftState, number>();

/** Sets the sentences about the input, and returns the time on the node's clock. */
function readClock(call: Call, state: RaftState, describe: () => string): number {
  const now = state.config.lease!.now();
  call.given(() => `${describeNode(state.config.id, state)} Its clock showed ${roundMs(now)}. ${describe()}`);
  return now;
}

export function isLeased({ config, reads }: RaftState): boolean {
  return config.lease !== null && !reads.hasTransferred && reads.leaseEndsAt > config.lease.now();
}

export function expectPromised(call: Call, { config, reads }: RaftState): void {
  call.expect(BEGINS_PROMISE, { promisedAt: [config.lease!.now(), reads.promisedAt] });
}

/** The leader has the lease of a round that began at `beganAt`, unless it has given up leases. */
export function expectLeaseFrom(call: Call, { config, reads }: RaftState, beganAt: number): void {
  if (reads.hasTransferred) return;
  const allowed = allowedDurations(config);
  const minMs = call.overlooked.includes('safe durations') ? 2 * MARGIN_MS : allowed.leaseMsMin;
  const lengthMs = reads.leaseEndsAt - beganAt;
  call.check(lengthMs >= minMs - MARGIN_MS && lengthMs <= allowed.leaseMsMax + MARGIN_MS, LEASE_END, () => ({
    leaseEndsAt: [showLeaseRange(allowed, beganAt), roundMs(reads.leaseEndsAt)],
  }));
}

/** The contracts of a node that has leases. */
export const LEASE: Contracts<typeof Lease> = {
  promiseMs(call, state) {
    const { promiseMs } = allowedDurations(state.config);
    call.given(() => `${describeTiming(state.config)}.`);
    call.onReturn((result) => {
      ownPromisesMs.set(state, result);
      const clause = result > 0 && result < promiseMs ? PROMISE_LENGTH : PROMISE_TOO_LONG;
      call.check(Math.abs(result - promiseMs) < MARGIN_MS, clause, () => ({ result: [promiseMs, result] }));
    });
  },

  leaseMs(call, state) {
    const allowed = allowedDurations(state.config);
    call.given(() => `${describeTiming(state.config)}. So a promise lasts ${allowed.promiseMs} ms.`);
    call.onReturn((result) => {
      const values = () => ({ result: [showLeaseRange(allowed), roundMs(result)] as const });
      call.check(result <= allowed.leaseMsMax + MARGIN_MS, LEASE_IS_SAFE, values);
      call.check(result >= allowed.leaseMsMin - MARGIN_MS, LEASE_IS_USEFUL, values);
    });
  },

  promise(call, state) {
    if (state.config.lease === null) return;
    readClock(call, state, () => '');
    call.onReturn(() => expectPromised(call, state));
  },

  ignoresForPromise(call, state, message) {
    const { promisedAt } = state.reads;
    const { promiseMs } = allowedDurations(state.config);
    const describe = (): string =>
      `\`promisedAt\` was ${roundMs(promisedAt)}, and a promise lasts ${promiseMs} ms. ${describeReceived(message)}`;
    const elapsedMs = readClock(call, state, describe) - promisedAt;
    const isOrdinaryRequest = message.msgType === MessageType.MsgRequestVote && !hasContext(message, TRANSFER_CONTEXT);
    const isCovered = isOrdinaryRequest || message.msgType === MessageType.MsgPreVote;
    call.onReturn((result) => {
      const leftMs = (ownPromisesMs.get(state) ?? promiseMs) - elapsedMs;
      // Rounding errors may decide near the end, but not exactly at it.
      const isExact = leftMs === 0 && Number.isInteger(promisedAt) && !call.overlooked.includes('safe durations');
      if (isCovered && Math.abs(leftMs) < MARGIN_MS && !isExact) return;
      const expected = isCovered && leftMs > 0;
      call.expect(expected ? KEEPS_PROMISE : LETS_PASS, { result: [expected, Boolean(result)] });
    });
  },

  extendLease(call, state) {
    if (state.config.lease === null) return;
    const { roundBeganAt } = state.reads;
    readClock(call, state, () => `\`roundBeganAt\` was ${roundMs(roundBeganAt)}. ${describeTiming(state.config)}.`);
    call.onReturn(() => expectLeaseFrom(call, state, roundBeganAt));
  },

  hasLease(call, state) {
    if (state.config.lease === null) return;
    const { leaseEndsAt, hasTransferred, roundBeganAt } = state.reads;
    const describe = (): string =>
      `\`leaseEndsAt\` was ${roundMs(leaseEndsAt)}, and \`hasTransferred\` ${hasTransferred}.`;
    const now = readClock(call, state, describe);
    // A lease with a margin is still safe at its very end.
    if (now === leaseEndsAt && now < roundBeganAt + allowedDurations(state.config).leaseMsMax) return;
    call.onReturn((result) => call.expect(HAS_LEASE, { result: [isLeased(state), Boolean(result)] }));
  },

  giveUpLease(call, state) {
    const { reads } = state;
    const countReads = (): number => reads.waiting.length + reads.confirming.length + reads.confirmed.length;
    const count = countReads();
    readClock(call, state, () => '');
    call.onReturn(() => {
      call.expect(GIVES_UP, { hasTransferred: [true, reads.hasTransferred] });
      call.expect(KEEPS_READS, { 'number of reads': [count, countReads()] });
    });
  },
};
