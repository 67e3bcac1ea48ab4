// Part lab3b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3b`. `npx typekv docs lab3b` opens the lesson.
/**
 * Part 3b: adds peers to a region and removes them. The region and the members
 * of its Raft group change together.
 */

import { NotImplemented } from '#kit/errors';
import type { WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { Entry } from '#kit/wire/raft';
import type { ChangePeerRequest, RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Proposes a ChangePeer command as a membership change
 * (`peer.raft.proposeConfChange`), and adds the proposal to `peer.proposals`.
 * The entry's data is the command, encoded with `encodeCommand` from
 * `#kit/store/command`. The store calls this function on a leader, after
 * `checkEpoch`.
 *
 * If the change is not possible, nothing is proposed, and the callback is
 * answered at once with a `refusal` that has the current term. Its error comes
 * from `#kit/store/region-errors`:
 *
 * - `adminRefused`, if the new peer's store already has a peer of the region,
 *   or if Raft refuses the change (`ConfChangeRefused`);
 * - `notLeader` without a peer, if this leader is transferring its leadership;
 * - `notLeader` with the other peer, if the command removes the leader of two
 *   peers. In this case, start a transfer to the other peer.
 */
export function proposeChangePeer(
  peer: RegionPeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab3b: proposeChangePeer');
}

/**
 * Applies a ChangePeer command. On return, both `peer.region` and Raft's
 * members (`peer.raft.applyConfChange`) have changed, and `batch` has the
 * region record (`putRegion` from `#kit/store/records`). The new region has its
 * peers in ascending order of their ids, a confVer that is higher by 1, and the
 * same version. Do not modify the old epoch object or the old list of peers.
 *
 * If this peer is not in the new region, the batch gets a tombstone instead
 * (`putTombstone`, from the same module). It names this peer, and has the
 * region's range and the new epoch. Once the tombstone is on disk, the region
 * is discarded (`peer.discard`). Both also apply to each later change of the
 * same round, after the one that removed this peer.
 *
 * @returns the response with the new region, and in `afterWrite` anything that
 *   has to wait until the batch is written
 */
export function applyChangePeer(
  peer: RegionPeer,
  _: Entry,
  request: ChangePeerRequest,
  batch: WriteOperation[],
): AppliedAdmin {
  throw new NotImplemented('lab3b: applyChangePeer');
}
