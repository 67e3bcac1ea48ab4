// Part lab2b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab2b`. `npx typekv docs lab2b` opens the lesson.
/** Part 2b: proposes commands to Raft. */

import { NotImplemented } from '#kit/errors';
import type { Callback } from '#kit/store/callback';
import type { StorePeer } from '#kit/store/store-peer';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Proposes `command`, a read as well as a write, to the peer's Raft node, and
 * adds the proposal to `peer.proposals`. Earlier proposals keep waiting.
 *
 * If the command cannot be proposed, the callback is answered at once with an
 * error:
 *
 * - `NotLeader`, with the leader's peer if it is known, if this peer is not the
 *   leader; without a peer, if this leader is transferring its leadership;
 * - `StaleCommand`, if the header's term is not 0 and is below the Raft node's
 *   term: the sender knows an older leader.
 *
 * @throws TypeKVError `UnknownColumnFamily` or `KeyTooLarge`, if no peer could
 *   apply the command; nothing is proposed
 */
export function proposeCommand(
  peer: StorePeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab2b: proposeCommand');
}
