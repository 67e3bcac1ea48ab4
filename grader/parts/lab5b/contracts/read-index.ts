import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { describeNode, describeReceived, expectSent, onNode } from '#grader/parts/lab2a/contracts/node-call';
import { ROLE_CHANGE } from '#grader/parts/lab2a/contracts/roles';
import { knownTerm } from '#grader/parts/scenarios/raft/log-facts';
import { watchQueuedContexts } from '#grader/parts/scenarios/raft/queued-contexts';
import { equalValues } from '#harness/checkers/difference';
import { printBytes, toHex } from '#kit/bytes';
import { contextOf, hasContext } from '#kit/raft/context';
import type { ReadState } from '#kit/raft/reads';
import { MessageType } from '#kit/wire/raft';
import type * as ReadIndex from '#labs/lab5b/read-index';

import { LeaderReads } from './leader-reads';
import { expectPromised } from './lease';

const ASKS_LEADER: Clause = {
  broken: "did not ask exactly the node's leader for the index, with the context of the read",
  hint: 'Only a leader can find the index of a read. Does this node know one, and how will it recognize the answer?',
};
const WAITS_FOR_LEADER: Clause = {
  broken: 'gave a read an index on a node that is not the leader',
  hint: 'Can this node know whether its commit index covers every acknowledged write?',
};
const KEEPS_INDEX: Clause = {
  broken: 'did not add the read with its index to `confirmed`',
  hint: 'The node may be far behind this index. Where does the read wait until the node has applied it?',
};
const COMMITS_PROVEN: Clause = {
  broken: 'changed the commit index',
  hint: "The leader's entry at this index is committed. Does the response prove that this node has the same entry?",
};
const TICKS: Clause = {
  broken: "did not count the tick as lab2a's `tickHeartbeat` does",
  hint: 'The host calls this function instead of `tickHeartbeat`. Who sends the periodic heartbeats now?',
};
const ECHOES_CONTEXT: Clause = {
  broken: 'did not send exactly one response with the context of the heartbeat',
  hint: 'How does the leader know which of its heartbeats this response belongs to?',
};
const COUNTS_RESPONSE: Clause = {
  broken: 'did not record a response to the round in flight',
  hint: 'Which context do the heartbeats of this round have, and how do you compare two contexts?',
};
const IGNORES_RESPONSE: Clause = {
  broken: 'counted a response that does not belong to the round in flight',
  hint: 'Does this response prove that the node still led when the round began?',
};
const DROPS_ROUND: Clause = {
  broken: 'kept the round in flight',
  hint: 'If this node leads again, which index would the responses of the later term confirm?',
};
const KEEPS_CONFIRMED: Clause = {
  broken: 'dropped reads that already had their index',
  hint: 'Can a change of leaders make the index of a read wrong?',
};
const ALLOWS_LEASES: Clause = {
  broken: 'left `hasTransferred` set',
  hint: 'For how long does a transfer keep a leader from having a lease?',
};
const RETURNS_APPLIED: Clause = {
  broken: 'did not return exactly the reads that the host can answer now',
  hint: 'Which entries must the data contain before a read is answered? When are they older than `log.applied` says?',
};
const KEEPS_UNAPPLIED: Clause = {
  broken: 'left the wrong reads in `confirmed`',
  hint: 'Which reads will the host still ask for, and which has it just received?',
};

const contextsOf = (reads: readonly ReadState[]): Uint8Array[] => reads.map(({ context }) => context);

/** Whether two lists have the same contexts, in any order. A duplicated response may or may not repeat one. */
function haveSameContexts(left: readonly Uint8Array[], right: readonly Uint8Array[]): boolean {
  return new Set(left.map(toHex)).symmetricDifference(new Set(right.map(toHex))).size === 0;
}

