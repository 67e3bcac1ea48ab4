// Reads without the log: rounds of heartbeats give each read its index.
import { contextOf, hasContext } from '#kit/raft/context';
import { makeMessage } from '#kit/raft/message';
import type { ReadRequest } from '#kit/raft/reads';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { broadcastHeartbeat, handleHeartbeat, quorum, tickHeartbeat } from '#labs/lab2a/election';
import { termAt } from '#labs/lab2a/log';
import { extendLease, hasLease, promise } from '#labs/lab5b/lease';

export function readIndex(state: RaftState, context: Uint8Array): void {
  if (state.role === 'leader') state.reads.waiting.push({ from: state.config.id, context });
  else if (state.leader !== 0) state.messages.push(makeMessage(MessageType.MsgReadIndex, state.leader, { context }));
}

export function handleReadIndex(state: RaftState, message: Message): void {
  if (state.role === 'leader' && message.context)
    state.reads.waiting.push({ from: message.from, context: message.context });
}

export function handleReadIndexResponse(state: RaftState, message: Message): void {
  if (message.context) state.reads.confirmed.push({ context: message.context, index: message.index });
}

export function continueReads(state: RaftState): void {
  const { reads } = state;
  if (termAt(state.log, state.log.committed) !== state.term) return;
  endRoundIfAnswered(state);
  if (reads.waiting.length === 0) return;
  if (hasLease(state)) return confirm(state, reads.waiting.splice(0));
  if (reads.confirming.length > 0) return;
  beginRound(state);
  endRoundIfAnswered(state);
}

function beginRound(state: RaftState): void {
  const { reads, config } = state;
  reads.confirming = reads.waiting.splice(0);
  reads.index = state.log.committed;
  // Choice: the page does not say that a round needs a new set. The old one is emptied in place.
  reads.answered.clear();
  reads.answered.add(config.id);
  if (config.lease) reads.roundBeganAt = config.lease.now();
  sendWithContext(state, contextOf(++reads.round), broadcastHeartbeat);
}

function endRoundIfAnswered(state: RaftState): void {
  const { reads, members, config } = state;
  if (reads.confirming.length === 0 || members.filter((member) => reads.answered.has(member)).length < quorum(state))
    return;
  if (config.lease) extendLease(state);
  confirm(state, reads.confirming.splice(0));
}

// Choice: "the commit index at the end of the round is right, too". Each read gets the present one.
function confirm(state: RaftState, requests: readonly ReadRequest[]): void {
  const index = state.log.committed;
  for (const { from, context } of requests) {
    if (from === state.config.id) state.reads.confirmed.push({ context, index });
    else state.messages.push(makeMessage(MessageType.MsgReadIndexResp, from, { context, index }));
  }
}

/** Gives `context` to the messages that `send` adds, and to no earlier ones. */
function sendWithContext(state: RaftState, context: Uint8Array | undefined, send: (state: RaftState) => void): void {
  const earlier = state.messages.length;
  send(state);
  if (context) state.messages.push(...state.messages.splice(earlier).map((message) => ({ ...message, context })));
}

export function tickWithReads(state: RaftState): void {
  const { confirming, round } = state.reads;
  sendWithContext(state, confirming.length > 0 ? contextOf(round) : undefined, tickHeartbeat);
}

export function handleHeartbeatWithContext(state: RaftState, message: Message): void {
  if (state.config.lease) promise(state);
  sendWithContext(state, message.context, () => handleHeartbeat(state, message));
}

export function countResponse(state: RaftState, message: Message): void {
  if (hasContext(message, contextOf(state.reads.round))) state.reads.answered.add(message.from);
}

// Choice: the page also accepts a node that "keeps the waiting reads and its lease for a later term". This one does.
export function dropReads(state: RaftState): void {
  state.reads.confirming = [];
  state.reads.hasTransferred = false;
}

export function takeReadable(state: RaftState): Uint8Array[] {
  const { reads, log } = state;
  if (state.pendingSnapshot) return [];
  const readable = reads.confirmed.filter(({ index }) => index <= log.applied);
  reads.confirmed = reads.confirmed.filter(({ index }) => index > log.applied);
  return readable.map(({ context }) => context);
}
