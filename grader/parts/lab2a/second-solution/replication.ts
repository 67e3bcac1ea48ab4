// Log replication and commitment of Raft.
import { TypeKVError } from '#kit/errors';
import { makeEntry, makeMessage } from '#kit/raft/message';
import type { Progress, RaftState } from '#kit/raft/state';
import { type EntryType, type Message, MessageType } from '#kit/wire/raft';
import { others, quorum, recognizeLeader } from '#labs/lab2a/election';
import { append, commitTo, entriesFrom, findConflictByTerm, lastIndex, maybeAppend, termAt } from '#labs/lab2a/log';

export function propose(state: RaftState, data: Uint8Array, entryType?: EntryType): { index: number; term: number } {
  const { config, role, leader, transferTarget } = state;
  if (role !== 'leader')
    throw new TypeKVError('NotLeader', `node ${config.id} does not lead; the leader is ${leader || 'unknown'}`);
  if (transferTarget !== 0)
    throw new TypeKVError('NotLeader', `node ${config.id} is handing over to node ${transferTarget}`);
  return { index: appendOwn(state, data, entryType), term: state.term };
}

export function appendNoop(state: RaftState): void {
  appendOwn(state, new Uint8Array(0));
}

function appendOwn(state: RaftState, data: Uint8Array, entryType?: EntryType): number {
  const index = lastIndex(state.log) + 1;
  append(state.log, [makeEntry(state.term, index, data, entryType)]);
  const own = state.progress.get(state.config.id);
  if (own) state.progress.set(state.config.id, { ...own, match: index, next: index + 1 });
  maybeCommit(state);
  broadcastAppend(state);
  return index;
}

// Choice: no order of messages is required. Broadcasts begin with the highest id.
function followers(state: RaftState): [number, Progress][] {
  return others(state).reduceRight<[number, Progress][]>((list, id) => {
    const progress = state.progress.get(id);
    return progress ? [...list, [id, progress]] : list;
  }, []);
}

export function broadcastAppend(state: RaftState): void {
  for (const [to, progress] of followers(state)) fillWindow(state, to, progress);
}

function hasRoom(state: RaftState, { probing, inflight }: Progress): boolean {
  return inflight.length < (probing ? 1 : state.config.maxInflightAppends);
}

function fillWindow(state: RaftState, to: number, progress: Progress): void {
  while (hasRoom(state, progress) && progress.next <= lastIndex(state.log)) {
    if (!sendAppend(state, to, progress)) return;
  }
}

/** Sends one append, maybe without entries. @returns false if the follower needs a snapshot instead */
function sendAppend(state: RaftState, to: number, progress: Progress): boolean {
  const { log, config } = state;
  const index = progress.next - 1;
  const logTerm = termAt(log, index);
  if (logTerm === undefined) return false;
  const entries = entriesFrom(log, progress.next, config.maxAppendBytes);
  state.messages.push(makeMessage(MessageType.MsgAppend, to, { index, logTerm, entries, commit: log.committed }));
  progress.inflight = [...progress.inflight, index + entries.length];
  if (!progress.probing) progress.next += entries.length;
  return true;
}

export function handleAppend(state: RaftState, message: Message): void {
  const { log } = state;
  recognizeLeader(state, message.from);
  const matched = maybeAppend(log, message.index, message.logTerm, message.entries);
  if (matched === undefined) {
    const { index, term } = findConflictByTerm(log, message.index, message.logTerm);
    state.messages.push(
      makeMessage(MessageType.MsgAppendResponse, message.from, { reject: true, index, logTerm: term }),
    );
    return;
  }
  commitTo(log, Math.min(message.commit, matched));
  state.messages.push(makeMessage(MessageType.MsgAppendResponse, message.from, { index: matched }));
}

export function handleAppendResponse(state: RaftState, message: Message): void {
  const progress = state.progress.get(message.from);
  if (!progress) return;
  progress.active = true;
  if (message.reject) handleRefusal(state, message, progress);
  else handleAcceptance(state, message, progress);
}

function handleRefusal(state: RaftState, { from, index, logTerm }: Message, progress: Progress): void {
  if (index < progress.match) return;
  progress.next = Math.max(findConflictByTerm(state.log, index, logTerm).index, progress.match) + 1;
  progress.probing = true;
  progress.inflight = [];
  sendAppend(state, from, progress);
}

function handleAcceptance(state: RaftState, { from, index }: Message, progress: Progress): void {
  const { log } = state;
  progress.match = Math.max(progress.match, index);
  progress.next = Math.max(progress.next, index + 1);
  progress.inflight = progress.inflight.filter((last) => last > index);
  // The response to an append that left before a snapshot does not complete that snapshot.
  progress.probing &&= progress.next <= log.snapshotIndex && progress.inflight.length > 0;
  const committedBefore = log.committed;
  maybeCommit(state);
  fillWindow(state, from, progress);
  if (log.committed > committedBefore) announceCommit(state);
}

// Choice: the tests "leave room" for a separate message with the commit index. Followers that have the whole log get
// one.
function announceCommit(state: RaftState): void {
  for (const [to, progress] of followers(state)) {
    if (progress.match === lastIndex(state.log) && progress.inflight.length === 0) sendAppend(state, to, progress);
  }
}

export function resumeAppends(state: RaftState, to: number): void {
  const progress = state.progress.get(to);
  if (!progress || progress.match >= lastIndex(state.log)) return;
  progress.inflight = progress.inflight.slice(1);
  sendAppend(state, to, progress);
}

export function maybeCommit(state: RaftState): void {
  const matches = state.members.map((member) => state.progress.get(member)?.match ?? 0);
  const index = matches.sort((left, right) => left - right).at(-quorum(state));
  if (index !== undefined && termAt(state.log, index) === state.term) commitTo(state.log, index);
}
