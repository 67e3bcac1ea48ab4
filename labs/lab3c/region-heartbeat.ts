// Part lab3c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3c`. `npx typekv docs lab3c` opens the lesson.
/**
 * Part 3c: region heartbeats. The leader of each region sends them. They are
 * all that the scheduler knows about regions.
 *
 * Heartbeats can be lost, repeated, and delayed. So an old one can come after a
 * newer one, and a leader that was deposed can still send some. The epoch and
 * the term tell which of two heartbeats is older. The time at which they arrive
 * does not.
 */

import { NotImplemented } from '#kit/errors';
import type { ClusterInfo } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';

/**
 * Handles a heartbeat. It is **stale** if the scheduler knows a higher version
 * or a higher confVer for its region id or for any of its keys, or a higher
 * term for its region id. A stale heartbeat changes nothing.
 *
 * Any other heartbeat, also a repeated one, replaces the region with its id and
 * every region that it overlaps. Afterwards the counters of each store are the
 * sums over the regions in the tree. `info` is not modified.
 *
 * @param info checked by the caller: the region has an epoch, and the leader
 *   and the pending peers are among its peers
 * @returns whether the heartbeat was accepted; false if it is stale
 */
export function handleRegionHeartbeat(
  cluster: ClusterInfo,
  info: RegionInfo,
): boolean {
  throw new NotImplemented('lab3c: handleRegionHeartbeat');
}
