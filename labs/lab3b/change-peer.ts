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
 * (`raft.proposeConfChange`), whose data is the encoded command, and adds the
 * proposal to `peer.proposals`. The host calls it on a leader, after
 * `checkEpoch`.
 *
 * If the change is not possible, nothing is proposed, and the callback is
 * answered at once, with the current term:
 *
 * - `NotLeader` without a peer, if this leader is transferring its leadership;
 * - `NotLeader` with the other peer, if the leader of two peers is to be
 *   removed. A transfer to that peer has then started;
 * - `adminRefused`, if the store of a new peer already has a peer of the
 *   region, or if Raft refuses the change (`ConfChangeRefused`).
 */
export function proposeChangePeer(
  peer: RegionPeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab3b: proposeChangePeer');
}

/**
 * Applies a ChangePeer command. On return, `peer.region` and Raft's members
 * (`raft.applyConfChange`) have changed together, and `batch` has the region's
 * record. The new region has its peers in ascending order of their ids, a
 * confVer that is higher by 1, and the same version. The old epoch object and
 * the old list of peers are not modified.
 *
 * If this peer is not in the new region, its record is a tombstone
 * (`putTombstone`) that names it, with the region's range and the new epoch.
 * That region is discarded (`peer.discard`), but not before the tombstone is on
 * disk.
 *
 * @returns the response with the new region
 */
export function applyChangePeer(
  peer: RegionPeer,
  _: Entry,
  request: ChangePeerRequest,
  batch: WriteOperation[],
): AppliedAdmin {
  throw new NotImplemented('lab3b: applyChangePeer');
}
