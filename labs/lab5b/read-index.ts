// Part lab5b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5b`. `npx typekv docs lab5b` opens the lesson.
/**
 * Part 5b: reads without the log: ReadIndex (Raft thesis, section 6.4). A read
 * must see every write that was acknowledged before it. So it needs a log index
 * that covers all these writes, and a node that has applied the log up to
 * there.
 *
 * The leader's commit index is such an index, unless another node has replaced
 * the leader without its knowledge. So the leader remembers its commit index,
 * and then sends heartbeats. If a majority answers, no other node had been
 * elected when the leader remembered the index. A read costs no entry and no
 * write to a disk, and many reads share the heartbeats.
 *
 * The host calls these functions only if `config.readsWithoutLog` is set. It
 * fills in the `from` and `term` of all messages. `contextOf` and `hasContext`
 * are in `#kit/raft/context`, and `makeMessage` is in `#kit/raft/message`.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

/**
 * Starts a read for the host of this node. On a leader, the read waits for the
 * next round (`reads.waiting`). A follower asks its leader for the index, with
 * a `MsgReadIndex` that has the context of the read. If this node knows no
 * leader, nothing happens, and the host asks again later.
 *
 * @param context the host's name for the read. `takeReadable` returns it when
 *   the read can be answered
 */
export function readIndex(state: RaftState, context: Uint8Array): void {
  throw new NotImplemented('lab5b: readIndex');
}

/**
 * Handles `MsgReadIndex`, with which a follower asks this leader for the index
 * of a read. The read waits for the next round, like the leader's own reads.
 */
export function handleReadIndex(state: RaftState, message: Message): void {
  throw new NotImplemented('lab5b: handleReadIndex');
}

/**
 * Handles `MsgReadIndexResp`, with which the leader tells this follower the
 * index of a read. The read goes into `reads.confirmed`.
 */
export function handleReadIndexResponse(
  state: RaftState,
  message: Message,
): void {
  throw new NotImplemented('lab5b: handleReadIndexResponse');
}

/**
 * Moves the reads of a leader forward. The host calls it after each event: a
 * message, a tick or a new read. Afterwards, every read that can safely have an
 * index has it, and a round is in flight if a read needs one and one can begin.
 *
 * A round sends heartbeats to all other members, with `contextOf(reads.round)`
 * as their context. It confirms the reads that arrived before it began, once a
 * majority of the members has answered, this node included. Their index is the
 * commit index at its beginning. A follower's read gets its index in a
 * `MsgReadIndexResp`, with the read's context.
 *
 * No read gets an index before an entry of the leader's term is committed.
 *
 * With leases (`config.lease`), a round that begins sets `reads.roundBeganAt`,
 * and a round that ends extends the lease. While the leader has a lease, reads
 * need no round: their index is the current commit index. `extendLease` and
 * `hasLease` are in your lease.ts.
 */
export function continueReads(state: RaftState): void {
  throw new NotImplemented('lab5b: continueReads');
}

/**
 * Handles one tick of a leader, as lab2a's `tickHeartbeat` does. Heartbeats and
 * their responses can be lost, so while a round is in flight, the periodic
 * heartbeats have its context too.
 */
export function tickWithReads(state: RaftState): void {
  throw new NotImplemented('lab5b: tickWithReads');
}

/**
 * Handles a heartbeat as lab2a's `handleHeartbeat` does, and gives the response
 * the heartbeat's context. With leases, the response is also a promise: call
 * `promise` in your lease.ts.
 */
export function handleHeartbeatWithContext(
  state: RaftState,
  message: Message,
): void {
  throw new NotImplemented('lab5b: handleHeartbeatWithContext');
}

/**
 * A leader has received the response to a heartbeat. Records its sender in
 * `reads.answered` if it is a response to the latest round.
 */
export function countResponse(state: RaftState, message: Message): void {
  throw new NotImplemented('lab5b: countResponse');
}

/**
 * The host calls this when the node has stopped leading, or leads a later term.
 * It drops the reads in `waiting` and `confirming`, whose hosts will ask again.
 * It also drops the lease, and sets `hasTransferred` to false. Reads with a
 * known index stay.
 */
export function dropReads(state: RaftState): void {
  throw new NotImplemented('lab5b: dropReads');
}

/**
 * Removes from `reads.confirmed` the reads that the host can answer now,
 * because the entry at their index is applied. If the network delivers a
 * `MsgReadIndexResp` twice, its read comes back twice. The host ignores reads
 * that it has answered.
 *
 * @returns their contexts, in the order in which their indexes became known.
 *   Empty while a snapshot waits to be installed (`pendingSnapshot`): the
 *   applied index is already the snapshot's, but the data are still old
 */
export function takeReadable(state: RaftState): Uint8Array[] {
  throw new NotImplemented('lab5b: takeReadable');
}
