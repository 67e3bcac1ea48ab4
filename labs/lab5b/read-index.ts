// Part lab5b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5b`. `npx typekv docs lab5b` opens the lesson.
/**
 * Part 5b: reads without the log: ReadIndex (Raft thesis, section 6.4). A read
 * must see every write that was acknowledged before it. So it needs an index up
 * to which all these writes are in the log, and a state machine that has
 * applied it.
 *
 * The commit index of the leader is such an index, if the leader really leads:
 * another node may have replaced it without its knowledge. So the leader
 * remembers its commit index, and then sends heartbeats. If a majority answers,
 * no other node had been elected when the leader remembered the index. A read
 * costs no entry and no write to a disk, and many reads share the heartbeats.
 *
 * The host calls these functions only if `config.readsWithoutLog` is set. It
 * fills in the `from` and `term` of all messages.
 */

import { NotImplemented } from '#kit/errors';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

/**
 * The host of this node wants to read. On a leader, the read waits for the next
 * round (`reads.waiting`). A follower asks its leader for the index, with a
 * `MsgReadIndex` that has the context of the read. If this node knows no
 * leader, nothing happens: the host asks again.
 *
 * @param context by this the host recognizes the read in `takeReadable`
 */
export function readIndex(state: RaftState, context: Uint8Array): void {
  throw new NotImplemented('lab5b: readIndex');
}

/**
 * A follower asks this leader for the index of a read (`MsgReadIndex`). The
 * read waits for the next round, like the leader's own reads.
 */
export function handleReadIndex(state: RaftState, message: Message): void {
  throw new NotImplemented('lab5b: handleReadIndex');
}

/**
 * The leader has confirmed a read of this follower (`MsgReadIndexResp`). Its
 * index is known now (`reads.confirmed`).
 */
export function handleReadIndexResponse(
  state: RaftState,
  message: Message,
): void {
  throw new NotImplemented('lab5b: handleReadIndexResponse');
}

/**
 * The host calls this after each event of a leader: a message, a tick, a read.
 * Afterwards, every read that can safely have an index has it, and a round is
 * in flight if a read needs one and one can begin.
 *
 * A round sends heartbeats with `contextOf` its number to all other members. It
 * confirms the reads that arrived before it began, once a majority of the
 * members has answered, this node included. Their index is the commit index at
 * its beginning. The read of a follower gets its index in a `MsgReadIndexResp`,
 * with the context of the read.
 *
 * No read gets an index before an entry of the leader's term is committed.
 *
 * With leases (`config.lease`), a round that begins sets `reads.roundBeganAt`,
 * and a round that ends extends the lease. While the leader has a lease, reads
 * need no round: their index is the present commit index.
 */
export function continueReads(state: RaftState): void {
  throw new NotImplemented('lab5b: continueReads');
}

/**
 * One tick of a leader, instead of `tickHeartbeat` of part 2aa. Heartbeats and
 * their responses can be lost. So while a round is in flight, all heartbeats
 * have its context.
 */
export function tickWithReads(state: RaftState): void {
  throw new NotImplemented('lab5b: tickWithReads');
}

/**
 * Handles a heartbeat as `handleHeartbeat` of part 2aa does. The response has
 * the context of the heartbeat. With leases, it is also a promise (`promise`).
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
 * This node has stopped leading, or leads a later term. The reads that wait or
 * are being confirmed are dropped: the nodes that asked ask again. So is the
 * lease, and `hasTransferred` becomes false. Reads with a known index stay.
 */
export function dropReads(state: RaftState): void {
  throw new NotImplemented('lab5b: dropReads');
}

/**
 * Takes the reads out of `reads.confirmed` that the host can answer now: the
 * entry at their index is applied. If the network delivers a `MsgReadIndexResp`
 * twice, its read comes back twice. The host ignores reads that it has
 * answered.
 *
 * @returns their contexts, in the order in which their indexes became known.
 *   Empty while a snapshot waits to be installed (`pendingSnapshot`): the
 *   applied index is already that of the snapshot, but the data is not
 */
export function takeReadable(state: RaftState): Uint8Array[] {
  throw new NotImplemented('lab5b: takeReadable');
}
