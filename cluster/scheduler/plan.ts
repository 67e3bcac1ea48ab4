import type { RegionInfo } from '#kit/scheduler/region-info';
import { peerOnStore } from '#kit/store/region';
import type { Peer } from '#kit/wire/meta';

import type { OperatorPurpose } from './operator';

/**
 * A scheduling decision for one region. The coordinator allocates the id of the new peer, and turns the plan into an
 * `Operator`.
 */
export interface Plan {
  readonly regionId: number;
  readonly purpose: OperatorPurpose;
  /** The store to add a peer on. */
  readonly addOn?: number;
  /** The new peer of an interrupted move. It is already a member, but still has to catch up or to be promoted. */
  readonly added?: Peer;
  readonly remove?: Peer;
  readonly transferTo?: Peer;
}

/** The information about stores on which scheduling decisions are based. */
export interface StoreView {
  /** All stores, in ascending order of id. */
  readonly ids: readonly number[];
  /** Whether the store can receive new peers. See `StoreTable` for the definitions of up, down and leaving. */
  isUp(storeId: number): boolean;
  isDown(storeId: number): boolean;
  isLeaving(storeId: number): boolean;
  /** The size of the store's regions in bytes, as it will be when the operators in progress are done. */
  sizeOf(storeId: number): number;
  /** The number of leaders on the store, as it will be when the operators in progress are done. */
  leadersOn(storeId: number): number;
}

/** The emptiest store that is up and has no peer of the region. */
export function emptiestStore(info: RegionInfo, stores: StoreView): number | undefined {
  const possible = stores.ids.filter(
    (storeId) => stores.isUp(storeId) && peerOnStore(info.region, storeId) === undefined,
  );
  return possible.sort((left, right) => stores.sizeOf(left) - stores.sizeOf(right))[0];
}
