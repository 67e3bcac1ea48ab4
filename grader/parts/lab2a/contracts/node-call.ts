/** The frame of each contract on a `RaftState`: the state before the call, and what the call must leave alone. */
import type { Call, Clause } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { equalValues } from '#harness/checkers/difference';
import { describeMessage, messageName } from '#kit/raft/message';
import type { Progress, RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { type LogMarks, expectConsistent, isConsistent, logMarks } from '#grader/parts/scenarios/raft/log-facts';

import { watchSharing } from './shared-progress';

/** A copy of a node's state, without its entries and messages. */
export type Before = ReturnType<typeof copyNode>;

function copyNode(state: RaftState) {
  const progress = new Map<number, Readonly<Progress>>();
  for (const [id, record] of state.progress) progress.set(id, { ...record, inflight: [...record.inflight] });
  return {
    term: state.term,
    vote: state.vote,
    role: state.role,
    leader: state.leader,
    members: [...state.members],
    log: logMarks(state.log),
    votes: [...state.votes],
    progress,
    electionElapsed: state.electionElapsed,
    electionTimeout: state.electionTimeout,
    heartbeatElapsed: state.heartbeatElapsed,
    transferTarget: state.transferTarget,
    transferElapsed: state.transferElapsed,
    pendingConfIndex: state.pendingConfIndex,
    persisted: { ...state.persisted },
    pendingSnapshot: state.pendingSnapshot,
    messageCount: state.messages.length,
  } as const;
}

/** The parts of the state, each with the clause that a function breaks if it changes the part without a reason. */
const KEEPS = {
  term: {
    broken: 'changed the term or the vote',
    hint: 'Which events start a new term, and when may a node forget or change its vote?',
  },
  role: {
    broken: 'changed the role, the leader or the recorded votes',
    hint: 'Does this event tell the node anything new about the election of this term?',
  },
  members: { broken: 'changed the members', hint: 'At which moment does a change of the members take effect?' },
  entries: {
    broken: 'changed the entries of the log',
    hint: 'Does this event give a reason to add or delete entries?',
  },
  commit: { broken: 'changed the commit index', hint: 'Does this event prove that another entry is committed?' },
  stable: { broken: 'changed `stable`', hint: 'When does Raft learn that an entry is on the disk?' },
  persisted: { broken: 'changed `persisted`', hint: 'When does Raft learn that the hard state is on the disk?' },
  applied: {
    broken: 'changed `applied` or `pendingSnapshot`',
    hint: 'When does Raft learn that the host has applied entries, or installed a snapshot?',
  },
  timer: {
    broken: 'changed the election timer',
    hint: 'Which events restart the timer of a follower, and what does a leader count in `electionElapsed`?',
  },
  heartbeat: { broken: 'changed `heartbeatElapsed`', hint: 'What may postpone the next heartbeats?' },
  transfer: {
    broken: 'changed the leader transfer that is in progress',
    hint: 'Which events start a transfer, and which end it?',
  },
  pendingChange: {
    broken: 'changed `pendingConfIndex`',
    hint: 'Which entries could be a change of the members? The next change must wait for them.',
  },
  match: {
    broken: "changed a follower's `match`",
    hint: 'Which message proves that a follower has an entry?',
  },
  active: {
    broken: "changed a follower's `active`",
    hint: 'Which events show that a follower is alive, and when does the leader forget that?',
  },
  window: {
    broken: "changed a follower's `next`, `probing` or `inflight`",
    hint: 'Has this call sent an append to this follower, or learned anything about one?',
  },
  messages: {
    broken: 'sent a message that is not allowed in this situation',
    hint: 'Which messages does this event call for, if any?',
  },
  queue: {
    broken: 'dropped messages that were waiting to be sent',
    hint: 'Who takes the messages out of `state.messages`?',
  },
} satisfies Record<string, Clause>;

export type Part = keyof typeof KEEPS;

export interface Rules<Result> {
  /** The sentences about the input. They follow the one that names the node. */
  readonly got?: (before: Before) => string;
  /** The parts that the call may change. `ensure` checks those. */
  readonly changes: readonly Part[] | ((sent: readonly Message[]) => readonly Part[]);
  readonly ensure?: (before: Before, sent: readonly Message[], result: Result) => void;
  /** Checks a call that throws. It must not have changed anything. */
  readonly ensureError?: (error: unknown) => void;
}

export function onNode<Result>(call: Call<Result>, state: RaftState, rules: Rules<Result>): void {
  if (!isConsistent(state.log)) return;
  const { got, changes, ensure, ensureError } = rules;
  const before = copyNode(state);
  call.given(() => `${describeNode(state.config.id, before)} ${got?.(before) ?? ''}`.trim());
  watchSharing(call, state);
  call.onReturn((result) => {
    const sent = state.messages.slice(before.messageCount);
    ensure?.(before, sent, result);
    expectKept(call, state, before, typeof changes === 'function' ? changes(sent) : changes);
  });
  if (ensureError === undefined) return;
  call.onThrow((error) => {
    if ((error as Error | undefined)?.name === 'NotImplemented') return;
    ensureError(error);
    expectKept(call, state, before, []);
  });
}

export function describeNode(id: number, { role, term }: Pick<RaftState, 'role' | 'term'>): string {
  return `Node ${id} was ${role === 'leader' ? 'the leader of' : `a ${role} in`} term ${term}.`;
}

type Keep = (part: Part, label: string, old: unknown, now: unknown) => void;

function expectKept(call: Call, state: RaftState, before: Before, changes: readonly Part[]): void {
  const keep: Keep = (part, label, old, now) => {
    if (old !== now && !changes.includes(part)) call.expect(KEEPS[part], { [label]: [old, now] });
  };
  keep('term', 'term', before.term, state.term);
  keep('term', 'vote', before.vote, state.vote);
  keep('role', 'role', before.role, state.role);
  keep('role', 'leader', before.leader, state.leader);
  if (before.role === 'candidate') keep('role', 'votes', before.votes, [...state.votes]);
  keep('members', 'members', before.members, state.members);
  keepLog(keep, before.log, logMarks(state.log));
  expectConsistent(call, state.log);
  keep('persisted', 'persisted', before.persisted, state.persisted);
  keep('applied', 'pendingSnapshot', before.pendingSnapshot?.metadata?.index, state.pendingSnapshot?.metadata?.index);
  if (state.role !== 'leader') keep('timer', 'electionTimeout', before.electionTimeout, state.electionTimeout);
  if (state.role !== 'leader' || state.config.checkQuorum)
    keep('timer', 'electionElapsed', before.electionElapsed, state.electionElapsed);
  if (before.role === 'leader' && state.role === 'leader') keepLeadership(keep, before, state);
  keep('queue', 'messages.length', before.messageCount, Math.min(before.messageCount, state.messages.length));
  if (!changes.includes('messages')) expectSilent(call, state.messages.slice(before.messageCount));
}

function keepLog(keep: Keep, before: LogMarks, after: LogMarks): void {
  keep('entries', 'last index', before.lastIndex, after.lastIndex);
  keep('entries', 'last term', before.lastTerm, after.lastTerm);
  keep('entries', 'snapshotIndex', before.snapshotIndex, after.snapshotIndex);
  keep('commit', 'committed', before.committed, after.committed);
  keep('applied', 'applied', before.applied, after.applied);
  keep('stable', 'stable', before.stable, after.stable);
}

function keepLeadership(keep: Keep, before: Before, state: RaftState): void {
  keep('heartbeat', 'heartbeatElapsed', before.heartbeatElapsed, state.heartbeatElapsed);
  keep('transfer', 'transferTarget', before.transferTarget, state.transferTarget);
  if (state.transferTarget !== 0) keep('transfer', 'transferElapsed', before.transferElapsed, state.transferElapsed);
  keep('pendingChange', 'pendingConfIndex', before.pendingConfIndex, state.pendingConfIndex);
  keep('members', 'progress.size', before.progress.size, state.progress.size);
  for (const [id, old] of before.progress) {
    const now = state.progress.get(id);
    if (id === state.config.id || now === undefined || equalValues(old, now)) continue;
    keep('match', `match of ${id}`, old.match, now.match);
    if (state.config.checkQuorum) keep('active', `active of ${id}`, old.active, now.active);
    keep('window', `next of ${id}`, old.next, now.next);
    keep('window', `probing of ${id}`, old.probing, now.probing);
    keep('window', `inflight of ${id}`, old.inflight, now.inflight);
  }
}

export function otherMembers({ members, config }: RaftState): number[] {
  return members.filter((member) => member !== config.id);
}

/** Whether the node leads, and has a record for each follower. A caller in the middle of a change may have neither. */
export function isLeading({ role, members, progress, config }: RaftState): boolean {
  return role === 'leader' && members.every((member) => member === config.id || progress.has(member));
}

/** Whether the members are in ascending order, and a leader has no other records. A mistake can break both. */
export function hasValidMembers({ role, members, progress }: RaftState): boolean {
  const isAscending = members.every((member, i) => i === 0 || member > members[i - 1]!);
  return isAscending && (role !== 'leader' || [...progress.keys()].every((id) => members.includes(id)));
}

export function isMajority(members: readonly number[], counts: (member: number) => boolean): boolean {
  return 2 * members.filter(counts).length > members.length;
}

/** `heartbeat to 2, 3; append to 2` */
export function showSent(messages: readonly Pick<Message, 'msgType' | 'to'>[]): string {
  const types = [...new Set(messages.map(({ msgType }) => msgType))];
  const receivers = (type: MessageType): number[] =>
    messages.filter((each) => each.msgType === type).map(({ to }) => to);
  return types.map((type) => `${messageName(type)} to ${showList(receivers(type))}`).join('; ') || 'none';
}

/** `It got "vote 2→1 term 3: log ends at 4@2".` */
export function describeReceived(message: Message): string {
  return `It got "${describeMessage(message)}".`;
}

/** The call has sent one message of this type to each of `receivers`, in any order, and no other message. */
export function expectSent(
  call: Call,
  clause: Clause,
  sent: readonly Message[],
  msgType: MessageType,
  receivers: readonly number[],
  label = 'sent',
): void {
  const isSent = (to: number): boolean => sent.some((each) => each.msgType === msgType && each.to === to);
  call.check(sent.length === receivers.length && receivers.every(isSent), clause, () => ({
    [label]: [showSent(receivers.map((to) => ({ msgType, to }))), showSent(sent)],
  }));
}

/** The label of a row that shows the result of `withoutAppends`. */
export const BESIDES_APPENDS = 'sent besides appends';

export function withoutAppends(sent: readonly Message[]): Message[] {
  return sent.filter(({ msgType }) => msgType !== MessageType.MsgAppend);
}

export function expectSilent(call: Call, sent: readonly Message[], label = 'sent'): void {
  call.check(sent.length === 0, KEEPS.messages, () => ({ [label]: ['none', showSent(sent)] }));
}
