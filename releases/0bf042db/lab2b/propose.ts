/**
 * Part 2b: proposes commands to Raft.
 *
 * `encodeCommand` and `refusal` come from `#kit/store/command`, and `notLeader` and `staleCommand` from
 * `#kit/store/region-errors`.
 */
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { Callback } from '#kit/store/callback';
import { encodeCommand, refusal } from '#kit/store/command';
import { notLeader, staleCommand } from '#kit/store/region-errors';
import type { StorePeer } from '#kit/store/store-peer';
import type { RaftCmdRequest, Request } from '#kit/wire/raft-command';

/**
 * Proposes `command`, whether it is a read or a write, to the peer's Raft node, and adds the proposal to `peer.proposals`.
 * Earlier proposals keep waiting.
 *
 * If the command cannot be proposed, the callback is answered at once with an error:
 *
 * - `NotLeader`, if this peer is not the leader. The error names the leader's peer if it is known;
 * - `NotLeader` without a peer, if this leader is handing its role to another peer (lab3a);
 * - `StaleCommand`, if the header's term is not 0 and is below the Raft node's term: the sender knows an older leader.
 *
 * @throws TypeKVError `UnknownColumnFamily` if a put or delete names a family that is not in `DATA_COLUMN_FAMILIES`
 *   (from `#kit/column-family`), or `KeyTooLarge` if its key is longer than `MAX_KEY_BYTES` (from `#kit/limits`). Nothing is
 *   proposed then
 * @hint
 * Validate all requests first: every peer would fail on an invalid entry. During a transfer the role is still leader,
 * and `raft.propose` throws `NotLeader`.
 *
 * An earlier proposal can have the same index. Its entry was overwritten here, but another node may still have it and
 * commit it. Only applying decides.
 */
export function proposeCommand(peer: StorePeer, command: RaftCmdRequest, callback: Callback): void {
  for (const request of command.requests) checkRequest(request);
  const { term, leader, role } = peer.raft.status();
  const leaderPeer = peer.region.peers.find(({ id }) => id === leader);
  if (role !== 'leader') return callback.answer(refusal(term, notLeader(peer.regionId, leaderPeer)));
  if (isStale(command, term)) return callback.answer(refusal(term, staleCommand()));
  try {
    peer.proposals.push({ ...peer.raft.propose(encodeCommand(command)), callback });
  } catch (error) {
    if (!(error instanceof TypeKVError && error.code === 'NotLeader')) throw error;
    callback.answer(refusal(term, notLeader(peer.regionId, undefined)));
  }
}

function isStale({ header }: RaftCmdRequest, term: number): boolean {
  return header !== undefined && header.term !== 0 && header.term < term;
}

function checkRequest({ put, delete: remove }: Request): void {
  const target = put ?? remove;
  if (target === undefined) return;
  const { cf, key } = target;
  if (!DATA_COLUMN_FAMILIES.some((family) => family === cf))
    throw new TypeKVError('UnknownColumnFamily', `there is no column family ${JSON.stringify(cf)}`);
  if (key.length > MAX_KEY_BYTES) throw new TypeKVError('KeyTooLarge', `a key has ${key.length} bytes; the most is ${MAX_KEY_BYTES}`);
}
