// Part lab3c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3c`. `npx typekv docs lab3c` opens the lesson.
/**
 * Part 3c: region heartbeats. Each region's leader sends them, and they are the
 * scheduler's only news of regions.
 *
 * Heartbeats can be lost, repeated, and delayed. So an old one can arrive after
 * a newer one, and a leader that has been replaced can still send some. The
 * epoch and the term tell which of two heartbeats is older; the time of arrival
 * does not.
 */

import { NotImplemented } from '#kit/errors';
import type { ClusterInfo } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';

/**
 * Handles a heartbeat. It is refused, and changes nothing, in two cases:
 *
 * - A known region that has the same id, or that overlaps this one, has a
 *   higher version or a higher confVer.
 * - The known region with the same id has a higher term.
 *
 * Any other heartbeat, even a repeated one, replaces the region with the same
 * id and every region that it overlaps. Afterwards each store's counters are
 * the sums over the regions in the tree. `NO_COUNTERS` from
 * `#kit/scheduler/cluster-info` has the counters of a store without peers, and
 * `isPending` from `#kit/scheduler/region-info` tells whether a peer is
 * pending. Do not modify `info`.
 *
 * @param info the heartbeat. The caller has checked that the region has an
 *   epoch, and that the leader and the pending peers are among its peers
 * @returns whether the heartbeat was accepted
 */
export function handleRegionHeartbeat(
  cluster: ClusterInfo,
  info: RegionInfo,
): boolean {
  throw new NotImplemented('lab3c: handleRegionHeartbeat');
}
