// Part lab3b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3b`. `npx typekv docs lab3b` opens the lesson.
/**
 * Part 3b: the command that transfers the leadership of a region to another
 * peer.
 */

import { NotImplemented } from '#kit/errors';
import type { Callback } from '#kit/store/callback';
import type { RegionPeer } from '#kit/store/region-peer';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Starts to transfer the leadership to the peer that the command names
 * (`peer.raft.transferLeader`). The store calls it on a leader, after
 * `checkEpoch`. A transfer does not go through the log: nothing is proposed,
 * and the callback is answered at once, with `success` or `refusal` from
 * `#kit/store/command`.
 *
 * Success means that the transfer has started. It can still fail, for example
 * because the other peer is down. The sender finds out by looking at who leads
 * the region later.
 *
 * If the region has no peer with that id, no transfer starts, and the answer is
 * `adminRefused` from `#kit/store/region-errors`.
 */
export function transferLeader(
  peer: RegionPeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab3b: transferLeader');
}
