/**
 * Part 5b: reads without the log: ReadIndex (Raft thesis, section 6.4). A read must see every write
 * that was acknowledged before it. So it needs a log index that covers all these writes, and a node
 * that has applied the log up to there.
 *
 * The leader's commit index is such an index, unless another node has replaced the leader without
 * its knowledge. So the leader remembers its commit index, and then sends heartbeats. If a majority
 * answers, no other node had been elected when the leader remembered the index. A read costs no
 * entry and no write to a disk, and many reads share the heartbeats.
 *
 * The host calls these functions only if `config.readsWithoutLog` is set. It fills in the `from`
 * and `term` of all messages. `contextOf` and `hasContext` are in `#kit/raft/context`, and
 * `makeMessage` is in `#kit/raft/message`.
 */
import { broadcastHeartbeat, handleHeartbeat, quorum, tickHeartbeat } from '#labs/lab2a/election';
import { termAt } from '#labs/lab2a/log';
import { contextOf, hasContext } from '#kit/raft/context';
import { makeMessage } from '#kit/raft/message';
import type { ReadRequest } from '#kit/raft/reads';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { extendLease, hasLease, promise } from './lease';

/**
 * Starts a read for the host of this node. On a leader, the read waits for the next round
 * (`reads.waiting`). A follower asks its leader for the index, with a `MsgReadIndex` that has the
 * context of the read. If this node knows no leader, nothing happens, and the host asks again
 * later.
 *
 * @param context the host's name for the read. `takeReadable` returns it when the read can be
 *   answered
 */
export function readIndex(state: RaftState, context: Uint8Array): void {
  if (state.role === 'leader') {
    state.reads.waiting.push({ from: state.config.id, context });
  } else if (state.leader !== 0) {
    state.messages.push(makeMessage(MessageType.MsgReadIndex, state.leader, { context }));
  }
}

/**
 * Handles `MsgReadIndex`, with which a follower asks this leader for the index of a read. The read
 * waits for the next round, like the leader's own reads.
 */
export function handleReadIndex(state: RaftState, message: Message): void {
  state.reads.waiting.push({ from: message.from, context: message.context! });
}

/**
 * Handles `MsgReadIndexResp`, with which the leader tells this follower the index of a read. The
 * read goes into `reads.confirmed`.
 */
export function handleReadIndexResponse(state: RaftState, message: Message): void {
  state.reads.confirmed.push({ index: message.index, context: message.context! });
}

/**
 * Moves the reads of a leader forward. The host calls it after each event: a message, a tick or a
 * new read. Afterwards, every read that can safely have an index has it, and a round is in flight
 * if a read needs one and one can begin.
 *
 * A round sends heartbeats to all other members, with `contextOf(reads.round)` as their context. It
 * confirms the reads that arrived before it began, once a majority of the members has answered,
 * this node included. Their index is the commit index at its beginning. A follower's read gets its
 * index in a `MsgReadIndexResp`, with the read's context.
 *
 * No read gets an index before an entry of the leader's term is committed.
 *
 * With leases (`config.lease`), a round that begins sets `reads.roundBeganAt`, and a round that
 * ends extends the lease. While the leader has a lease, reads need no round: their index is the
 * current commit index. `extendLease` and `hasLease` are in your lease.ts.
 *
 * @hint
 * First end the round in flight if a majority has answered. Then stop unless an entry of the
 * leader's term is committed: until then, the leader may not know which of its last entries its
 * predecessor has committed. With a lease, confirm the waiting reads at once. Otherwise begin a
 * round for them if none is in flight. The only member of a group needs no answer, so its round
 * ends in the same call.
 */
export function continueReads(state: RaftState): void {
  endRound(state);
  const { reads, log, term, config } = state;
  if (reads.waiting.length === 0 || termAt(log, log.committed) !== term) return;
  if (config.lease !== null && hasLease(state)) {
    confirm(state, reads.waiting.splice(0), log.committed);
  } else if (reads.confirming.length === 0) {
    beginRound(state);
  }
}

