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
 * Gets a ChangePeer command into the log, so that it is answered when its entry
 * is applied. If this leader cannot make the change, the sender learns at once
 * why not, or where to ask instead. The store calls it on a leader, after
 * `checkEpoch`.
 *
 * The rules are in "Proposing a change of peers" and "The leader of two peers":
 * `npx typekv docs lab3b#proposing-a-change-of-peers`.
 */
export function proposeChangePeer(
  peer: RegionPeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab3b: proposeChangePeer');
}

/**
 * Applies a ChangePeer command. The region, the members of its Raft group and
 * its record on disk change together, even if the store crashes. A peer that is
 * removed disappears from its store with its keys, and never comes back.
 *
 * The rules are in "Applying a change of peers" and "Removing this peer":
 * `npx typekv docs lab3b#applying-a-change-of-peers`.
 *
 * @returns the response, and in `afterWrite` anything that has to wait until
 *   the batch is written
 */
export function applyChangePeer(
  peer: RegionPeer,
  _: Entry,
  request: ChangePeerRequest,
  batch: WriteOperation[],
): AppliedAdmin {
  throw new NotImplemented('lab3b: applyChangePeer');
}
