// Part lab2b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab2b`. `npx typekv docs lab2b` opens the lesson.
/**
 * Part 2b: proposes commands to Raft.
 *
 * `encodeCommand` and `refusal` come from `#kit/store/command`, and `notLeader`
 * and `staleCommand` from `#kit/store/region-errors`.
 */

import { NotImplemented } from '#kit/errors';
import type { Callback } from '#kit/store/callback';
import type { StorePeer } from '#kit/store/store-peer';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Proposes `command`, whether it is a read or a write, to the peer's Raft node,
 * and adds the proposal to `peer.proposals`. Earlier proposals keep waiting.
 *
 * If the command cannot be proposed, the callback is answered at once with an
 * error:
 *
 * - `NotLeader`, if this peer is not the leader. The error names the leader's
 *   peer if it is known;
 * - `NotLeader` without a peer, if this leader is handing its role to another
 *   peer (lab3a);
 * - `StaleCommand`, if the header's term is not 0 and is below the Raft node's
 *   term: the sender knows an older leader.
 *
 * @throws TypeKVError `UnknownColumnFamily` if a put or delete names a family
 *   that is not in `DATA_COLUMN_FAMILIES` (from `#kit/column-family`), or
 *   `KeyTooLarge` if its key is longer than `MAX_KEY_BYTES` (from
 *   `#kit/limits`). Nothing is proposed then
 */
export function proposeCommand(
  peer: StorePeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab2b: proposeCommand');
}
