/** The contracts of the functions in `replication.ts` with which a leader reacts to a follower's response. */
import type { Call, Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import type { Progress, RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';
import type * as Replication from '#labs/lab2a/replication';
import { describeMarks, findLastKnown, knownTerm, lastPosition } from '#grader/parts/scenarios/raft/log-facts';

import { expectActive } from './heartbeats';
import {
  REPLICATING,
  type Window,
  canResume,
  describeProgress,
  expectAppends,
  expectCommit,
  expectMatch,
  expectNothingWaits,
  expectProbing,
  expectWindow,
  isReachable,
} from './leading';
import { type Before, describeReceived, isLeading, onNode, showSent } from './node-call';

const ENDS_PROBING: Clause = {
  broken: 'continued to probe after the follower had accepted an append',
  hint: 'What is the leader looking for while it probes, and has it found that now?',
};
const IGNORES_OLD_REJECTION: Clause = {
  broken: 'did not ignore a rejection that was out of date',
  hint: 'What does `match` tell you about a rejection that names an earlier index?',
  exam: {
    rule: 'A rejection that names an index below `match` is out of date, because the follower has accepted more since.',
    harm: 'A late message makes the leader probe and resend entries that the follower has, which delays commits.',
    question: 'Does the leader change the `Progress` of this follower?',
  },
};
const STARTS_PROBING: Clause = {
  broken: 'did not start to probe after a rejection',
  hint: 'The follower will reject the other appends in flight too. How does the leader find the match again?',
};
const BACKTRACKS: Clause = {
  broken: 'left a wrong value in `next` after a rejection',
  hint: 'Which entries are known to match, and which does the rejection rule out?',
};
const KEEPS_PROBE_POSSIBLE: Clause = {
  broken: 'lowered `next` into the discarded entries, so it could not send a probe after a rejection',
  hint: 'Which entry can still match, according to this rejection? Does it rule out more if it arrives twice?',
};
const SENDS_PROBE: Clause = {
  broken: 'did not send a probe after a rejection',
  hint: 'No response to the old appends will help. What makes the repair continue at once?',
};
const COMES_TO_REST: Clause = {
  broken: 'sent an empty append after an acceptance, although the leader learned nothing new',
  hint: 'The follower answers every append. When does this exchange end?',
};
const RESUMES: Clause = {
  broken: 'sent no append to a follower that lacks entries',
  hint: 'All appends in flight, or their responses, may be lost. How does the leader find out what the follower has?',
  exam: {
    rule:
      'After a heartbeat response, a follower that lacks entries gets an append, because all earlier ones may be ' +
      'lost.',
  },
};
const SPARES_COMPLETE: Clause = {
  broken: 'sent an append to a follower that has the whole log',
  hint: 'Which field tells you that nothing can have been lost?',
};

export const RESPONSES: Contracts<typeof Replication> = {
  handleAppendResponse(call, state, message) {
    const { from, index, reject } = message;
    if (!isLeading(state) || from === state.config.id || (!reject && index > lastPosition(state.log).index)) return;
    const got = (before: Before): string =>
      `${describeReceived(message)} ${describeProgress(before, from)} ${describeMarks(before.log)}`;
    if (!state.progress.has(from)) return onNode(call, state, { got, changes: [] });
    if (!state.members.includes(from)) return;
    onNode(call, state, {
      got,
      changes: [...REPLICATING, 'match', 'active'],
      ensure(before, sent) {
        const old = before.progress.get(from)!;
        const match = reject ? old.match : Math.max(old.match, index);
        expectActive(call, state, before, from);
        expectMatch(call, state, before, from, match);
        expectCommit(call, state, before, match > old.match);
        if (reject) expectRejectionHandled(call, state, old, message, sent);
        else expectAcceptanceHandled(call, state, old, message, sent);
        expectAppends(call, state, before, sent, from);
        const isNews = reject || old.probing || match > old.match || state.log.committed > before.log.committed;
        const empty = sent.filter(({ to, entries }) => to === from && entries.length === 0);
        call.check(isNews || empty.length === 0, COMES_TO_REST, () => ({
          [`empty appends to ${from}`]: [0, empty.length],
        }));
      },
    });
  },

  resumeAppends(call, state, to) {
    if (!isLeading(state) || to === state.config.id) return;
    const got = (before: Before): string => `${describeProgress(before, to)} ${describeMarks(before.log)}`;
    if (!state.progress.has(to)) return onNode(call, state, { got, changes: [] });
    if (!state.members.includes(to)) return;
    const canSend = canResume(state, to);
    onNode(call, state, {
      got,
      changes: ['messages', 'window'],
      ensure(before, sent) {
        const { match, next, probing, inflight } = before.progress.get(to)!;
        // The leader may repeat a probe in any case.
        const isComplete = match >= before.log.lastIndex && !(probing && sent.length > 0);
        if (isComplete) call.check(sent.length === 0, SPARES_COMPLETE, () => ({ sent: ['none', showSent(sent)] }));
        else if (canSend) expectAppendTo(call, RESUMES, sent, to);
        expectProbing(call, state, to, probing);
        // It makes no difference to the follower which of the appends is given up.
        const remaining = [inflight.slice(1), inflight.slice(0, -1), canSend && !isComplete ? inflight : []];
        if (isComplete) remaining.unshift(inflight);
        const starts = remaining.map((each) => ({ next, inflight: each }));
        expectWindow(call, state, to, sent, starts);
        expectAppends(call, state, before, sent, to);
      },
    });
  },
};

export function expectAppendTo(call: Call, clause: Clause, sent: readonly Message[], id: number): void {
  const isSent = sent.some(({ to }) => to === id);
  call.check(isSent, clause, () => ({ sent: [`append to ${id}`, showSent(sent)] }));
}

function expectAcceptanceHandled(
  call: Call,
  state: RaftState,
  old: Progress,
  { from, index }: Message,
  sent: readonly Message[],
): void {
  const match = Math.max(old.match, index);
  const next = Math.max(old.next, match + 1);
  const unanswered = old.inflight.filter((last) => last > index);
  const starts: Window[] = [
    { next, inflight: old.probing ? [] : unanswered },
    { next, inflight: old.inflight.filter((last) => last > match) },
  ];
  if (old.probing) {
    // The leader may also send again what it has not seen acknowledged, or keep an unanswered probe in flight.
    starts.push({ next: match + 1, inflight: [] }, { next, inflight: unanswered });
    for (const last of unanswered) starts.push({ next: Math.max(last, match) + 1, inflight: unanswered });
  }
  // An acceptance below `match` may be ignored, and a late one need not end the wait for a snapshot.
  if (!old.probing) expectProbing(call, state, from, false);
  else if (index >= old.match && next > state.log.snapshotIndex) expectProbing(call, state, from, false, ENDS_PROBING);
  expectWindow(call, state, from, sent, starts);
  expectNothingWaits(call, state, from);
}

function expectRejectionHandled(
  call: Call,
  state: RaftState,
  old: Progress,
  { from, index, logTerm }: Message,
  sent: readonly Message[],
): void {
  const { next, probing } = state.progress.get(from)!;
  if (index < old.match) {
    expectProbing(call, state, from, old.probing, IGNORES_OLD_REJECTION);
    call.check(next >= old.next, IGNORES_OLD_REJECTION, () => ({ [`next of ${from}`]: [old.next, next] }));
    return expectWindow(call, state, from, sent, [old]);
  }
  expectProbing(call, state, from, true, STARTS_PROBING);
  // A probe is due if a known entry can still match, unless the follower was already waiting for a snapshot.
  const { snapshotIndex } = state.log;
  const candidate = findLastKnown(state.log, (entry) => entry.index <= index && entry.term <= logTerm);
  const canProbe = candidate !== undefined && old.next > snapshotIndex;
  const min = Math.max(old.match, canProbe ? snapshotIndex : 0) + 1;
  // The follower rejects a probe after an entry whose term is later than that of its own entry.
  const isRuledOut = logTerm !== 0 && (knownTerm(state.log, index) ?? 0) > logTerm;
  const max = Math.max(min, isRuledOut ? index : index + 1);
  const probe = sent.find(({ to }) => to === from);
  const first = probe === undefined ? next : probe.index + 1;
  // If the probe is right, `next` must agree with it, and not the other way round.
  if (first !== next && first >= min && first <= max && next === first + probe!.entries.length)
    return expectWindow(call, state, from, sent, [{ next: first, inflight: [] }]);
  // A leader may try such a probe, but must not stay at it.
  const mayTry = next === index + 1 && first === next && (!old.probing || next < old.next);
  const values = (): Values => ({ [`next of ${from}`]: [min === max ? min : `${min} to ${max}`, next] });
  call.check(next > old.match && (next <= max || mayTry), BACKTRACKS, values);
  // Like etcd, a leader that was pipelining may always return to `match`.
  call.check(next >= min || (!old.probing && next === old.match + 1), KEEPS_PROBE_POSSIBLE, values);
  // The rejection is a duplicate or a late one if the probe stays the same. The leader may send that again, or not.
  const isSameProbe = old.probing && probing && next === old.next;
  const lacksEntries = next <= lastPosition(state.log).index;
  if (!isSameProbe && lacksEntries && isReachable(state, from)) expectAppendTo(call, SENDS_PROBE, sent, from);
  const mayKeepInflight = isSameProbe || (old.probing && !isReachable(state, from));
  expectWindow(call, state, from, sent, [
    { next, inflight: [] },
    ...(mayKeepInflight ? [{ next, inflight: old.inflight }] : []),
  ]);
}
