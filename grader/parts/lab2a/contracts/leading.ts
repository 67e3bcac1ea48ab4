/** What every function of a leader must respect when it sends appends or commits entries. */
import { type Call, type Clause, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { equalValues } from '#harness/checkers/difference';
import type { Progress, RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { expectEntries, fittingEntries, knownTerm, lastPosition } from '#grader/parts/scenarios/raft/log-facts';

import { chosenBatch } from '../tests/scenarios/append-model';
import {
  BESIDES_APPENDS,
  type Before,
  type Part,
  describeNode,
  expectSilent,
  isMajority,
  otherMembers,
  withoutAppends,
} from './node-call';

const COMMITS_SAFELY: Clause = {
  broken: 'committed an entry before it was safe to commit that entry',
  hint: 'How many of the current members have this entry? Which term must the entry have?',
  exam: {
    rule:
      'A leader commits an entry only if a majority has it and it is of the leader’s own term. Earlier entries ' +
      'commit with it.',
    harm: 'A later leader can still overwrite the entry, so a write is applied and acknowledged, and then lost.',
    question: 'What is the commit index afterwards?',
  },
};
const COMMITS_AT_ONCE: Clause = {
  broken: 'did not raise the commit index far enough',
  hint: 'Which entry of this term does a majority have now, the leader included? Another response may never come.',
  exam: {
    rule: 'A leader commits an entry of its term as soon as a majority of the current members has it.',
    harm: 'No further response may come, so the clients of these entries wait.',
    question: 'What is the commit index afterwards?',
  },
};
const STAYS_COMMITTED: Clause = {
  broken: 'lowered the commit index of the leader',
  hint: 'A committed entry may be applied already. Does it matter how many of the current members have it?',
};
const SENDS_TO_FOLLOWERS: Clause = {
  broken: "sent an append to a node that is not one of the leader's followers",
  hint: 'Who needs the entries of this leader?',
};
const NAMES_PREVIOUS: Clause = {
  broken: 'sent an append with the wrong index or term for the previous entry',
  hint: 'Which entry does the follower compare with its log, and what if the leader has discarded it?',
};
const FILLS_APPEND: Clause = {
  broken: 'sent an append with the wrong entries',
  hint: "Which entries come after the append's previous entry? How many of them does `maxAppendBytes` allow?",
};
const CARRIES_COMMIT: Clause = {
  broken: "sent an append whose `commit` is not the leader's commit index",
  hint: 'How does a follower learn which entries it may apply?',
};
const STARTS_AT_NEXT: Clause = {
  broken: 'sent an append that does not start at `next`',
  hint: 'Which entries has this follower acknowledged, and which are on their way to it?',
};
const MOVES_NEXT: Clause = {
  broken: "left a wrong value in a follower's `next`",
  hint: 'Which entry should this follower get next? The answer differs between probing and pipelining.',
};
const TRACKS_INFLIGHT: Clause = {
  broken: "left a wrong value in a follower's `inflight`",
  hint: 'Which appends still wait for a response? Which index stands for each of them in `inflight`?',
};
const KEEPS_LIMIT: Clause = {
  broken: 'left too many appends in flight',
  hint: 'How many appends may wait for a response while the leader probes, and how many while it pipelines?',
  exam: {
    rule: 'A leader has one append in flight while it probes, and a limited number otherwise.',
    harm: 'It floods a follower that is slow or that will reject all of these appends.',
  },
};
const SENDS_WAITING: Clause = {
  broken: 'did not send the waiting entries, although the limit allowed another append',
  hint: 'This follower lacks entries, and the limit allows another append. What else would send them?',
};
const KEEPS_MODE: Clause = {
  broken: 'switched between probing and pipelining without a reason',
  hint: 'Which response ends probing, and which one starts it again?',
};
const KEEPS_MATCH: Clause = {
  broken: "left a wrong value in a member's `match`",
  hint: 'What is the highest index that this member has acknowledged? Responses can arrive in any order.',
  exam: {
    rule:
      '`match` is the highest index that the follower has accepted. A late or rejecting response does not ' +
      'change it.',
    question: 'What is the `match` of this follower afterwards?',
  },
};

/** A leader may commit and send appends at any event, as long as both follow the rules. */
export const REPLICATING: readonly Part[] = ['commit', 'messages', 'window'];

export type Window = Readonly<Pick<Progress, 'next' | 'inflight'>>;

/** `Node 2 had match 4, next 7, inflight [6], probing false.` */
export function describeProgress(before: Before, id: number): string {
  const record = before.progress.get(id);
  if (record === undefined) return `Node ${id} had no record in \`progress\`.`;
  const { match, next, probing, inflight } = record;
  const ends = inflight.length === 0 ? '' : showList(inflight);
  return `Node ${id} had match ${match}, next ${next}, inflight [${ends}], probing ${probing}.`;
}

/**
 * The commit index is not above what the copies allow.
 * @param isDue whether it must also have reached that index
 */
export function expectCommit(call: Call, state: RaftState, before: Before, isDue: boolean): void {
  const { members, log, config } = state;
  if (!isDue && log.committed === before.log.committed) return;
  const recorded = (id: number): number => (state.progress.get(id) ?? before.progress.get(id))?.match ?? 0;
  const allowed = (copy: (id: number) => number): number => {
    const isSafe = (index: number): boolean =>
      knownTerm(log, index) === before.term && isMajority(members, (member) => copy(member) >= index);
    return Math.max(before.log.committed, ...members.map(copy).filter(isSafe));
  };
  // The two differ while `propose` has appended an entry, and has not yet moved the leader's own `match`.
  const max = allowed((id) => (id === config.id ? lastPosition(log).index : recorded(id)));
  const min = isDue ? allowed(recorded) : before.log.committed;
  if (log.committed >= min && log.committed <= max) return;
  const expected = log.committed > max ? max : min;
  const index = Math.max(expected, log.committed);
  call.given(
    () =>
      `${describeNode(config.id, before)} The members ${showList(members)} now have match ` +
      `${showList(members.map(recorded))}. Entry ${index} has term ${knownTerm(log, index)}.`,
  );
  const isOnAll = otherMembers(state).every((id) => recorded(id) >= log.committed);
  const clause = log.committed > max ? underCourseRule(COMMITS_SAFELY, 'noCommitByAll', isOnAll) : COMMITS_AT_ONCE;
  call.expect(log.committed < before.log.committed ? STAYS_COMMITTED : clause, {
    committed: [expected, log.committed, before.log.committed],
  });
}

export function expectMatch(call: Call, state: RaftState, before: Before, id: number, match: number): void {
  const yours = state.progress.get(id)?.match;
  call.check(yours === match, KEEPS_MATCH, () => ({
    [`match of ${id}`]: [match, yours, before.progress.get(id)?.match],
  }));
}

export function expectProbing(call: Call, state: RaftState, id: number, probing: boolean, clause = KEEPS_MODE): void {
  const yours = state.progress.get(id)?.probing;
  call.check(yours === probing, clause, () => ({ [`probing of ${id}`]: [probing, yours] }));
}

/** The call has sent only correct appends, and has recorded them. The contract checks the record of `except` itself. */
export function expectAppends(
  call: Call,
  state: RaftState,
  before: Before,
  sent: readonly Message[],
  except = 0,
): void {
  expectSilent(call, withoutAppends(sent), BESIDES_APPENDS);
  const followers = otherMembers(state);
  for (const append of sent) {
    call.check(followers.includes(append.to), SENDS_TO_FOLLOWERS, () => ({
      to: [`one of ${followers.join(', ')}`, append.to],
    }));
    if (append.msgType === MessageType.MsgAppend) expectContent(call, state, before, append);
  }
  for (const id of followers) {
    const old = before.progress.get(id);
    if (id === except || old === undefined) continue;
    expectMatch(call, state, before, id, old.match);
    expectProbing(call, state, id, old.probing);
    expectWindow(call, state, id, sent, [old]);
  }
}

function expectContent(call: Call, { log, config }: RaftState, before: Before, append: Message): void {
  const { to, index, logTerm, entries, commit } = append;
  const term = knownTerm(log, index);
  call.check(term !== undefined && logTerm === term, NAMES_PREVIOUS, () => ({
    [`append to ${to}`]: [term === undefined ? 'none' : `after ${index}@${term}`, `after ${index}@${logTerm}`],
  }));
  // An append without entries may announce the commit index, even if entries are waiting.
  if (entries.length > 0)
    expectEntries(
      call,
      FILLS_APPEND,
      chosenBatch(fittingEntries(log, index + 1, config.maxAppendBytes), entries),
      entries,
    );
  call.check(commit >= before.log.committed && commit <= log.committed, CARRIES_COMMIT, () => ({
    [`commit for ${to}`]: [log.committed, commit],
  }));
}

/**
 * The record of follower `id` is one of `starts`, continued by the appends that were sent to it.
 * @param starts the correct records before anything is sent. A failure is compared with the first one
 */
export function expectWindow(
  call: Call,
  state: RaftState,
  id: number,
  sent: readonly Message[],
  starts: readonly Window[],
): void {
  const { next, probing, inflight } = state.progress.get(id)!;
  const appends = sent.filter(({ to }) => to === id);
  const limit = probing ? 1 : state.config.maxInflightAppends;
  // An earlier call may have exceeded the limit.
  call.check(inflight.length <= Math.max(limit, starts[0]!.inflight.length), KEEPS_LIMIT, () => ({
    [`appends in flight to ${id}`]: [`at most ${limit}`, inflight.length],
  }));
  const outcome = (start: Window, recorded: readonly Message[]) => {
    let position = start.next;
    const firsts = recorded.map(({ entries }) => (probing ? position : (position += entries.length) - entries.length));
    const ends = recorded.map(({ index, entries }) => index + entries.length);
    return {
      first: [firsts, recorded.map(({ index }) => index + 1)],
      next: [position, next],
      inflight: [[...start.inflight, ...ends], inflight],
    } as const;
  };
  const fits = (start: Window, recorded: readonly Message[]): boolean =>
    Object.values(outcome(start, recorded)).every(([expected, yours]) => equalValues(expected, yours));
  // An append that only announces the commit index needs no place in `inflight`.
  const withEntries = appends.filter(({ entries }) => probing || entries.length > 0);
  if (starts.some((start) => fits(start, appends) || fits(start, withEntries))) return;
  const first = outcome(starts[0]!, appends);
  call.expect(STARTS_AT_NEXT, { [`first index sent to ${id}`]: first.first });
  call.expect(MOVES_NEXT, { [`next of ${id}`]: first.next });
  call.expect(TRACKS_INFLIGHT, { [`inflight of ${id}`]: first.inflight });
}

/** Whether `resumeAppends` can send this follower an append, by giving up at most one of those in flight. */
export function canResume(state: RaftState, id: number): boolean {
  const { probing, inflight } = state.progress.get(id)!;
  return isReachable(state, id) && inflight.length <= (probing ? 1 : state.config.maxInflightAppends);
}

/** Whether the leader can send this follower an append. Otherwise the follower needs a snapshot. */
export function isReachable({ log, progress }: RaftState, id: number): boolean {
  return knownTerm(log, progress.get(id)!.next - 1) !== undefined;
}

/** No entry waits for follower `id`, unless its limit of appends in flight is reached. */
export function expectNothingWaits(call: Call, state: RaftState, id: number): void {
  const { next, probing, inflight } = state.progress.get(id)!;
  const hasRoom = inflight.length < (probing ? 1 : state.config.maxInflightAppends);
  const last = lastPosition(state.log).index;
  call.check(!hasRoom || next > last || !isReachable(state, id), SENDS_WAITING, () => ({
    [`not yet sent to ${id}`]: ['no entry', next === last ? `entry ${next}` : `entries ${next} to ${last}`],
  }));
}
