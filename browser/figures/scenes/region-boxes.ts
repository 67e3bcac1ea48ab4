import type { Box } from '#browser/figures/scene';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { isInitialized } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';

import { textOf } from './text-of';

/** The regions that each store has, in the order of their keys. A star marks the leader. */
export function regionsOn(group: StoreGroup): Readonly<Record<string, readonly Box[]>> {
  return Object.fromEntries(
    group.stores.map(({ actor, service }) => {
      const peers = group.newestRegions().flatMap(({ id }) => service?.store.peer(id) ?? []);
      const inOrder = [...peers].sort((left, right) =>
        textOf(left.region.startKey) < textOf(right.region.startKey) ? -1 : 1,
      );
      return [
        actor,
        inOrder.map((peer): Box => ({
          text: `${rangeOf(peer.region)}${peer.status().role === 'leader' ? ' ★' : ''}`,
          color: peer.region.id,
        })),
      ];
    }),
  );
}

/** A short label for a region's key range: `a–f`, `m–`. */
function rangeOf(region: Region): string {
  if (!isInitialized(region)) return 'no data';
  const { startKey, endKey } = region;
  return `${textOf(startKey)}–${textOf(endKey)}`;
}