export const READ_INDEX: Contracts<typeof ReadIndex> = {
  readIndex(call, state, context) {
    const { config, leader, reads } = state;
    const got = (): string => `It got the read ${printBytes(context)}.`;
    if (state.role === 'leader')
      return new LeaderReads(call, state, { got, read: { from: config.id, context } }).watch();
    const count = reads.confirmed.length;
    onNode(call, state, {
      got: () => `${got()} \`leader\` was ${leader}.`,
      changes: ['messages'],
      ensure(_before, sent) {
        call.expect(WAITS_FOR_LEADER, { 'reads in confirmed': [count, reads.confirmed.length] });
        expectSent(call, ASKS_LEADER, sent, MessageType.MsgReadIndex, leader === 0 ? [] : [leader]);
        for (const request of sent) call.expect(ASKS_LEADER, { context: [context, request.context] });
      },
    });
  },

  handleReadIndex(call, state, message) {
    const read = { from: message.from, context: message.context! };
    new LeaderReads(call, state, { got: () => describeReceived(message), read }).watch();
  },

  handleReadIndexResponse(call, state, message) {
    const { index, context, term } = message;
    const mayCommit = knownTerm(state.log, index) === term;
    onNode(call, state, {
      got: ({ log }) => `${describeReceived(message)} It had applied ${log.applied}.`,
      // A message of the leader may also count as a sign of life.
      changes: ['commit', 'role', 'timer'],
      ensure({ log }) {
        const isKept = state.reads.confirmed.findLast(
          (read) => equalValues(read.context, context) && read.index === index,
        );
        call.check(isKept !== undefined, KEEPS_INDEX, () => ({
          'last read in confirmed': [{ index, context }, state.reads.confirmed.at(-1)],
        }));
        if (!mayCommit) call.expect(COMMITS_PROVEN, { committed: [log.committed, state.log.committed] });
      },
    });
  },

  continueReads(call, state) {
    if (state.role === 'leader') new LeaderReads(call, state, { mustContinue: true }).watch();
  },

  tickWithReads(call, state) {
    const { heartbeatElapsed, config, messages } = state;
    const queued = messages.length;
    new LeaderReads(call, state, { changes: [...ROLE_CHANGE, 'active'] }).watch();
    watchQueuedContexts(call, state);
    call.onReturn(() => {
      if (state.role !== 'leader' || state.messages.length > queued) return;
      const ticks = (heartbeatElapsed + 1) % config.heartbeatTicks;
      if (state.members.length > 1) call.expect(TICKS, { heartbeatElapsed: [ticks, state.heartbeatElapsed] });
    });
  },

  handleHeartbeatWithContext(call, state, message) {
    onNode(call, state, {
      got: () => describeReceived(message),
      changes: [...ROLE_CHANGE, 'commit', 'messages'],
      ensure(_before, sent) {
        expectSent(call, ECHOES_CONTEXT, sent, MessageType.MsgHeartbeatResponse, [message.from]);
        for (const response of sent) call.expect(ECHOES_CONTEXT, { context: [message.context, response.context] });
        if (state.config.lease !== null) expectPromised(call, state);
      },
    });
    watchQueuedContexts(call, state);
  },

  countResponse(call, state, message) {
    const { reads } = state;
    const [{ from }, { round }] = [message, reads];
    const isToRound = hasContext(message, contextOf(round));
    const isOpen = reads.confirming.length > 0 && state.members.includes(from) && !reads.answered.has(from);
    call.onReturn(() => {
      // The function may already have ended the round.
      if (!isOpen || reads.round !== round || reads.confirming.length === 0) return;
      const clause = isToRound ? COUNTS_RESPONSE : IGNORES_RESPONSE;
      call.expect(clause, { [`answered.has(${from})`]: [isToRound, reads.answered.has(from)] });
    });
    new LeaderReads(call, state, {
      got: () => describeReceived(message),
      answer: isToRound ? from : undefined,
    }).watch();
  },

  dropReads(call, state) {
    const count = state.reads.confirmed.length;
    call.given(() => describeNode(state.config.id, state));
    call.onReturn(() => {
      const { confirming, confirmed, hasTransferred } = state.reads;
      call.expect(DROPS_ROUND, { 'reads in confirming': [0, confirming.length] });
      call.expect(KEEPS_CONFIRMED, { 'reads in confirmed': [count, confirmed.length] });
      call.expect(ALLOWS_LEASES, { hasTransferred: [false, hasTransferred] });
    });
  },

  takeReadable(call, state) {
    const { log, pendingSnapshot } = state;
    const confirmed = state.reads.confirmed.slice();
    const isReady = ({ index }: ReadState): boolean => pendingSnapshot === undefined && log.applied >= index;
    call.given(
      () =>
        `\`confirmed\` had ${showList(confirmed.map(({ context, index }) => `${printBytes(context)} at ${index}`))}. ` +
        `\`log.applied\` was ${log.applied}, and ${pendingSnapshot ? 'a' : 'no'} snapshot waited to be installed.`,
    );
    const expectReads = (clause: Clause, label: string, reads: readonly ReadState[], yours: Uint8Array[]): void =>
      call.check(Array.isArray(yours) && haveSameContexts(contextsOf(reads), yours), clause, () => ({
        [label]: [showList(contextsOf(reads)), Array.isArray(yours) ? showList(yours) : yours],
      }));
    call.onReturn((result) => {
      const { ready = [], unapplied = [] } = Object.groupBy(confirmed, (read) =>
        isReady(read) ? 'ready' : 'unapplied',
      );
      expectReads(RETURNS_APPLIED, 'result', ready, result);
      expectReads(KEEPS_UNAPPLIED, 'confirmed', unapplied, contextsOf(state.reads.confirmed));
    });
  },
};