function beginRound(state: RaftState): void {
  const { reads, log, config } = state;
  reads.round++;
  reads.index = log.committed;
  reads.answered = new Set([config.id]);
  reads.roundBeganAt = config.lease?.now() ?? 0;
  reads.confirming = reads.waiting;
  reads.waiting = [];
  withContext(state, broadcastHeartbeat);
  endRound(state);
}

/**
 * Ends the round in flight if a majority has answered. The members may have changed since it began
 * (part 3a).
 */
function endRound(state: RaftState): void {
  const { reads, members, config } = state;
  if (
    reads.confirming.length === 0 ||
    members.filter((member) => reads.answered.has(member)).length < quorum(state)
  ) {
    return;
  }
  if (config.lease !== null) extendLease(state);
  const { confirming } = reads;
  reads.confirming = [];
  confirm(state, confirming, reads.index);
}

function confirm(state: RaftState, requests: readonly ReadRequest[], index: number): void {
  for (const { from, context } of requests) {
    if (from === state.config.id) state.reads.confirmed.push({ index, context });
    else state.messages.push(makeMessage(MessageType.MsgReadIndexResp, from, { index, context }));
  }
}

/**
 * Handles one tick of a leader, as lab2a's `tickHeartbeat` does. Heartbeats and their responses can
 * be lost, so while a round is in flight, the periodic heartbeats have its context too.
 */
export function tickWithReads(state: RaftState): void {
  withContext(state, tickHeartbeat);
}

/** Adds the context of the round in flight to the heartbeats that `send` adds. */
function withContext(state: RaftState, send: (state: RaftState) => void): void {
  const { length } = state.messages;
  send(state);
  if (state.reads.confirming.length > 0) {
    for (const message of state.messages.slice(length)) {
      message.context = contextOf(state.reads.round);
    }
  }
}

/**
 * Handles a heartbeat as lab2a's `handleHeartbeat` does, and gives the response the heartbeat's
 * context. With leases, the response is also a promise: call `promise` in your lease.ts.
 */
export function handleHeartbeatWithContext(state: RaftState, message: Message): void {
  const { length } = state.messages;
  handleHeartbeat(state, message);
  for (const response of state.messages.slice(length)) response.context = message.context;
  if (state.config.lease !== null) promise(state);
}

/**
 * A leader has received the response to a heartbeat. Records its sender in `reads.answered` if it
 * is a response to the latest round.
 *
 * @hint
 * Compare the context with that of the round. The response to an earlier heartbeat does not tell
 * whether this node still led when the round began.
 */
export function countResponse(state: RaftState, message: Message): void {
  const { reads } = state;
  if (hasContext(message, contextOf(reads.round))) reads.answered.add(message.from);
}

/**
 * The host calls this when the node has stopped leading, or leads a later term. It drops the reads
 * in `waiting` and `confirming`, whose hosts will ask again. It also drops the lease, and sets
 * `hasTransferred` to false. Reads with a known index stay.
 */
export function dropReads(state: RaftState): void {
  state.reads.waiting = [];
  state.reads.confirming = [];
  state.reads.leaseEndsAt = -Infinity;
  state.reads.hasTransferred = false;
}

/**
 * Removes from `reads.confirmed` the reads that the host can answer now, because the entry at their
 * index is applied. If the network delivers a `MsgReadIndexResp` twice, its read comes back twice.
 * The host ignores reads that it has answered.
 *
 * @returns their contexts, in the order in which their indexes became known. Empty while a snapshot
 *   waits to be installed (`pendingSnapshot`): the applied index is already the snapshot's, but the
 *   data are still old
 */
export function takeReadable(state: RaftState): Uint8Array[] {
  const { reads, log, pendingSnapshot } = state;
  if (pendingSnapshot !== undefined) return [];
  const readable = reads.confirmed.filter(({ index }) => index <= log.applied);
  reads.confirmed = reads.confirmed.filter(({ index }) => index > log.applied);
  return readable.map(({ context }) => context);
}
